title: a token time-out that is 1 s longer
variables:
  dbservers: {db_cluster_timing_overrides: {token: 3000}}
