-- Each line is a query without its SELECT, whose column names and texts must be PostgreSQL's.
to_char(placed, 'YYYY-MM-DD"T"HH24:MI:SS.MS US HH12 AM pm YY Q DDD D ID IW IYYY WW W CC') FROM orders ORDER BY id
to_char(born, 'Month MONTH mon Day DY FMDay, FMMonth FMDDth FMMM 100% @'), to_char(NULL::date, 'YYYY') FROM customers ORDER BY id
to_char(ts, 'HH24 OF TZH:TZM'), to_char(INTERVAL '27 hours 3 minutes', 'HH24:MI'), to_char(ts, 'YYYY-MM-01') FROM customers
to_char(placed, 'YYYY-MM-DD'), count(*) FROM orders GROUP BY to_char(placed, 'YYYY-MM-DD') ORDER BY 1
to_char(x, '9,999.99'), to_char(x, 'FM9,990.00'), to_char(x, '0000'), to_char(x, 'FM9999.99'), to_char(x, 'S9999'), to_char(x, 'FM$9G999D00'), to_char(x, '990.0%') FROM (VALUES (0), (0.5), (-12.345), (1234.5), (100), (99999), (-0.001), (NULL)) t(x)
to_date('05 Dec 2000', 'DD Mon YYYY'), to_date('20240229', 'YYYYMMDD'), to_date('2024-03', 'yyyy-mm'), to_date(NULL, 'YYYY')
to_timestamp('2024-01-02 03:04:05.12', 'YYYY-MM-DD HH24:MI:SS.US'), to_timestamp('2024-1-2 3:04 PM +02', 'YYYY-MM-DD HH:MI AM TZH'), to_timestamp(0)
to_timestamp('2024-01-02 03:04:05.3', 'YYYY-MM-DD HH24:MI:SS.MS')
date_bin('150 minutes', placed, TIMESTAMP '2024-01-10 00:07:00'), date_bin(INTERVAL '2 days', placed::timestamptz, '2001-01-01') FROM orders ORDER BY id
initcap('hELLO o''neil-x 1st a_b'), initcap(''), initcap(NULL), initcap(initcap(name)) FROM customers GROUP BY initcap(name) ORDER BY 4
replace((json_agg(id ORDER BY id DESC) FILTER (WHERE id < 4))::text, ' ', ''), json_agg(id) FILTER (WHERE false) FROM orders
json_build_object('a', 1) ->> 'a', jsonb_build_array(1, 2) ->> 1, '{"a": 2}'::jsonb ->> 'a'
array_lower(ARRAY[1], 1)AS low, "substring"('foobar', 'o.b'::text), substring('foobar' from 'o.b'), substring('foobar' from 'o(.)b'), substring('a' from 'x'), substring('foobar' from 2 for 3)
format('%I.%I = %L, %s%% %1$s', 'a', 'B c', 'it''s', 5), quote_ident('select'), btrim('xax', 'x')
id FROM (SELECT 1 AS id) t FOR UPDATE
1 = ANY('{1,2}'), 3 <> ALL('{1,2}'), 1 = ANY('{}'), 'a_b' LIKE 'a\_b', 'axb' LIKE '%' || 'a\_b', 'ab' OPERATOR(pg_catalog.~) 'b'
1, 'a', NULL, true, 1 AS Upper, 2 "Quoted", 3 bare, 1::int, CAST(1 AS bigint), (SELECT max(id) FROM orders), CASE WHEN true THEN 1 END
id::text, (id), -id, o.id, lower(note), sum(id) OVER (ORDER BY id)::float, DATE '2024-01-01', o.* FROM orders o ORDER BY o.id
'1.23456'::numeric, 1.23456::numeric, 1::float / 3, pg_catalog.upper('a'::pg_catalog.text), array_upper(ARRAY[4, 5], 1)
current_user, current_database(), current_schema(), current_setting('DateStyle'), current_setting('no.such', true)
public.a, 'public.x' FROM (SELECT 1 AS a) public
round((2 / 3.0)::numeric, 6), round(CAST(1e17::float8 AS numeric))
round(x::decimal, 2), round(CAST(x AS numeric), 8) FROM (VALUES (0.1249::float8), (1234567.005), (123456789012.34)) t(x)
'{"\\x01ff"}'::bytea[], bytea '\x01ff', format('%s{}', 'a'), E'\u00e9\303\251\U0001F600é\n', substring(E'a\nb' from 'a.b')
to_date('69', 'YY'), to_timestamp('12:30', 'HH:MI'), to_date('2024-01-02 00:30 +02', 'YYYY-MM-DD HH24:MI TZH')
to_date('2024-01-02 10:00', 'YYYY-MM-DD'), to_timestamp('2024/01/02T03:04:05', 'YYYY-MM-DD"T"HH24:MI:SS.US')
to_timestamp('Monday, March 4 2024 01 -03:30', 'Day, Month DD YYYY HH24 TZH:TZM'), to_date('2024 060', 'YYYY DDD')
to_char(INTERVAL '-90 minutes', 'HH24:MI'), to_char('0044-03-15 BC'::date, 'YYYY'), DATE '2024-01-01'::timestamp AS t
'a_b' LIKE p, 'a_b' LIKE 'a\_' || CASE WHEN true THEN 'b' END FROM (VALUES ('a\_b')) t(p)
set_config('a.b', '2', true), current_setting('a.b'), date_bin('1 day', DATE '2024-01-02', '2001-01-01 06:00')::timestamp
replace((json_object_agg(id, note ORDER BY id) FILTER (WHERE id < 3))::text, ' ', '') FROM orders
count, t.* FROM (SELECT count(*), max(id), to_char(min(placed), 'YYYY') FROM orders) t
'a_b'~~'a\_b' AS a, 'axb' !~~ 'a\_b' AS b, 'A_b' ~~* 'a\_b' AS c, 'A_b' !~~* 'a\_b' AS d, 'ab' ~ 'b' AS e, 'ab' !~ 'b' AS f, ~ 5 AS g
'a_b' OPERATOR(pg_catalog.~~) p AS a, 'axb' OPERATOR(pg_catalog.!~~) p AS b, 'ab' OPERATOR(pg_catalog.~~) 'a%' AS c FROM (VALUES ('a\_b')) t(p)
'a_b' LIKE 'a\_b' = true AS a, 'a_b' LIKE 'a\_b' <> false AS b, ARRAY['a_b' LIKE 'a\_b'] AS c
'2024-01-02 03:04:05+02'::timestamp AS a, '2024-01-02 00:30:00+02'::date AS b
numeric '1.23456' AS a, float '16777217' = 16777216 AS b, to_timestamp('2024-01-02 01:02 PM', 'YYYY-MM-DD HH24:MI AM')
'a_' LIKE max(x) OVER () AS a, 'a_b' LIKE max(x) FILTER (WHERE true) OVER () || '%' AS b, 'a_' LIKE 'a\_' COLLATE "C" AS c FROM (VALUES ('a\_')) t(x)
rank FROM (SELECT rank() OVER ()) s
'a_b' LIKE text AS a, 'a_b' LIKE lower(upper) AS b, 'a_b' LIKE 'a\_b' "ok" FROM (VALUES ('a\_b', 'A\_B')) t(text, upper)
count(*) FROM (VALUES (2)) t(length), LATERAL (SELECT length(w) FROM (VALUES ('a'), ('ab')) u(w) WHERE length(w) = length) s
coalesce(json_object_agg(column_name, data_type), '{}')::text AS a, '{}'::json AS b, CAST('{1}' AS text) AS c FROM information_schema.columns WHERE table_name = 'nosuch'
