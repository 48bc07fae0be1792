-- whole: table function range
SELECT * FROM range(5);
-- whole: table function generate_series
SELECT * FROM generate_series(1, 10, 3) t(x) WHERE x > 2;
SELECT e.id, r.range FROM emp e, range(3) r WHERE e.id = r.range;
SELECT e.id, r.range FROM emp e, LATERAL range(e.id) r WHERE e.id < 3;
-- whole: operator LOGICAL_CHUNK_GET
SELECT * FROM (DESCRIBE emp);
-- whole: table function duckdb_tables
SELECT * FROM (SHOW TABLES);
-- whole: table function duckdb_tables
SELECT table_name FROM duckdb_tables() WHERE table_name = 'emp';
-- whole: table function duckdb_tables
SELECT table_name FROM information_schema.tables WHERE table_name = 'emp';
PIVOT emp ON active IN (true, false) USING sum(salary) GROUP BY dept;
UNPIVOT (SELECT id, dept, boss FROM emp) ON dept, boss INTO NAME what VALUE v;
SELECT * FROM (PIVOT emp ON dept IN (10, 20) USING count(*) GROUP BY active);
SELECT count(*) FROM emp USING SAMPLE reservoir(100 ROWS);
SELECT count(*) FROM emp TABLESAMPLE 100%;
SELECT count(*) <= 8 FROM emp USING SAMPLE 50%;
SELECT count(*) FROM (SELECT * FROM emp USING SAMPLE bernoulli(100%) REPEATABLE (42));
SELECT * FROM query('SELECT 42 AS x');
SELECT * FROM emp WHERE id = getvariable('nothing');
SELECT d, count(id) FROM generate_series(DATE '2019-01-01', DATE '2020-12-01', INTERVAL 1 MONTH) t(d) LEFT JOIN emp ON date_trunc('month', hired) = d GROUP BY d;
SELECT k, t.d FROM tim, range(TIMESTAMPTZ '2020-03-28 00:00:00+00', TIMESTAMPTZ '2020-03-31 00:00:00+00', INTERVAL 1 DAY) t(d);
SELECT count(*) FROM emp, range(10, 0, -3);
SELECT x, id FROM unnest([1, 1, NULL, 99]) t(x) FULL JOIN emp ON id = x;
SELECT id FROM emp UNION ALL SELECT * FROM range(3) UNION ALL SELECT * FROM range(5, 2);
-- whole: table function range
SELECT * FROM emp, range(100000000000) LIMIT 1;
WITH lists AS (SELECT k, l FROM nest) SELECT k, x FROM lists, unnest(l) t(x);
SELECT day, count(*) FROM emp, generate_series(hired, hired + id, INTERVAL 2 DAY) t(day) WHERE day > hired GROUP BY ALL;
SELECT id, n, place FROM emp LEFT JOIN range(boss, 1, -1) WITH ORDINALITY t(n, place) ON true;
SELECT k, t.* FROM nest, json_tree(j) t;
SELECT k, t.key, t.value FROM nest LEFT JOIN json_each(j, '$.a') t ON true;
SELECT k, a.key, b.value FROM nest, json_each(j) a, json_each(a.value) b WHERE a.type = 'ARRAY';
SELECT count(*) FROM emp, range(boss);
SELECT kind, sum(amount), count(*) FROM emp, LATERAL (VALUES ('pay', salary), ('dept', dept), ('pay', NULL), ('pay', salary)) t(kind, amount) GROUP BY ALL;
SELECT id, t.* FROM emp LEFT JOIN LATERAL (VALUES (id, name), (boss, upper(name))) t ON true;
SELECT id, n FROM emp JOIN LATERAL (VALUES (boss + 1)) t(n) ON n < id;
-- whole: lateral table function or VALUES in this kind of join
SELECT id, (SELECT max(n) FROM (VALUES (boss), (dept)) t(n)) FROM emp;
-- whole: table function range with a computed interval
SELECT id, max(day) FROM emp, range(DATE '2024-01-01', DATE '2025-01-01', if(id < 3, INTERVAL 1 MONTH, INTERVAL 30 DAY)) t(day) GROUP BY id;
