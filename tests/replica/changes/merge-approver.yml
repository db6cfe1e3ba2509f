title: each merged operation names who approved it
sql: add-approver.sql
back: {sql: drop-approver.sql}
