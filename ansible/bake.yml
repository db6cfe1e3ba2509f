---
# Everything that is the same on many servers (packages, code, units), in three images: `database` for the servers with a
# database engine, `bare` for a site's own servers, `plain` for all others.
# What a server is, and which of its units start, its own configuration says
# (site.yml); what packages start by themselves, the base image has switched off (lab/replica/images/base.py). The lab runs this with
# `--tags bake` in containers of an inventory of its own, one in each group.
- name: Install what servers with a database need
  hosts: database
  gather_facts: false
  vars:
    db_engine_name: "{{ lab_engine }}"
  roles:
    - common
    - sealed_storage
    - db_storage
    - db_engine
    - {role: quorum_device, quorum_device_part: node}
    - {role: quorum_device, quorum_device_part: server}
    - db_cluster
    - db_standby
    - dump_source
    - app_server
    - emergency_server

- name: Install what servers without a database need
  hosts: plain
  gather_facts: false
  roles:
    - common
    - disk_array
    - app_server
    - bmc

- name: Install what a site's own servers need
  hosts: bare
  gather_facts: false
  roles:
    - common
  tasks:
    - name: Remove HAProxy, so that a site's playbook installs and enables it as in production
      ansible.builtin.apt: {name: haproxy, state: absent, purge: true}
      tags: [bake]
