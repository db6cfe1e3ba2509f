{% snapshot dbt_history %}
{{ config(target_schema='HIS', unique_key='id', strategy='check', check_cols=['name']) }}
select * from {{ ref('dbt_ward') }}
{% endsnapshot %}
