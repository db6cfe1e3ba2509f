- name: Check that the payload is given
  ansible.builtin.assert:
    that: bmc_payload is defined
    fail_msg: bmc_payload is missing; give the tarball of lab.services.bmc
    quiet: true
  tags: [bake]

- name: Check that the server and the secrets are given
  ansible.builtin.assert:
    that:
      - bmc_container | length > 0
      - bmc_password | length > 0
      - bmc_tls_certificate | length > 0
      - bmc_tls_key | length > 0
    fail_msg: bmc_container, bmc_password, bmc_tls_certificate and bmc_tls_key must be given
    quiet: true
  no_log: true
  tags: [configure]
