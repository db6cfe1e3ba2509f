{{ config(materialized='incremental', table_compression_clause='ROW STORE COMPRESS ADVANCED') }}
select id, name from {{ ref('dbt_ward') }}
