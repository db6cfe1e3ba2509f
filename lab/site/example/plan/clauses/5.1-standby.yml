# yaml-language-server: $schema=../../../../../docs/schemas/clauses.json
# A procedure of your own: what has to happen, who does it, and who plays them in a rehearsal (person: repair or confirm).
section: "5.1"
procedure: 5.1-standby
level: 3
clauses:
  - id: 5.1-standby-trigger
    kind: trigger
    who: automatic
    en: The database server that stands by fails, and only its administrator notices.
  - id: 5.1-standby-A
    kind: step
    who: system-administrator
    person: confirm
    en: Enter the failure in the log book.
  - id: 5.1-standby-B
    kind: step
    who: vendor-engineer
    person: repair
    en: Repair the failed server.
  - id: 5.1-standby-C
    kind: step
    who: system-administrator
    en: Switch it on again.
    hand: # what the runbook prints
      - {at: [dbservers], power: "On", only: failed}
