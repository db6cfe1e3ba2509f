---
# Plan 3.2.1, the main system is down: the outpatient emergency server is opened, worked on, closed and merged. Each play
# named by a clause is one lettered step.
#
#   ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.2.1-emergency-server.yml -e declared_by=NAME
#
# declared_by: in whose name it is opened. accept_copy: a copy (its schema) that is used although it is stale or failed
# verification. main_is_up: true where the main database answers and that is known. merge_batch: a name for the merge.
# conflicts_settled: true once what an earlier merge listed has been settled by hand. reopen: true where the day was closed, and
# the main system failed again before all of it was merged.
# It may be run again after it died, wherever that was: what was done is passed over, nothing is emptied or raised twice.
# Steps done by people stop for confirmation; in the lab simulated people perform them.
- name: Preflight, which changes nothing
  hosts: emergency:appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: See that the emergency server can be switched
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}
      when: inventory_hostname in groups['emergency']

    - name: Require what switches the main system on again, which may be out of reach now
      ansible.builtin.assert:
        that: [server_power_address is defined, server_power_password is defined, his_service_url is defined]
        quiet: true

- name: 3.2.1-F start the emergency server and declare that it is used
  hosts: emergency
  gather_facts: false
  tags: [F, G, H, I]
  roles:
    - role: server_power
      server_power_state: "On"
  post_tasks:
    - name: Wait for its database
      ansible.builtin.command: # asks, changes nothing
        argv: [systemctl, is-active, emergency-database.service]
      register: __emergency_database
      changed_when: false
      until: __emergency_database is succeeded
      retries: 120
      delay: 1

    - name: Look at the copies
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, status]
      register: __emergency_status
      changed_when: false
      failed_when: __emergency_status.rc not in [0, 1]

    - name: Show how old the copy is, and what speaks against it
      ansible.builtin.debug:
        msg: "{{ __emergency_status.stdout | from_json }}"

    - name: Ask for the declaration of its use
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: 3.2.1-F
        human_step_who: information-centre
        human_step_what: check the age of the copy, then announce what has failed, since when, and that the emergency system is used

    - name: Put the declaration down
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: "{{ ['lab-emergency', 'declare', '--by', declared_by | default('information centre')] + __accept + __known }}"
      vars:
        __accept: "{{ ['--accept-copy', accept_copy] if accept_copy | default('') | length > 0 else [] }}"
        __known: "{{ ['--main-is-up'] if main_is_up | default(false) | bool else [] }}"
      register: __emergency_declared
      changed_when: true

- name: 3.2.1-G empty the tables that record the day's business
  hosts: emergency
  gather_facts: false
  tags: [G]
  tasks:
    - name: Run the emergency server's command
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, empty]
      changed_when: true
      when: not (__emergency_declared.stdout | from_json).opened # else an earlier run of this playbook did it

- name: 3.2.1-H raise every sequence by 100,000
  hosts: emergency
  gather_facts: false
  tags: [H]
  tasks:
    - name: Run the emergency server's command
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, raise-sequences]
      changed_when: true
      when: not (__emergency_declared.stdout | from_json).opened # else an earlier run of this playbook did it

- name: 3.2.1-I open the emergency system
  hosts: emergency
  gather_facts: false
  tags: [I]
  tasks:
    - name: Run the emergency server's command
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, open]
      changed_when: true
      when: not (__emergency_declared.stdout | from_json).opened # else an earlier run of this playbook did it
  post_tasks:
    - name: Go on with a day that was closed
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, reopen]
      changed_when: true
      when: (__emergency_declared.stdout | from_json).closed | length > 0 and reopen | default(false) | bool

    - name: While the day is open
      when:
        - __emergency_declared is defined # a part of a role's tasks runs with every step
        - not (__emergency_declared.stdout | from_json).closed or reopen | default(false) | bool
      block:
        - name: Ask for a look at the copy before the site's application writes to it
          ansible.builtin.import_role:
            name: human_step
          vars:
            human_step_clause: 3.2.1-I
            human_step_who: information-centre
            human_step_what: check that your scripts have prepared the copy; the application starts next
          when: app_server_own | default({}) | length > 0

        - name: Start the application
          ansible.builtin.import_role:
            name: his_service
          vars:
            his_service_state: started
          # A site without an application has clients that use the database itself.
          when: app_server_own | default({}) | length > 0 or emergency_server_own | default('') | length == 0

- name: 3.2.1-J register patients anew
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [J]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-J
      human_step_who: registration
      human_step_what: >-
        give the outpatients' desks the address http://{{ hostvars[groups['emergency'][0]].app_server_address }}/, issue cards and
        register patients anew

- name: 3.2.1-K set the invoice numbers from paper
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [K]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-K
      human_step_who: cashier
      human_step_what: before the first charge, set the next invoice number from the paper invoices in hand

- name: 3.2.1-L queue by the time on the slip
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [L]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-L
      human_step_who: nurse
      human_step_what: call patients by the time on their slips and keep order

- name: 3.2.1-M prescribe by hand or by computer
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [M]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-M
      human_step_timeout: 3600 # the day's work; 3.3.1 may fall into it
      human_step_who: doctor
      human_step_what: prescribe by hand for patients whom the system does not know, by computer for the others

- name: 3.2.1-N register earlier patients free of charge
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [N]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-N
      human_step_who: cashier
      human_step_what: add a free registration with the right card number and enter the prescription

- name: 3.2.1-O dispense what was paid before
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [O]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-O
      human_step_who: pharmacy
      human_step_what: dispense by hand what is stamped as paid but unknown to this system, and keep and mark the original

- name: Repair the main database and start it
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [repair]
  roles:
    - role: human_step
      human_step_clause: repair
      human_step_timeout: 3600 # a repair, or a restore
      human_step_who: system-administrator
      human_step_what: repair the main database or restore it with restore.yml, start it and check that it answers; leave the application servers off

- name: Preflight of the return, which changes nothing
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [P, main]
  tasks:
    - name: See that the main system can be switched on again
      ansible.builtin.import_role: {name: server_power, tasks_from: preflight}

- name: 3.2.1-P carry the day into the main database
  hosts: emergency
  gather_facts: false
  tags: [P]
  tasks:
    - name: Stop the application, so that nothing new is done here
      ansible.builtin.import_role:
        name: his_service
      vars:
        his_service_state: stopped

    - name: Close the emergency system
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: [lab-emergency, close]
      changed_when: true

    - name: Merge its day
      ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
        argv: "{{ ['lab-emergency', 'merge', '--batch', merge_batch | default('emergency')] + __settled }}"
      vars:
        __settled: "{{ ['--settled'] if conflicts_settled | default(false) | bool else [] }}"
      register: __emergency_merge
      changed_when: (__emergency_merge.stdout | default('{}', true) | from_json).new | default(0) > 0
      failed_when: __emergency_merge.rc not in [0, 1]

    - name: Show the merged operations that need attention
      ansible.builtin.debug:
        msg: "{{ (__emergency_merge.stdout | from_json).noted }}"

    - name: Stop where something is left to settle by hand
      ansible.builtin.assert:
        that: __emergency_merge.rc == 0
        fail_msg: "Settle these conflicts, then continue with -e conflicts_settled=true: {{ (__emergency_merge.stdout | from_json).conflicts }}"
        quiet: true

    - name: Ask for a look at the merged data before the site's users write to them
      ansible.builtin.import_role:
        name: human_step
      vars:
        human_step_clause: 3.2.1-P
        human_step_timeout: 3600 # large tables
        human_step_who: database-administrator
        human_step_what: check that your script has merged the day's work; the main system opens next
      when: emergency_server_own | default('') | length > 0

- name: Open the main system again
  hosts: appservers
  gather_facts: false
  any_errors_fatal: true
  tags: [main]
  roles:
    - role: server_power
      server_power_state: "On"
    - role: his_service
      his_service_state: started

- name: Keep the takings apart
  hosts: emergency
  gather_facts: false
  tags: [takings]
  tasks:
    - name: Of the sample's cashiers
      when: emergency_server_own | default('') | length == 0
      block:
        - name: Reckon each cashier's takings before, during and after
          ansible.builtin.command: # lab-emergency is the server's own (role emergency_server)
            argv: [lab-emergency, takings]
          register: __emergency_takings
          changed_when: false
          failed_when: __emergency_takings.rc not in [0, 1]

        - name: Show them
          ansible.builtin.debug:
            msg: "{{ __emergency_takings.stdout | from_json }}"

        - name: Stop where the emergency system's are not all in the main one
          ansible.builtin.assert:
            that: __emergency_takings.rc == 0 or conflicts_settled | default(false) | bool
            fail_msg: "{{ (__emergency_takings.stdout | from_json).differences }}"
            quiet: true

- name: 3.2.1-Q settle what was dispensed by hand
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [Q]
  roles:
    - role: human_step
      human_step_clause: 3.2.1-Q
      human_step_who: pharmacy
      human_step_what: >-
        record in the main system what was dispensed on the kept originals, compare the list of them with it (lab-emergency
        reconcile), settle what differs, and sign the list; give the outpatients' desks the main system's address again
