# yaml-language-server: $schema=../../../../../docs/schemas/clauses.json
# The sample's clauses in your own words, as in 3.2.1-emergency-server.yml.
section: "3.3.1"
procedure: 3.3.1-desktop
level: 1
clauses:
  - {id: 3.3.1-B, kind: step, who: registration, en: Write new employees down on the forms.}
  - {id: 3.3.1-H, kind: step, who: registration, en: "When the system is back, enter what is on the forms.", hand: []} # no commands
