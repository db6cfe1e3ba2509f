---
wards:
  target: standin
  outputs:
    standin:
      type: oracle
      protocol: tcp
      host: 127.0.0.1
      port: "{{ env_var('STANDIN_PORT') | int }}"
      service: XEPDB1
      database: XEPDB1
      schema: HIS
      user: his
      password: secret
