"""Which rehearsals a change calls for."""
