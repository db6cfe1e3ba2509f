---
argument_specs:
  main:
    short_description: A server's power
    description: Switches a server on or off through its BMC's Redfish service, unless it already is.
    options:
      server_power_state: {type: str, required: true, choices: ["On", "Off"], description: The wanted state.}
      server_power_address: {type: str, required: true, description: Address of the BMC.}
      server_power_system: {type: str, required: true, description: Name of the system on the BMC.}
      server_power_user: {type: str, default: admin, description: Account on the BMC.}
      server_power_password: {type: str, required: true, description: Its password.}
      server_power_authority: {type: str, required: true, description: File with the certificate of the lab's own authority.}
      server_power_timeout: {type: int, default: 60, description: Seconds within which the state must be reached.}
      server_power_answer_timeout: {type: int, default: 30, description: Seconds within which the BMC must answer the first query.}
      server_power_graceful: {type: bool, default: false, description: Shut the operating system down instead of cutting the power.}
