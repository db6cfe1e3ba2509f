"""The dossier of an exercise (`lab evidence`), its verification, and what is due. See docs/how-to/training.md."""
