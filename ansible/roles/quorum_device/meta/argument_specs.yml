argument_specs:
  main:
    short_description: A quorum device for a pair of servers
    description: Corosync's quorum device, on a machine outside the pair. It decides which node survives a split.
    options:
      quorum_device_part: {type: str, default: server, choices: [server, node], description: "Whether this server gives the vote, or asks for it."}
      quorum_device_key: {type: str, default: "", description: "Private key, certificate and authority as PEM text."}
