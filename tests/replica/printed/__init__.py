"""Rehearsals in which staff type the printed runbook, and no playbook runs."""
