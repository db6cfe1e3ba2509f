"""The workload: simulated clients, and the ledger of their requests."""
