---
- name: Configure the load balancers
  hosts: balancers
  become: true
  roles:
    - balancer
    - floating_address
