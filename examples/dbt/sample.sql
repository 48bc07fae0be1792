COPY (
  SELECT i AS id, DATE '2025-01-01' + (i % 90)::INTEGER AS day, ['norway', 'portugal'][1 + i % 2] AS country,
    (5 + i % 10)::DECIMAL(9, 2) AS amount
  FROM range(9000) t(i)
) TO 'purchases.parquet';
