---
balancer_servers: "{{ groups['appservers'] }}"
floating_address: 192.0.2.100
floating_address_unit: haproxy
