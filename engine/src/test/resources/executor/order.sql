-- Pages of a file with many row groups.
SELECT line FROM 'lines.parquet' LIMIT 5 OFFSET 199998;
SELECT line FROM 'lines.parquet' LIMIT 30000 OFFSET 70000;
SELECT line FROM 'lines.parquet' WHERE line % 7 = 3 LIMIT 1000 OFFSET 20000;
SELECT line FROM 'lines.parquet' OFFSET 299990;
SELECT line FROM 'lines.parquet' LIMIT 1%;
SELECT * FROM (FROM 'lines.parquet' LIMIT 100000) WHERE line % 1000 = 0;
-- Branches one after the other.
SELECT 1 AS x UNION ALL SELECT 2 UNION ALL SELECT 3;
SELECT 1 AS x UNION ALL SELECT 2 UNION ALL SELECT 3 UNION ALL SELECT 4 LIMIT 2 OFFSET 1;
VALUES (3), (1), (2);
FROM 'small-2.parquet' UNION ALL FROM 'small-1.parquet' UNION ALL FROM 'small-3.parquet';
SELECT line, 'a' AS branch FROM 'lines.parquet' WHERE line % 10000 = 1 UNION ALL SELECT line, 'b' FROM 'lines.parquet' WHERE line % 10000 = 0;
SELECT unnest(x) AS u FROM (SELECT [3, 1] AS x UNION ALL SELECT [2] UNION ALL SELECT [9, 8, 7]);
-- Files in the order of their names, rows in that of their lines.
FROM 'small-*.parquet' LIMIT 150 OFFSET 70;
FROM 'small-*.csv' LIMIT 150 OFFSET 70;
SELECT line, line * 2 AS twice FROM 'lines.parquet' WHERE line % 3001 = 0;
-- Aggregates that see the order; over many row groups DuckDB has none for them.
SELECT list(line) AS l FROM 'small-1.parquet';
SELECT string_agg(line, ' ') AS s FROM 'small-1.csv' WHERE line % 3 = 0;
SELECT line % 3 AS k, list(line) AS l FROM 'small-2.parquet' GROUP BY k ORDER BY k;
SELECT first(line) AS f, last(line) AS l FROM 'small-3.parquet';
-- Windows.
SELECT line FROM (SELECT line, row_number() OVER () AS n FROM 'lines.parquet') WHERE n <> line + 1;
SELECT count(*) AS n FROM (SELECT line, lag(line) OVER () AS before FROM 'lines.parquet') WHERE before <> line - 1;
-- The limit is not reached: one that is makes DuckDB itself skip other rows now and then.
WITH c AS MATERIALIZED (SELECT line FROM 'lines.parquet' WHERE line % 1009 = 0) SELECT a.line FROM c AS a LIMIT 500 OFFSET 100;
