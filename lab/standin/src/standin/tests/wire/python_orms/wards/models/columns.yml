---
version: 2
models:
  - name: dbt_shown
    description: what the wards' doors say
    columns:
      - name: id
        data_tests: [unique, not_null]
