---
# Plan 3.3.1, the desktop emergency system: what people do when the whole system is out of reach for long. Each play is one
# step of people; in the lab simulated people perform it (human_step_desk), elsewhere each stops for confirmation.
#
#   ansible-playbook ansible/procedures/3.3.1-desktop.yml
#
# It needs no server, and so no preflight.
- name: 3.3.1-not-soon decide that it will not be repaired soon
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [not-soon]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-not-soon
      human_step_who: information-centre
      human_step_what: say what has failed, since when, and why the repair will take long

- name: 3.3.1-A approve the price list on every cashier's PC
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [A]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-A
      human_step_who: information-centre
      human_step_what: compare the version on every PC with the newest one, and read out the codes

- name: 3.3.1-B register on paper
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [B]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-B
      human_step_who: registration
      human_step_what: agree that work on paper begins now, and write a slip with the card number for every patient

- name: 3.3.1-C prescribe by hand
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [C]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-C
      human_step_who: doctor
      human_step_what: stop using the workstation, and write prescriptions and requests by hand

- name: 3.3.1-D send pricing staff to the cashiers
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [D]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-D
      human_step_who: pharmacy
      human_step_what: send one person to every cashier, with the staff number at hand

- name: 3.3.1-E charge with the desktop system
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [E]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-E
      human_step_who: cashier
      human_step_what: enter the current invoice number, price with the pharmacy's help, charge, print and stamp

- name: 3.3.1-F dispense by hand
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [F]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-F
      human_step_who: pharmacy
      human_step_what: dispense only against stamped papers, keep them, and send anyone who has not paid to the cashier

- name: 3.3.1-G examine on stamped papers
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [G]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-G
      human_step_who: departments
      human_step_what: check the stamp, and enter the card number by hand

- name: Repair what failed and start the system
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [repair]
  roles:
    - role: human_step
      human_step_clause: repair
      human_step_timeout: 3600 # a repair, and in the whole escalation another procedure
      human_step_who: system-administrator
      human_step_what: repair what failed, start the servers in order, and check that the system is stable

- name: 3.3.1-H bring the charges into the main system
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [H]
  roles:
    - role: human_step
      human_step_clause: 3.3.1-H
      human_step_who: information-centre
      human_step_what: enter the paper records into the system, collect every PC's charges and import them
