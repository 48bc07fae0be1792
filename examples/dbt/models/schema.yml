models:
  - name: purchases
    description: One row for each purchase.
    columns:
      - name: id
        data_tests: [unique, not_null]
  - name: revenue
    description: Revenue by month and country.
    columns:
      - name: revenue
        data_tests: [not_null]
