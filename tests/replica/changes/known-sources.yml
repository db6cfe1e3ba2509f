title: a list of the invoices' sources that forgets the cashiers' PCs
sql: add-source-check.sql
back: {sql: drop-source-check.sql}
