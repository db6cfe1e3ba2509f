title: a queue of electronic invoices that is emptied with the invoices
sql: add-cascading-e-invoices.sql
back: {sql: drop-e-invoices.sql}
