# Written by `lab bench pools --record`.
power-loss:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, expire_time=1, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 7.8, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 259, lost: 0}
    HikariCP, recommended: {outage_s: 7.6, longest_wait_s: 3.8, hanging: 0, late_errors: 0, commits: 247, lost: 0}
    Druid, defaults: {outage_s: 7.6, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 253, lost: 0}
    Druid, recommended: {outage_s: 7.6, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 207, lost: 0}
    UCP, defaults: {outage_s: 9.9, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 217, lost: 0}
    UCP, recommended: {outage_s: 7.9, longest_wait_s: 11.6, hanging: 0, late_errors: 0, commits: 230, lost: 0}
    python-oracledb, defaults: {outage_s: 7.2, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 239, lost: 0}
    python-oracledb, recommended: {outage_s: 7.3, longest_wait_s: 3.0, hanging: 0, late_errors: 0, commits: 241, lost: 0}
  database_s: 7.3
freeze:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, expire_time=1, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 8.6, longest_wait_s: null, hanging: 2, late_errors: 0, commits: 263, lost: 0}
    HikariCP, recommended: {outage_s: 8.0, longest_wait_s: 3.0, hanging: 0, late_errors: 0, commits: 235, lost: 0}
    Druid, defaults: {outage_s: null, longest_wait_s: null, hanging: 31, late_errors: 0, commits: 70, lost: 0}
    Druid, recommended: {outage_s: 7.9, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 216, lost: 0}
    UCP, defaults: {outage_s: 10.0, longest_wait_s: null, hanging: 9, late_errors: 0, commits: 216, lost: 0}
    UCP, recommended: {outage_s: 8.4, longest_wait_s: 10.3, hanging: 0, late_errors: 0, commits: 237, lost: 0}
    python-oracledb, defaults: {outage_s: null, longest_wait_s: null, hanging: 31, late_errors: 0, commits: 74, lost: 0}
    python-oracledb, recommended: {outage_s: 7.9, longest_wait_s: 3.9, hanging: 0, late_errors: 0, commits: 234, lost: 0}
  database_s: 7.8
crash:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, expire_time=1, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 8.7, longest_wait_s: 9.3, hanging: 0, late_errors: 0, commits: 268, lost: 0}
    HikariCP, recommended: {outage_s: 8.5, longest_wait_s: 3.4, hanging: 0, late_errors: 0, commits: 251, lost: 0}
    Druid, defaults: {outage_s: 9.2, longest_wait_s: 9.7, hanging: 0, late_errors: 0, commits: 257, lost: 0}
    Druid, recommended: {outage_s: 8.1, longest_wait_s: 3.6, hanging: 0, late_errors: 0, commits: 220, lost: 0}
    UCP, defaults: {outage_s: 10.5, longest_wait_s: 4.1, hanging: 0, late_errors: 0, commits: 227, lost: 0}
    UCP, recommended: {outage_s: 9.0, longest_wait_s: 12.6, hanging: 0, late_errors: 0, commits: 223, lost: 0}
    python-oracledb, defaults: {outage_s: 8.2, longest_wait_s: 2.8, hanging: 0, late_errors: 0, commits: 245, lost: 0}
    python-oracledb, recommended: {outage_s: 8.3, longest_wait_s: 2.7, hanging: 0, late_errors: 0, commits: 244, lost: 0}
  database_s: 8.3
rac:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, expire_time=1, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 38.5, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 261, lost: 0}
    HikariCP, recommended: {outage_s: 41.9, longest_wait_s: 3.8, hanging: 0, late_errors: 0, commits: 209, lost: 0}
    Druid, defaults: {outage_s: 39.1, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 249, lost: 0}
    Druid, recommended: {outage_s: 37.1, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 217, lost: 0}
    UCP, defaults: {outage_s: 36.8, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 228, lost: 0}
    UCP, recommended: {outage_s: 38.6, longest_wait_s: 34.3, hanging: 0, late_errors: 0, commits: 218, lost: 0}
    python-oracledb, defaults: {outage_s: 42.8, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 239, lost: 0}
    python-oracledb, recommended: {outage_s: 36.9, longest_wait_s: 6.0, hanging: 0, late_errors: 0, commits: 235, lost: 0}
  database_s: 36.7
