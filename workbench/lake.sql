-- Queries that need a small part of a table, which no constant tells:
-- mangonel bench lake --file workbench/lake.sql
-- 1: the latest rows
SELECT l_orderkey, l_linenumber, l_shipdate, l_comment
FROM lineitem ORDER BY l_orderkey DESC, l_linenumber LIMIT 100;
-- 2: the rows behind a maximum
SELECT l_shipmode, sum(l_extendedprice), max(l_comment) FROM lineitem
WHERE l_orderkey > (SELECT max(l_orderkey) - 100000 FROM lineitem) GROUP BY ALL ORDER BY ALL;
-- 3: the rows of a few orders
SELECT l_orderkey, l_linenumber, l_extendedprice, l_comment FROM lineitem
WHERE l_orderkey IN (SELECT o_orderkey FROM orders ORDER BY o_totalprice DESC, o_orderkey LIMIT 3)
ORDER BY ALL;
-- 4: a join with ranges
SELECT n_name, sum(l_extendedprice), max(l_comment)
FROM lineitem JOIN nation ON l_orderkey BETWEEN n_nationkey * 200000 AND n_nationkey * 200000 + 50000
WHERE n_name IN ('FRANCE', 'JAPAN') GROUP BY ALL ORDER BY ALL;
-- 5: a few rows of one part, which no bounds tell
SELECT l_orderkey, l_linenumber, l_extendedprice, l_shipdate, l_comment FROM lineitem
WHERE l_partkey = 123456 AND l_quantity < 10 ORDER BY ALL;
-- 6: the dearest rows
SELECT l_orderkey, l_linenumber, l_partkey, l_shipdate, l_comment FROM lineitem
ORDER BY l_extendedprice DESC, l_orderkey, l_linenumber LIMIT 3;
-- 7: the latest groups
SELECT l_orderkey, sum(l_extendedprice), max(l_comment) FROM lineitem GROUP BY 1 ORDER BY 1 DESC LIMIT 100;
