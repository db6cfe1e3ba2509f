section: "6.1"
procedure: 6.1-list
level: 3
clauses:
  - id: 6.1-list-A
    kind: step
    who: system-administrator
    en: Print the note.
    hand:
      - {at: [appservers], run: cat /run/note}
