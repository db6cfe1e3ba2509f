---
# Packages of administration tools.
common_tools: [iproute2, nftables, procps]
common_timezone: Asia/Shanghai
common_locale: C.UTF-8
# Largest size of the journal, which is kept in memory (systemd's syntax).
common_journal_size: 32M
# The server's name and description in the message of the day.
common_name: "{{ inventory_hostname }}"
common_description: a server of the hospital's information system
