-- Both Mangonel and PostgreSQL run this file.
CREATE SCHEMA sales;
CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
CREATE VIEW customers AS SELECT i::int AS id, 'c' || i AS name, DATE '2000-01-01' + i::int AS born,
  (i * 1.5)::numeric(12,2) AS balance, ARRAY['a', 'b c'] AS tags, '{"a":1}'::json AS doc,
  '00000000-0000-0000-0000-000000000001'::uuid AS uid, TIMESTAMPTZ '2024-01-01 00:00:00+00' AS ts, true AS active
FROM generate_series(1, 20) t(i);
CREATE VIEW orders AS SELECT i::bigint AS id, (1 + i % 20)::int AS customer_id, (i * 2.5)::float8 AS total,
  TIMESTAMP '2024-01-01 00:00:00' + i * INTERVAL '1 hour' AS placed, 'n' || i AS note
FROM generate_series(1, 500) t(i);
CREATE VIEW sales.regions AS SELECT 'de'::text AS code, 1.5::real AS area, 2::smallint AS small,
  INTERVAL '1 day' AS gap, TIME '12:00:00' AS t, '\x00ff'::bytea AS b;
CREATE VIEW order_totals AS SELECT customer_id, sum(total) AS total FROM orders GROUP BY 1;
