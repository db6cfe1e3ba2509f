---
argument_specs:
  main:
    short_description: An application server
    description: HttpServer (HAProxy) on one address, balancing the application programs CE00 and CE01 of the HIS.
    options:
      app_server_payload: {type: path, description: Tarball of lab.sample.his on the control machine; needed for `bake`.}
      app_server_libraries: {type: path, description: Tarball of its locked libraries on the control machine; needed for `bake`.}
      app_server_directory: {type: path, default: /opt/his, description: Directory of the programs.}
      app_server_user: {type: str, default: his, description: Account that the programs run under.}
      app_server_stands_by: {type: bool, default: false, description: Whether the server is in the standby's site.}
      app_server_enabled: {type: bool, default: true, description: Whether the programs and the HttpServer start at boot.}
      app_server_packages: {type: list, elements: str, default: [haproxy, python3, python3-packaging, python3-venv], description: Packages the server needs.}
      app_server_instances: {type: list, elements: str, default: ["00", "01"], description: Two-digit names of the application programs.}
      app_server_address: {type: str, default: "", description: Address that the HttpServer listens on.}
      app_server_port: {type: int, default: 80, description: Port that the HttpServer listens on.}
      app_server_names: {type: list, elements: str, default: [], description: "Additional host names that clients may use; others are refused."}
      app_server_proxies: {type: list, elements: str, default: [], description: "Addresses of load balancers, which may use any host name."}
      app_server_database_host: {type: str, default: "", description: Service address of the database.}
      app_server_database_port: {type: int, default: 1521, description: Port of the database's listener.}
      app_server_database_service: {type: str, default: XEPDB1, description: Service name of the database.}
      app_server_connect_string: {type: str, default: "", description: Connect string of the site's application.}
      app_server_tnsnames: {type: str, default: "", description: Text of that application's tnsnames.ora.}
      app_server_database_user: {type: str, default: his, description: Account of the application in the database.}
      app_server_database_password: {type: str, default: "", description: Password of that account.}
      app_server_pool_size: {type: int, default: 16, description: Maximum number of database connections per program.}
      app_server_transport_timeout: {type: int, default: 500, description: Milliseconds for the TCP connection of one attempt.}
      app_server_connect_timeout: {type: float, default: 2.0, description: Seconds for one attempt to connect and log on.}
      app_server_call_timeout: {type: float, default: 1.5, description: Seconds for one call to the database.}
      app_server_request_timeout: {type: float, default: 2.0, description: Seconds for a whole request.}
      app_server_reconnect_every: {type: float, default: 0.1, description: Seconds between attempts to connect while a request waits for the database.}
      app_server_own: {type: dict, default: {}, description: "The site's application, as lab/site/application.py describes it."}
      app_server_own_packages: {type: list, elements: str, default: [], description: Packages that the site's application needs.}
      app_server_memory: {type: str, default: 512M, description: Maximum memory per program; one that exceeds it is killed and restarted.}
      app_server_check_interval: {type: int, default: 500, description: Milliseconds between checks of a program.}
      app_server_check_timeout: {type: int, default: 1000, description: Milliseconds that one check may take.}
      app_server_answer_timeout: {type: int, default: 4, description: Seconds the HttpServer waits for a program's answer.}
