"""Your hospital: a folder with its addresses, time-outs, limits, schema and operations, instead of the sample's.

docs/site.md is the way from `lab site new`, which makes one, to the first verdict.
"""
