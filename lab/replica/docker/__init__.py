"""Containers, networks and volumes of the replica."""
