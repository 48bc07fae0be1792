-- Like catalog.sql, for what depends on variables, on the time, and on files that change. Only plain DuckDB runs a COPY.
COPY (SELECT 1 AS a, 2 AS b) TO '{dir}/s.csv' (DELIMITER ';');
COPY (SELECT '1.50' AS p) TO '{dir}/p.csv';
COPY (SELECT 7 AS century) TO '{dir}/21.csv';

SET VARIABLE sep = ';';
FROM read_csv('{dir}/s.csv', delim = getvariable('sep'));
SET VARIABLE sep = ',';
FROM read_csv('{dir}/s.csv', delim = getvariable('SEP'));
SET VARIABLE SEP = ';';
SELECT getvariable('sep');
FROM read_csv('{dir}/s.csv', delim = getvariable('s' || 'ep'));
RESET VARIABLE Sep;
SELECT getvariable('sep');
SET VARIABLE h = false;
FROM read_csv('{dir}/s.csv', header = getvariable('h'));
CREATE VIEW prices AS FROM read_csv('{dir}/p.csv', all_varchar = coalesce(getvariable('raw'), false));
SELECT p, typeof(p) FROM prices;
SET VARIABLE raw = true;
SELECT p, typeof(p) FROM prices;
SET VARIABLE kinds = {'p': 'DECIMAL(4, 3)'};
SELECT p::VARCHAR FROM read_csv('{dir}/p.csv', types = getvariable('kinds'));

CREATE MACRO without(n) AS TABLE FROM read_csv('{dir}/s.csv', nullstr = n);
FROM without('2');
CREATE MACRO parted(d, raw := true) AS TABLE FROM read_csv('{dir}/s.csv', delim = d, all_varchar = raw);
FROM parted(';');
FROM parted(',', raw := false);
CREATE MACRO semicolon() AS ';';
FROM read_csv('{dir}/s.csv', delim = semicolon());

SET VARIABLE f = '{dir}/s.csv';
CREATE VIEW chosen AS FROM read_csv(getvariable('f'));
FROM chosen;
SET VARIABLE f = '{dir}/p.csv';
SELECT p FROM chosen;
CREATE VIEW recent AS FROM read_csv('{dir}/' || century(today()) || '.csv');
FROM recent;
SET VARIABLE c = 'a';
CREATE VIEW one AS SELECT COLUMNS(getvariable('c')) FROM '{dir}/s.csv';
FROM one;
SET VARIABLE c = 'a|b';
FROM one;

SET VARIABLE d = NULL::DATE;
SELECT typeof(getvariable('d')), getvariable('d');
SET VARIABLE d = NULL;
SELECT coalesce(getvariable('d'), 'none');
SET VARIABLE d = ['a, b', 'NULL', NULL, 'it''s', ' x'];
SELECT unnest(getvariable('d'));

COPY (SELECT 1 AS a) TO '{dir}/x.parquet';
FROM range(1) LEFT JOIN (FROM read_parquet('{dir}/x' || '.parquet') LIMIT 0) ON true;
FROM range(1) LEFT JOIN (FROM query_table('{dir}/x' || '.parquet') LIMIT 0) ON true;
COPY (SELECT 'x' AS b, 2 AS c) TO '{dir}/x.parquet';
FROM range(1) LEFT JOIN (FROM read_parquet('{dir}/x' || '.parquet') LIMIT 0) ON true;
FROM range(1) LEFT JOIN (FROM query_table('{dir}/x' || '.parquet') LIMIT 0) ON true;

CREATE VIEW days AS SELECT DATE '2024-01-01' + i::INTEGER AS day, i % 2 AS odd FROM range(9) r(i);
SET VARIABLE latest = (SELECT max(day) FROM days);
SELECT typeof(getvariable('latest')), count(*) FROM days WHERE day = getvariable('latest');
SET VARIABLE latest = (SELECT max(day) FROM days WHERE day < getvariable('latest')) /* again */;
SELECT getvariable('latest')::VARCHAR;
SET VARIABLE latest = (SELECT day FROM days);
SET VARIABLE latest = (SELECT nothing FROM days);
SELECT getvariable('latest')::VARCHAR;
SET VARIABLE latest = (SELECT day FROM days WHERE false);
SELECT typeof(getvariable('latest')), getvariable('latest');
SET VARIABLE "a ""b" = semicolon() || '''';
SELECT getvariable('a "b');
CREATE TYPE mood AS ENUM ('sad', 'glad');
SET VARIABLE m = 'glad'::mood;
SELECT getvariable('m') > 'sad'::mood;
SET VARIABLE n = (SELECT count(*) FROM information_schema.columns WHERE table_name = 'days');
SELECT getvariable('n');
SET VARIABLE n = (SELECT "1" FROM (PIVOT (SELECT odd FROM days) ON odd));
SELECT getvariable('n');
SET VARIABLE files = (SELECT list(file ORDER BY file) FROM glob('{dir}/p*.csv'));
FROM read_csv(getvariable('files'));
