---
argument_specs:
  main:
    short_description: The basis of every server
    description: Tools, time zone, locale, journal, and no units that it does not need.
    options:
      common_tools:
        type: list
        elements: str
        description: Packages of tools for the people who administer the server.
      common_timezone:
        type: str
        description: Name of the time zone, as in /usr/share/zoneinfo.
      common_locale:
        type: str
        description: The system's locale.
      common_journal_size:
        type: str
        description: Largest size of the journal in memory, in systemd's syntax.
      common_name:
        type: str
        description: The server's name in the message of the day.
      common_description:
        type: str
        description: The server's description in the message of the day.
