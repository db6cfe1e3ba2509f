# yaml-language-server: $schema=../../../../../docs/schemas/procedure.json
# The limits of the procedure, and the checkers of each clause. rehearsals/test_5_1_standby.py rehearses it.
id: 5.1-standby
order: 20
title: {en: The server that stands by fails}
limits: {takeover: forbidden, failed_attempts: 0}
proofs:
  5.1-standby-trigger: {faults: [power-loss, freeze], hosts: [dbserver-.]}
checks:
  5.1-standby-trigger: [workload-ran, no-failures]
  5.1-standby-A: [steps-in-order]
  5.1-standby-B: [steps-in-order]
  5.1-standby-C: [steps-in-order, steady-state]
