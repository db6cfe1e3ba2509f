argument_specs:
  main:
    short_description: The broker for the standby database
    options:
      db_standby_site: {type: str, choices: [main, dr, witness], default: main, description: The part that this server has.}
      db_standby_hosts: {type: dict, description: "Host name or address of main (the service address), dr and witness."}
      db_standby_other_client_ports: {type: list, elements: int, default: [], description: Further ports of the standby's listener.}
      db_standby_key: {type: str, default: "", description: "Private key, certificate and CA certificate, as PEM."}
      db_standby_administrators: {type: list, elements: str, description: Hosts that can connect to a restricted database.}
      db_standby_delay: {type: int, default: 0, description: Seconds that a new standby waits before it applies a transaction.}
      db_standby_max_lag: {type: int, default: 8, description: Seconds of lag above which the standby is reported.}
      db_standby_service: {type: str, default: XEPDB1, description: The database service that lab-failover connects to.}
      db_standby_owner: {type: str, default: HIS, description: The owner of the schema whose numbers are reset after a failover.}
      db_standby_owner_password: {type: str, default: "", description: The password of that owner.}
