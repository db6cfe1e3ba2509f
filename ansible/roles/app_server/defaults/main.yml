---
# Directory of the programs, and the account that runs them.
app_server_directory: /opt/his
app_server_user: his
# Whether the programs and the HttpServer start at boot; if not, the role his_service starts them.
app_server_enabled: true
# Whether the server is in the standby's site. A site's application then waits for `programs start`.
app_server_stands_by: false
# Packages that the server needs.
app_server_packages: [haproxy, python3, python3-packaging, python3-venv]
# The application programs: ce@00 listens on 127.0.0.1:8000, ce@01 on :8001. Each is two digits.
app_server_instances: ["00", "01"]
# Where the HttpServer listens.
app_server_address: ""
app_server_port: 80
# Additional host names that clients may use. Requests for other names are refused, to prevent DNS rebinding.
app_server_names: []
# The addresses of load balancers, whose requests and health checks may have any host name.
app_server_proxies: []
# The database. The host must be given by the play; only `configure` needs it.
app_server_database_host: ""
app_server_database_port: 1521
app_server_database_service: XEPDB1
app_server_database_user: his
app_server_database_password: ""
# Maximum number of database connections per program.
app_server_pool_size: 16
# Seconds: one connection attempt; one call; a whole request; between attempts while the database is unreachable.
app_server_connect_timeout: 2.0
app_server_call_timeout: 1.5
app_server_request_timeout: 2.0
app_server_reconnect_every: 0.1
# Memory limit per program. A program that exceeds it is killed and restarted.
app_server_memory: 512M
# Milliseconds for the TCP connection of one attempt.
app_server_transport_timeout: 500
# The site's application, instead of the sample's. lab/site/application.py makes this from site.yml.
app_server_own: {}
# That application's connect string, instead of host, port and service; and the text of its tnsnames.ora.
app_server_connect_string: ""
app_server_tnsnames: ""
# Debian packages that the site's application needs, such as a Java runtime.
app_server_own_packages: []
# Milliseconds between the HttpServer's checks of a program, and for one check.
app_server_check_interval: 500
app_server_check_timeout: 1000
# Seconds the HttpServer waits for an answer; more than a whole request may take.
app_server_answer_timeout: 4
