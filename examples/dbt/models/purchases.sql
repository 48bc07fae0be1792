select id, day, initcap(country) as country, amount
from 'purchases.parquet'
