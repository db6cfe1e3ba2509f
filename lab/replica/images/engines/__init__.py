"""The database engines: what each is made from. What each can do is in `lab.core.capabilities`."""
