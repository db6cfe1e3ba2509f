# The recommended settings of each pool, by purpose. `lab bench pools` measures exactly these, and the diagnosis names them.
HikariCP:
  read: {oracle.jdbc.ReadTimeout: 3000}
  connect: {oracle.net.CONNECT_TIMEOUT: 1000}
  borrow: {connectionTimeout: 2000}
  validate: {validationTimeout: 1000}
Druid:
  read: {socketTimeout: 3000}
  connect: {connectTimeout: 1000}
  borrow: {maxWait: 2000}
  validate: {testOnBorrow: "true"}
  refill: {breakAfterAcquireFailure: "false"}
UCP:
  read: {oracle.jdbc.ReadTimeout: 3000}
  connect: {oracle.net.CONNECT_TIMEOUT: 1000}
  borrow: {connectionWaitTimeout: 2}
  validate: {validateConnectionOnBorrow: "true", connectionValidationTimeout: 1}
python-oracledb:
  read: {call_timeout: 3000, expire_time: 1}  # only keepalive ends the wait for a logon's answer
  connect: {tcp_connect_timeout: 1}
  borrow: {getmode: POOL_GETMODE_TIMEDWAIT, wait_timeout: 2000}
  validate: {ping_interval: 0, ping_timeout: 1000}
