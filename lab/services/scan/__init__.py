"""The SCAN listener, which redirects each client to the VIP of the node that has its service (docs/design.md)."""
