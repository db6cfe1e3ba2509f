title: 挂号记录增加诊室
sql: add-column.sql
back: {sql: drop-column.sql}
