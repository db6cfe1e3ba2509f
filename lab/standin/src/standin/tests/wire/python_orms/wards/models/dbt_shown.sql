select id, upper(name) name from {{ ref('dbt_replaced') }}
