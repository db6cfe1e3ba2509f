---
# For `lab verify`: the emergency server must run the release that is tested, because it gets that release's schema every night.
- name: Install the application on the emergency server
  hosts: emergency
  gather_facts: false
  roles:
    - app_server
