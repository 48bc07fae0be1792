{{ config(post_hook="copy (from {{ this }}) to 'revenue.parquet'") }}

select to_char(day, 'YYYY-MM') as month, country, sum(amount) as revenue
from {{ ref('purchases') }}
group by all
