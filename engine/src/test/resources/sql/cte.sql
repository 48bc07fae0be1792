WITH x AS (SELECT dept, count(*) AS n FROM emp GROUP BY dept) SELECT * FROM x WHERE n > 1;
WITH x AS (SELECT dept, count(*) AS n FROM emp GROUP BY dept) SELECT a.dept, b.n FROM x a JOIN x b ON a.n = b.n;
WITH x AS MATERIALIZED (SELECT id, name, salary FROM emp) SELECT a.id FROM x a JOIN x b ON a.id = b.id WHERE b.salary > 900;
WITH x AS MATERIALIZED (SELECT * FROM emp), y AS MATERIALIZED (SELECT id, dept FROM x WHERE salary > 900) SELECT y.id, x.name FROM y JOIN x USING (id);
WITH x AS MATERIALIZED (SELECT 1 AS one, id FROM emp) SELECT count(*) FROM x;
WITH x AS NOT MATERIALIZED (SELECT id FROM emp) SELECT * FROM x UNION ALL SELECT * FROM x;
-- whole: recursive query without a table
WITH RECURSIVE r AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM r WHERE n < 5) SELECT * FROM r;
WITH RECURSIVE r(id, path) AS (SELECT id, name FROM emp WHERE boss IS NULL UNION ALL SELECT e.id, r.path || '/' || e.name FROM emp e JOIN r ON e.boss = r.id) SELECT * FROM r;
WITH a(x) AS (SELECT id FROM emp), b AS (SELECT x + 1 AS y FROM a) SELECT * FROM b WHERE y IN (SELECT x FROM a);
WITH x AS MATERIALIZED (SELECT id FROM emp ORDER BY id LIMIT 3) SELECT x.id, (SELECT max(id) FROM x) FROM x;
WITH x AS MATERIALIZED (SELECT dept, sum(salary) AS s FROM emp GROUP BY dept) SELECT dept FROM x WHERE s = (SELECT max(s) FROM x);
SELECT * FROM (WITH x AS MATERIALIZED (SELECT id FROM emp) SELECT a.id FROM x a, x b) WHERE id = 1;
WITH RECURSIVE m(first) AS (SELECT DATE '2019-01-01' UNION ALL SELECT (first + INTERVAL 1 MONTH)::DATE FROM m WHERE first < DATE '2019-06-01') SELECT first, count(id) FROM m LEFT JOIN emp ON date_trunc('month', hired) = first GROUP BY ALL LIMIT 100;
WITH RECURSIVE r(n) AS (SELECT dept // 10 FROM emp UNION SELECT (n + e.id) % 5 FROM r, emp e WHERE e.boss = 2) FROM r a JOIN r b USING (n);
WITH RECURSIVE staff AS MATERIALIZED (SELECT DISTINCT * FROM emp), r(id, depth) AS (SELECT id, 0 FROM staff UNION ALL SELECT boss, depth + 1 FROM r JOIN staff USING (id)) SELECT depth, count(*), sum(budget) FROM r LEFT JOIN dept ON head = r.id GROUP BY ALL;
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT 2 UNION ALL (SELECT n + 1 FROM r WHERE n < (SELECT max(boss) FROM emp) UNION ALL SELECT n + 9 FROM r WHERE n IN (SELECT id FROM emp))) FROM r;
WITH RECURSIVE r(n) AS (SELECT id::BIGINT FROM emp UNION SELECT count(*) + 20 FROM r a, r b) FROM r;
WITH RECURSIVE r(n, t) AS (SELECT id, NULL::VARCHAR FROM void UNION ALL SELECT n + 1, 'x' FROM r WHERE n < 3) SELECT count(*) FROM r;
WITH RECURSIVE r(n, e) AS (SELECT k::HUGEINT, e FROM nest UNION ALL SELECT n * 2, 'mid' FROM r WHERE n < 9), s(n) AS (SELECT n FROM r WHERE e = 'mid' UNION SELECT n // 2 FROM s) FROM s;
SELECT id, (WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < id) SELECT sum(n) FROM r) FROM emp;
-- whole: recursive query that a LIMIT may end
WITH RECURSIVE r(n) AS (SELECT min(id) FROM emp UNION ALL SELECT n + 1 FROM r WHERE n < 100) FROM r LIMIT 3;
-- whole: recursive query with a WITH in its step
WITH RECURSIVE r(n) AS (SELECT min(id) FROM emp UNION ALL (WITH c AS MATERIALIZED (FROM r WHERE n < 9) SELECT a.n + b.n FROM c a, c b)) FROM r;
WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT (SELECT min(id) FROM emp WHERE id > n) FROM r WHERE n IS NOT NULL) FROM r;
