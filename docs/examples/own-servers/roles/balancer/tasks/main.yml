---
- name: Install HAProxy
  ansible.builtin.apt:
    name: haproxy

- name: Configure HAProxy
  ansible.builtin.template:
    src: haproxy.cfg.j2
    dest: /etc/haproxy/haproxy.cfg
    mode: "0644"
    validate: haproxy -c -q -f %s
  notify: Reload HAProxy
