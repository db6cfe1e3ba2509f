argument_specs:
  main:
    short_description: A Redfish BMC of one server
    description: Installs and runs lab.services.bmc, which switches a container through the Docker engine.
    options:
      bmc_payload: {type: path, description: Tarball of lab.services.bmc on the control machine; needed for `bake`.}
      bmc_user: {type: str, default: admin, description: Account that Redfish clients log on with.}
      bmc_port: {type: int, default: 443, description: Port of the Redfish service.}
      bmc_engine_socket: {type: path, default: /run/engine/engine, description: "Socket of lab.services.bmc.proxy, which switches the server on and off."}
      bmc_stop_timeout: {type: int, default: 120, description: Seconds a graceful shutdown may take.}
      bmc_packages: {type: list, elements: str, default: [python3-minimal], description: Packages the service needs.}
      bmc_system: {type: str, default: "", description: "Redfish id of the BMC's server; empty: taken from the BMC's host name, bmc-<system>."}
      bmc_container: {type: str, default: "", description: "Docker container that stands for the server; {system} is replaced by its id."}
      bmc_password: {type: str, default: "", description: Password of the account.}
      bmc_tls_certificate: {type: str, default: "", description: Certificate as PEM text.}
      bmc_tls_key: {type: str, default: "", description: Private key of the certificate as PEM text.}
