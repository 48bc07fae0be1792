-- Kinds of queries that TPC-H lacks, over its tables: mangonel bench tpch --file workbench/everyday.sql
-- 1 to 6: pages and previews
FROM lineitem LIMIT 1000 OFFSET 5000000;
FROM lineitem WHERE l_quantity > 5 LIMIT 1000 OFFSET 1000000;
FROM lineitem ORDER BY l_orderkey DESC, l_linenumber LIMIT 100;
FROM orders ORDER BY o_totalprice, o_orderkey LIMIT 50 OFFSET 100000;
SELECT count(l_comment) FROM (SELECT DISTINCT l_comment FROM lineitem LIMIT 100);
SELECT row_number() OVER (), * FROM lineitem LIMIT 10;

-- 7 to 13: joins
FROM (VALUES (1), (777), (5000)) v(k) LEFT JOIN lineitem ON l_partkey = k;
SELECT count(*), max(l_comment) FROM part LEFT JOIN lineitem ON l_partkey = p_partkey WHERE p_size = 3;
FROM part JOIN (SELECT l_partkey, median(l_quantity) FROM lineitem GROUP BY ALL) ON l_partkey = p_partkey
WHERE p_name LIKE 'green red%';
FROM customer JOIN (SELECT *, rank() OVER (PARTITION BY o_custkey ORDER BY o_orderdate) FROM orders)
  ON o_custkey = c_custkey
WHERE c_acctbal > 9999;
FROM orders LEFT JOIN customer ON o_custkey = c_custkey ORDER BY o_totalprice DESC, o_orderkey LIMIT 10;
SELECT count(*), max(a.l_tax + b.l_tax)
FROM lineitem a JOIN lineitem b ON a.l_partkey = b.l_partkey AND a.l_shipdate = b.l_receiptdate;
SELECT count(*) FROM supplier WHERE s_name NOT IN (SELECT l_comment FROM lineitem);

-- 14 to 19: groups
SELECT o_comment, count(*) AS n FROM orders GROUP BY ALL ORDER BY n DESC, o_comment LIMIT 10;
SELECT substr(o_comment, 1, 40) AS k, count(*) AS n FROM orders GROUP BY ALL ORDER BY n DESC, k LIMIT 10;
SELECT l_returnflag, median(l_extendedprice), avg(l_tax) FROM lineitem GROUP BY ALL;
SELECT median(l_quantity), max(l_comment) FROM lineitem;
SELECT count(*) FROM (FROM partsupp EXCEPT FROM partsupp WHERE ps_availqty > 5);
PIVOT lineitem ON l_returnflag USING sum(l_quantity) GROUP BY l_shipmode;

-- 20 to 23: quantiles, ranks and a large subquery
SELECT l_shipmode, quantile_cont(l_receiptdate - l_shipdate, 0.99), max(l_tax) FROM lineitem GROUP BY ALL;
SELECT l_shipmode, l_returnflag, median(l_quantity) FROM lineitem GROUP BY ROLLUP (1, 2);
SELECT rank() OVER (ORDER BY l_extendedprice DESC) AS r, l_extendedprice FROM lineitem ORDER BY r LIMIT 10;
SELECT count(*) FROM orders WHERE o_orderkey NOT IN (SELECT l_orderkey FROM lineitem WHERE l_quantity > 5);

-- 24 to 29: inner sorts, windows of several partitions, distinct values and buckets
SELECT l_shipmode, sum(l_quantity) FROM (FROM lineitem ORDER BY l_shipdate) GROUP BY ALL;
SELECT o_orderpriority, count(*)
FROM (SELECT DISTINCT ON (o_custkey, year(o_orderdate)) * FROM orders ORDER BY o_orderkey DESC) GROUP BY ALL;
SELECT max(of_customer + of_day) FROM (
  SELECT rank() OVER (PARTITION BY o_custkey ORDER BY o_totalprice) AS of_customer,
    rank() OVER (PARTITION BY o_orderdate ORDER BY o_totalprice) AS of_day
  FROM orders);
SELECT count(DISTINCT l_extendedprice), approx_count_distinct(l_comment) FROM lineitem;
SELECT o_orderstatus, count(DISTINCT o_custkey), count(DISTINCT o_totalprice), count(DISTINCT o_comment)
FROM orders GROUP BY ALL;
SELECT low, count(o_orderkey)
FROM range(0, 700000, 50000) buckets(low) LEFT JOIN orders ON o_totalprice >= low AND o_totalprice < low + 50000
GROUP BY low;

-- 30 to 33: many groups over a join, and full joins
SELECT p_name, sum(l_extendedprice * l_tax) AS tax, median(l_quantity)
FROM lineitem JOIN part ON l_partkey = p_partkey GROUP BY ALL ORDER BY tax DESC, p_name LIMIT 10;
SELECT ps_comment, count(*) AS n, sum(l_quantity * ps_supplycost) AS cost
FROM lineitem JOIN partsupp ON l_partkey = ps_partkey AND l_suppkey = ps_suppkey
GROUP BY ALL ORDER BY cost DESC, ps_comment LIMIT 10;
SELECT count(*), max(ps_availqty - l_quantity)
FROM lineitem FULL JOIN partsupp ON l_partkey = ps_partkey AND l_suppkey = ps_suppkey;
SELECT count(*), max(o_comment || c_comment) > ''
FROM (FROM orders FULL JOIN customer ON o_custkey = c_custkey LIMIT 1000);

-- 34 to 41: one branch of a union, an open end, a recursive calendar, lateral rows, a wide pivot, nested lambdas
SELECT kind, sum(amount) FROM (SELECT 'line' AS source, l_shipmode AS kind, l_extendedprice AS amount FROM lineitem
  UNION ALL SELECT 'order', o_orderpriority, o_totalprice FROM orders) WHERE source = 'line' GROUP BY kind;
SELECT l_shipmode, max(coalesce(l_receiptdate, TIMESTAMP '9999-12-31')), sum(l_extendedprice) FROM lineitem GROUP BY ALL;
WITH RECURSIVE days(day) AS (SELECT DATE '1995-01-01' UNION ALL SELECT day + 1 FROM days WHERE day < DATE '1995-12-31')
SELECT day, sum(l_extendedprice) FROM days LEFT JOIN lineitem ON l_shipdate = day GROUP BY day;
SELECT day, count(*) FROM lineitem, generate_series(l_shipdate, l_receiptdate, INTERVAL 7 DAY) t(day) GROUP BY day;
SELECT kind, sum(amount) FROM lineitem, LATERAL (VALUES ('price', l_extendedprice), ('tax', l_tax)) t(kind, amount) GROUP BY kind;
SELECT e.key, max(e.value::VARCHAR) FROM (SELECT to_json(p) AS doc FROM part p), json_each(doc) e GROUP BY ALL;
PIVOT lineitem ON day(l_shipdate) IN (1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21)
USING sum(l_quantity) GROUP BY l_shipmode;
SELECT sum(len(list_filter(split(o_comment, ' '), lambda w: len(list_filter(['fur', 'sly'], lambda s: w ^@ s)) > 0))) FROM orders;

-- 42 to 46: windows over all rows, or over few partitions
SELECT tile, sum(l_quantity), max(l_extendedprice)
FROM (SELECT *, ntile(10) OVER (ORDER BY l_extendedprice, l_quantity) AS tile FROM lineitem) GROUP BY tile;
SELECT count(*) FROM (FROM lineitem
  QUALIFY sum(l_extendedprice) OVER (ORDER BY l_extendedprice DESC) < 0.8 * sum(l_extendedprice) OVER ());
SELECT l_orderkey, l_extendedprice - avg(l_extendedprice) OVER (ORDER BY l_shipdate, l_orderkey, l_linenumber ROWS 99 PRECEDING) AS peak
FROM lineitem ORDER BY peak DESC, l_orderkey LIMIT 10;
SELECT count(*) FROM (FROM lineitem QUALIFY l_comment = lag(l_comment) OVER (ORDER BY l_comment));
SELECT l_shipmode, avg(place) FROM (SELECT *, percent_rank() OVER (PARTITION BY l_linestatus ORDER BY l_extendedprice) AS place
  FROM lineitem) GROUP BY l_shipmode;

-- 47 to 54: summaries, pivots, computed columns and computed keys
SELECT * EXCLUDE (std, q25, q50, q75) FROM (SUMMARIZE orders);
PIVOT lineitem JOIN orders ON l_orderkey = o_orderkey
ON date_trunc('month', o_orderdate) USING sum(l_extendedprice) GROUP BY l_shipmode;
SELECT sum(n * range) FROM (SELECT levenshtein(s_name, s_address) AS n FROM supplier), range(300);
SELECT sum(n * x) FROM (SELECT levenshtein(p_brand, p_type) AS n, p_size FROM part), unnest(range(p_size)) u(x);
SELECT levenshtein(o_comment, o_clerk) FROM (FROM orders ORDER BY o_totalprice, o_orderkey LIMIT 100);
SELECT sum(n) FROM (SELECT row_number() OVER (PARTITION BY sha256(o_comment) ORDER BY o_orderkey) AS n FROM orders);
WITH notes AS (SELECT o_orderstatus AS status, o_comment AS note FROM orders)
SELECT word, count(*) FROM notes, unnest(string_split(note, ' ')) u(word) WHERE status = 'F' GROUP BY word;
SELECT l_shipmode, avg(l_shipdate), avg(l_receiptdate::TIMESTAMP - l_shipdate) FROM lineitem GROUP BY ALL;

-- 55 to 62: totals and first rows of partitions
SELECT sum(x) FROM (SELECT l_extendedprice / sum(l_extendedprice) OVER (PARTITION BY l_shipmode) x FROM lineitem);
SELECT count(*) FROM (FROM lineitem
  QUALIFY l_extendedprice = max(l_extendedprice) OVER (PARTITION BY l_partkey));
SELECT count(*) FROM (FROM lineitem QUALIFY count(*) OVER (PARTITION BY l_orderkey) > 6);
FROM orders QUALIFY o_totalprice = max(o_totalprice) OVER (PARTITION BY o_orderpriority);
FROM lineitem
  QUALIFY row_number() OVER (PARTITION BY l_shipmode ORDER BY l_orderkey * 8 + l_linenumber DESC) <= 3;
SELECT sum(o_totalprice), max(o_comment), max(o_clerk) FROM (FROM orders
  QUALIFY row_number() OVER (PARTITION BY o_custkey ORDER BY o_orderkey DESC) = 1);
SELECT sum(l_quantity) FROM (FROM lineitem
  QUALIFY row_number() OVER (PARTITION BY l_orderkey ORDER BY l_linenumber) = 1);
FROM orders QUALIFY row_number() OVER (PARTITION BY o_clerk ORDER BY o_orderkey) <= 3;

-- 63 to 70: the same behind joins and groups, with ties, and by DISTINCT ON
SELECT c_nationkey, o_orderkey FROM orders JOIN customer ON o_custkey = c_custkey
  QUALIFY row_number() OVER (PARTITION BY c_nationkey ORDER BY o_totalprice DESC, o_orderkey) <= 3;
FROM orders JOIN customer ON o_custkey = c_custkey
  QUALIFY row_number() OVER (PARTITION BY c_nationkey ORDER BY o_orderkey DESC) = 1;
FROM orders JOIN customer ON o_custkey = c_custkey
  QUALIFY o_totalprice = max(o_totalprice) OVER (PARTITION BY c_mktsegment);
SELECT o_clerk, sum(o_totalprice) AS sold FROM orders GROUP BY o_clerk, o_orderdate
  QUALIFY row_number() OVER (PARTITION BY o_clerk ORDER BY sold DESC) = 1;
FROM orders QUALIFY rank() OVER (PARTITION BY o_clerk ORDER BY o_totalprice DESC) <= 3;
FROM orders QUALIFY rank() OVER (ORDER BY o_totalprice DESC) <= 10;
FROM orders QUALIFY row_number() OVER (PARTITION BY o_clerk ORDER BY o_orderkey DESC NULLS FIRST) = 1;
SELECT DISTINCT ON (o_clerk) * FROM orders ORDER BY o_clerk, o_orderdate DESC, o_orderkey;

-- 71 to 75: the readers of a large WITH query
WITH sales AS (SELECT *, l_extendedprice * (1 - l_discount) AS net FROM lineitem WHERE l_returnflag <> 'R')
SELECT l_shipmode, sum(net) FROM sales GROUP BY 1 UNION ALL SELECT l_shipinstruct, sum(net) FROM sales GROUP BY 1;
WITH sales AS (FROM lineitem JOIN supplier ON l_suppkey = s_suppkey)
SELECT s_name, sum(l_extendedprice) / (SELECT sum(l_extendedprice) FROM sales) FROM sales GROUP BY 1;
WITH sales AS (FROM lineitem WHERE l_shipdate >= '1994-01-01')
SELECT l_shipmode, count(*), max(l_comment) FROM sales
WHERE l_extendedprice > (SELECT 2 * avg(l_extendedprice) FROM sales) GROUP BY 1;
WITH sales AS (FROM lineitem JOIN supplier ON l_suppkey = s_suppkey)
SELECT s_name, sum(l_tax) FROM sales WHERE l_extendedprice > (SELECT avg(l_extendedprice) FROM sales) GROUP BY 1;
SELECT mode(l_shipmode), max(l_comment) FROM lineitem;

-- 76 to 81: states under a cube, top values, wide rows beside a histogram, and small sides that are kept
SELECT l_shipmode, l_returnflag, year(l_shipdate), round(stddev(l_quantity), 5) FROM lineitem GROUP BY CUBE (1, 2, 3);
SELECT max(l_extendedprice, 5), min(l_comment, 5) FROM lineitem;
SELECT l_shipmode, histogram(l_quantity::INT, [10, 20, 30, 40])::VARCHAR, max(l_comment) FROM lineitem GROUP BY 1;
SELECT s_nationkey, count(*), max(l_comment) FROM lineitem FULL JOIN supplier ON l_suppkey = s_suppkey GROUP BY 1;
SELECT s_nationkey, count(*), max(l_comment) FROM supplier LEFT JOIN lineitem ON l_suppkey = s_suppkey GROUP BY 1;
SELECT n_comment FROM nation EXCEPT SELECT l_comment FROM lineitem;

-- 82 to 86: a preview of an outer join, sorted sides of EXCEPT, many distinct values, and a wide answer
SELECT count(*) FROM (FROM supplier LEFT JOIN lineitem ON l_suppkey = s_suppkey LIMIT 100);
SELECT count(*) FROM (SELECT o_orderkey FROM orders EXCEPT SELECT l_orderkey FROM lineitem WHERE l_quantity > 5);
SELECT count(DISTINCT l_partkey), count(DISTINCT l_orderkey) FROM lineitem;
SELECT count(DISTINCT l_partkey), count(DISTINCT l_extendedprice) FROM lineitem;
FROM orders JOIN customer ON o_custkey = c_custkey WHERE o_orderdate >= '1997-04-01';

-- 87 to 92: cheap scans below functions, frames and sorts that take long
SELECT count(*) FROM lineitem WHERE acos(sin(radians(l_extendedprice / 2000)) * cos(radians(l_quantity))) < 1.2;
SELECT max(age(l_shipdate::TIMESTAMP, l_receiptdate::TIMESTAMP)) FROM lineitem;
SELECT max(len(list_filter(range(o_orderkey % 30), lambda x: x % 2 = 0))) FROM orders;
SELECT count(*) FROM (SELECT l_orderkey FROM lineitem EXCEPT ALL SELECT o_orderkey FROM orders);
SELECT max(price) FROM (
  SELECT median(o_totalprice) OVER (PARTITION BY o_clerk ORDER BY o_orderdate, o_orderkey ROWS 20 PRECEDING) AS price FROM orders);
SELECT max(path) FROM (SELECT string_agg(o_orderstatus, '' ORDER BY o_orderkey) AS path FROM orders GROUP BY o_custkey);

-- 93 to 96: the first groups in the order of their keys
SELECT DISTINCT l_comment FROM lineitem ORDER BY 1 LIMIT 100;
SELECT l_partkey, l_suppkey, count(*), avg(l_quantity) FROM lineitem GROUP BY ALL ORDER BY 1, 2 LIMIT 100;
SELECT l_partkey, sum(l_extendedprice) FROM lineitem GROUP BY 1 ORDER BY 1 DESC LIMIT 10000;
SELECT c_name, o_orderdate, sum(o_totalprice) FROM orders JOIN customer ON o_custkey = c_custkey
GROUP BY ALL ORDER BY 1, 2 LIMIT 50 OFFSET 500;
