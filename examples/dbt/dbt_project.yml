name: shop
profile: mangonel

flags:
  send_anonymous_usage_stats: false

models:
  shop:
    +materialized: view
