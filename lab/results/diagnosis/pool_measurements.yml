# Written by `lab bench pools --record`.
power-loss:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 6.1, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 244, lost: 0}
    HikariCP, recommended: {outage_s: 6.0, longest_wait_s: 3.6, hanging: 0, late_errors: 0, commits: 228, lost: 0}
    Druid, defaults: {outage_s: 5.5, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 240, lost: 0}
    Druid, recommended: {outage_s: 5.1, longest_wait_s: 4.9, hanging: 0, late_errors: 0, commits: 215, lost: 0}
    UCP, defaults: {outage_s: 8.3, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 207, lost: 0}
    UCP, recommended: {outage_s: 6.3, longest_wait_s: 7.8, hanging: 0, late_errors: 0, commits: 226, lost: 0}
    python-oracledb, defaults: {outage_s: 5.1, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 225, lost: 0}
    python-oracledb, recommended: {outage_s: 5.3, longest_wait_s: 3.9, hanging: 0, late_errors: 0, commits: 223, lost: 0}
  database_s: 5.8
freeze:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 6.1, longest_wait_s: null, hanging: 2, late_errors: 0, commits: 243, lost: 0}
    HikariCP, recommended: {outage_s: 5.6, longest_wait_s: 3.0, hanging: 0, late_errors: 0, commits: 230, lost: 0}
    Druid, defaults: {outage_s: null, longest_wait_s: null, hanging: 31, late_errors: 0, commits: 61, lost: 0}
    Druid, recommended: {outage_s: 5.5, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 205, lost: 0}
    UCP, defaults: {outage_s: 8.2, longest_wait_s: null, hanging: 8, late_errors: 0, commits: 204, lost: 0}
    UCP, recommended: {outage_s: 5.9, longest_wait_s: 7.8, hanging: 0, late_errors: 0, commits: 232, lost: 0}
    python-oracledb, defaults: {outage_s: null, longest_wait_s: null, hanging: 31, late_errors: 0, commits: 58, lost: 0}
    python-oracledb, recommended: {outage_s: 5.4, longest_wait_s: 6.0, hanging: 0, late_errors: 0, commits: 220, lost: 0}
  database_s: 5.1
crash:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 7.8, longest_wait_s: 9.7, hanging: 0, late_errors: 0, commits: 271, lost: 0}
    HikariCP, recommended: {outage_s: 7.7, longest_wait_s: 3.5, hanging: 0, late_errors: 0, commits: 257, lost: 0}
    Druid, defaults: {outage_s: 6.6, longest_wait_s: 8.2, hanging: 0, late_errors: 0, commits: 261, lost: 0}
    Druid, recommended: {outage_s: 7.4, longest_wait_s: 4.0, hanging: 0, late_errors: 0, commits: 218, lost: 0}
    UCP, defaults: {outage_s: 6.9, longest_wait_s: 4.1, hanging: 0, late_errors: 0, commits: 227, lost: 0}
    UCP, recommended: {outage_s: 7.9, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 228, lost: 0}
    python-oracledb, defaults: {outage_s: 6.7, longest_wait_s: 2.8, hanging: 0, late_errors: 0, commits: 251, lost: 0}
    python-oracledb, recommended: {outage_s: 6.7, longest_wait_s: 2.8, hanging: 0, late_errors: 0, commits: 251, lost: 0}
  database_s: 7.3
rac:
  engine: standin
  versions: [ojdbc11-23.5.0.24.07, ucp11-23.5.0.24.07, HikariCP-5.1.0, druid-1.2.23, python-oracledb-26.2.0]
  settings:
    HikariCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionTimeout=2000, validationTimeout=1000]
    Druid: [socketTimeout=3000, connectTimeout=1000, maxWait=2000, testOnBorrow=true, breakAfterAcquireFailure=false]
    UCP: [oracle.jdbc.ReadTimeout=3000, oracle.net.CONNECT_TIMEOUT=1000, connectionWaitTimeout=2, validateConnectionOnBorrow=true, connectionValidationTimeout=1]
    python-oracledb: [call_timeout=3000, tcp_connect_timeout=1, getmode=POOL_GETMODE_TIMEDWAIT, wait_timeout=2000, ping_interval=0, ping_timeout=1000]
  cells:
    HikariCP, defaults: {outage_s: 35.9, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 254, lost: 0}
    HikariCP, recommended: {outage_s: 35.3, longest_wait_s: 3.8, hanging: 0, late_errors: 0, commits: 236, lost: 0}
    Druid, defaults: {outage_s: 37.4, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 244, lost: 0}
    Druid, recommended: {outage_s: 34.3, longest_wait_s: 5.0, hanging: 0, late_errors: 0, commits: 220, lost: 0}
    UCP, defaults: {outage_s: 41.6, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 209, lost: 0}
    UCP, recommended: {outage_s: 35.6, longest_wait_s: 33.9, hanging: 0, late_errors: 0, commits: 217, lost: 0}
    python-oracledb, defaults: {outage_s: 56.4, longest_wait_s: null, hanging: 1, late_errors: 0, commits: 169, lost: 0}
    python-oracledb, recommended: {outage_s: 34.3, longest_wait_s: 6.0, hanging: 0, late_errors: 0, commits: 226, lost: 0}
  database_s: 34.8
