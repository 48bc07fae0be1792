-- Tools that do not run in the tests. These statements use the relations and constructs that the tools' public
-- sources, or public logs of them, show.

-- Metabase
SHOW timezone;
SELECT nspname, typname FROM pg_type y JOIN pg_namespace s ON s.oid = typnamespace
WHERE y.oid IN (SELECT DISTINCT enumtypid FROM pg_enum);
SELECT "s"."nspname" AS "schema", "r"."relname" AS "name", "d"."description", NULLIF("u"."n_live_tup", 0) AS "rows"
FROM "pg_catalog"."pg_class" AS "r" INNER JOIN "pg_catalog"."pg_namespace" AS "s" ON "r"."relnamespace" = "s"."oid"
LEFT JOIN "pg_catalog"."pg_description" AS "d" ON ("d"."objoid" = "r"."oid") AND ("d"."classoid" = 'pg_class'::regclass)
LEFT JOIN "pg_stat_user_tables" AS "u" ON "u"."relname" = "r"."relname"
WHERE "s"."nspname" !~ '^pg_' AND "s"."nspname" <> 'information_schema' AND r.relkind in ('r', 'p', 'v', 'f', 'm');
SELECT c.table_schema, c.table_name, c.column_name, c.ordinal_position - 1 AS "position", is_nullable, column_default,
  is_identity, is_generated, k.column_name IS NOT NULL AS "pk?",
  CASE WHEN udt_schema IN ('public', 'pg_catalog') THEN FORMAT('%s', udt_name)
    ELSE FORMAT('"%s"."%s"', udt_schema, udt_name) END AS "type",
  COL_DESCRIPTION(CAST(CAST(FORMAT('%I.%I', CAST(c.table_schema AS TEXT), CAST(c.table_name AS TEXT)) AS REGCLASS)
    AS OID), c.ordinal_position)
FROM "information_schema"."columns" AS c LEFT JOIN (SELECT column_name FROM "information_schema"."table_constraints"
  JOIN "information_schema"."key_column_usage" USING (constraint_name) WHERE constraint_name !~ '^pg_') AS k
  ON k.column_name = c.column_name
WHERE c.table_schema !~ '^information_schema|pg_';
SELECT conname, attname FROM pg_constraint k JOIN pg_attribute a ON attrelid = conrelid
WHERE contype = 'f'::char AND attnum = ANY(k.conkey);
SELECT schemaname, name, pg_catalog.has_any_column_privilege(current_user, schemaname || '.' || name, 'select'),
  pg_catalog.has_table_privilege(current_user, schemaname || '.' || name, 'select') AS select
FROM (SELECT schemaname, tablename AS name FROM pg_catalog.pg_tables UNION SELECT schemaname, viewname FROM pg_views
  UNION SELECT schemaname, matviewname FROM pg_matviews) t
WHERE schemaname !~ '^pg_' AND pg_catalog.has_schema_privilege(current_user, schemaname, 'usage');
SELECT CAST(DATE_TRUNC('week', "main"."orders"."placed" + INTERVAL '1 day') AS date) AS "week", COUNT(*),
  CAST(SUM("main"."orders"."id") AS float) / 7 AS "share", PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER BY total)
FROM "main"."orders" WHERE LOWER(note) NOT LIKE '%\_%' GROUP BY 1;

-- Grafana
SELECT current_setting('server_version_num')::int/100 >= 1600 AS recent;
SELECT extversion FROM pg_extension WHERE extname = 'timescaledb';
SELECT schema_name FROM information_schema.schemata;
SELECT quote_ident(table_name) AS "table", CASE WHEN quote_ident(table_schema) IN (
  SELECT CASE WHEN trim(path[n]) = '"$user"' THEN user ELSE trim(path[n]) END
  FROM generate_series(array_lower(string_to_array(current_setting('search_path'), ','), 1),
      array_upper(string_to_array(current_setting('search_path'), ','), 1)) AS n,
    string_to_array(current_setting('search_path'), ',') path) THEN 0 ELSE 1 END AS hidden
FROM information_schema.tables WHERE table_schema IN ('main', 'sales');
SELECT quote_ident(column_name), data_type FROM information_schema.columns
WHERE array_length(parse_ident('sales.regions'), 1) = 2 AND table_name = (parse_ident('sales."regions"'))[2];
SELECT floor(extract(epoch from placed)/86400)*86400 AS "time", max(total) FROM orders
WHERE placed BETWEEN '2024-01-02T00:00:00Z' AND '2024-01-05T00:00:00.5Z' GROUP BY 1;

-- Superset
SELECT datname FROM pg_database WHERE datistemplate = false;
SELECT pg_backend_pid() > 0;
SELECT DATE_TRUNC('day', placed) AS placed, sum(total) AS "SUM(total)" FROM orders
WHERE placed >= TO_TIMESTAMP('2024-01-03 00:00:00.000000', 'YYYY-MM-DD HH24:MI:SS.US')
  AND placed < TO_DATE('2024-01-09', 'YYYY-MM-DD') GROUP BY DATE_TRUNC('day', placed);

-- Tableau
BEGIN;declare "SQL_CUR1" cursor with hold for SELECT CAST(TRUNC(EXTRACT(YEAR FROM placed)) AS INTEGER) AS "yr",
  SUM(1) AS "n" FROM orders GROUP BY 1;COMMIT;fetch 2048 in "SQL_CUR1";
show lc_monetary;

-- Power BI
SELECT nspname, y.oid, y.typname, y.typnotnull, relkind,
  CASE WHEN proname = 'array_recv' THEN 'a' ELSE y.typtype END AS kind,
  CASE WHEN proname = 'array_recv' THEN y.typelem WHEN y.typtype = 'r' THEN rngsubtype
    WHEN y.typtype = 'm' THEN (SELECT rngtypid FROM pg_range WHERE rngmultitypid = y.oid) ELSE y.typbasetype END AS of
FROM pg_type y JOIN pg_namespace s ON s.oid = typnamespace LEFT JOIN pg_class r ON r.oid = typrelid
LEFT JOIN pg_proc f ON f.oid = typreceive LEFT JOIN pg_range ON rngtypid = y.oid;
SELECT y.oid, attname, atttypid FROM pg_type y JOIN pg_class r ON r.oid = typrelid
JOIN pg_attribute ON attrelid = typrelid WHERE relkind = 'c' AND attnum > 0 AND NOT attisdropped;
SELECT pg_type.oid, enumlabel FROM pg_type JOIN pg_enum ON enumtypid = pg_type.oid ORDER BY oid, enumsortorder;
select character_set_name from INFORMATION_SCHEMA.character_sets;
select TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE from INFORMATION_SCHEMA.tables;
select * from INFORMATION_SCHEMA.columns where TABLE_SCHEMA in ('main', 'sales');
select k.COLUMN_NAME as FK_COLUMN, k.ORDINAL_POSITION from INFORMATION_SCHEMA.REFERENTIAL_CONSTRAINTS r
inner join INFORMATION_SCHEMA.KEY_COLUMN_USAGE k on r.UNIQUE_CONSTRAINT_NAME = k.CONSTRAINT_NAME;

-- DBeaver
SELECT current_schema(), session_user;
SELECT n.oid, n.*, d.description FROM pg_catalog.pg_namespace n LEFT OUTER JOIN pg_catalog.pg_description d
  ON d.objoid = n.oid AND d.classoid = 'pg_namespace'::regclass WHERE nspname = 'sales';
SELECT c.oid, c.*, c.relnatts, pg_catalog.pg_get_expr(c.relpartbound, c.oid), pg_catalog.pg_get_partkeydef(c.oid),
  pg_catalog.pg_total_relation_size(c.oid) FROM pg_catalog.pg_class c WHERE relnamespace = 2200;
SELECT a.* FROM pg_catalog.pg_attribute a WHERE attrelid = 'sales.regions'::regclass;

-- DataGrip
SELECT nspname, pg_catalog.age(n.xmin) >= 0 AS aged, pg_is_in_recovery(), txid_current() > 0 AS counted,
  pg_postmaster_start_time() < now() AS started FROM pg_catalog.pg_namespace n;

-- pgAdmin
SELECT set_config('bytea_output', 'hex', false) FROM pg_show_all_settings() WHERE name = 'bytea_output';
SELECT datname, pg_encoding_to_char(encoding), has_database_privilege(oid, 'CREATE') FROM pg_database
WHERE datname = current_database();
