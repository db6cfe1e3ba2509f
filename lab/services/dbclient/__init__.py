"""A database client that survives a failover: reconnecting, transactions with idempotency keys, SQL scripts.

The sample's application and every site's clients use it. It imports nothing else from `lab`.
"""
