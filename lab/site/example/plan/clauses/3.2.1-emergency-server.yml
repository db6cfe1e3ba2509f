# yaml-language-server: $schema=../../../../../docs/schemas/clauses.json
# The sample's clause in your own words: the same id. How it is done stays as it is.
section: "3.2.1"
procedure: 3.2.1-emergency-server
level: 2
clauses:
  - id: 3.2.1-M
    kind: step
    who: registration
    en: Go on with the emergency server; employees who were hired today are not in it yet.
