{{ config(materialized='incremental', unique_key='id', on_schema_change='sync_all_columns') }}
select id, name, seen {% if is_incremental() %}, 1 as again {% endif %} from {{ ref('dbt_ward') }}
{% if is_incremental() %} where id >= (select max(id) from {{ this }}) {% endif %}
