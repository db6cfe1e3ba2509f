# Timeouts in seconds for a clean stop, a start and a probe. Oracle's first start creates the database,
# and its SQL*Plus logs on more slowly than the stand-in's.
__db_engine_seconds:
  standin: {stop: 10, start: 110, probe: 2}
  oracle-xe: {stop: 60, start: 600, probe: 4}
  oracle-free: {stop: 60, start: 600, probe: 4}
