# The account that Redfish clients log on with.
bmc_user: admin
# Port of the Redfish service, on every address of the BMC.
bmc_port: 443
# Socket of lab.services.bmc.proxy, which switches the server on and off.
bmc_engine_socket: /run/engine/engine
# Seconds a graceful shutdown may take before the server is killed.
bmc_stop_timeout: 120
# Packages that the service needs.
bmc_packages: [python3-minimal]
# The server's Redfish id. If empty, it is taken from the BMC's host name, bmc-<system>.
bmc_system: ""
# Empty values must be given by the play; only `configure` needs them. {system} in the container's name is the server's id.
bmc_container: ""
bmc_password: ""
bmc_tls_certificate: ""
bmc_tls_key: ""
