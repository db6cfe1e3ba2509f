# yaml-language-server: $schema=../../../../docs/schemas/struck.json
# What the sample's plan has and yours has not: the id of a clause or of a whole procedure, and the reason. The rest is yours, too.
3.1-one-G: Our clients log on to the database again by themselves.
3.2.1-J: We register no patients.
3.2.1-K: We take no payments.
3.2.1-L: We have no queue.
3.2.1-N: We register no patients.
3.2.1-O: Nothing is handed out here.
3.2.1-Q: Nothing is handed out here.
3.2.1-R: The emergency server is for the whole office.
3.3.1-before-export: We have no program on PCs, only forms.
3.3.1-before-prices: Nothing has a price here.
3.3.1-A: Nothing has a price here.
3.3.1-C: We write no prescriptions.
3.3.1-D: We take no payments.
3.3.1-E: We take no payments.
3.3.1-F: Nothing is handed out here.
3.3.1-G: We do no examinations.
4.2-departments: A move to another department can wait until tomorrow.
