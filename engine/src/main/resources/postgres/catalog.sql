-- PostgreSQL's catalogue over Mangonel's definitions. PgDatabase makes each entry when a question needs it.
--
-- "ROWS name query" adds rows to a relation of facts.tsv. A column that the query lacks is NULL, or zero where
-- PostgreSQL allows no NULL. The own_ tables come from PgContents and hold texts. Names that end with an underscore
-- cannot capture a column in a macro's argument. The schema info stands for information_schema.

ROWS pg_namespace SELECT oid, name AS nspname, owner AS nspowner FROM own_schemas;

ROWS pg_class SELECT oid, name AS relname, namespace AS relnamespace, oid::UINTEGER + 1 AS reltype, owner AS relowner,
  -1 AS reltuples, persistence AS relpersistence, kind AS relkind, width AS relnatts, kind = 'v' AS relhasrules,
  true AS relispopulated, 'n' AS relreplident
FROM own_relations;

ROWS pg_type WITH named AS (
  SELECT oid::UINTEGER + 1 AS oid, name, namespace, oid AS relation FROM own_relations
  UNION ALL SELECT DISTINCT oid::UINTEGER, name, namespace, '0' FROM own_enums)
SELECT oid + is_array::INT AS oid, if(is_array, '_', '') || name AS typname, namespace AS typnamespace,
  10 AS typowner, if(is_array, 'b', if(relation = '0', 'e', 'c')) AS typtype, if(typtype = 'e', 4, -1) AS typlen,
  typtype = 'e' AS typbyval, if(is_array, 'A', upper(typtype)) AS typcategory, true AS typisdefined, ',' AS typdelim,
  if(is_array, '0', relation) AS typrelid, if(is_array, oid, 0) AS typelem, if(is_array, 0, oid + 1) AS typarray,
  MAP {'b': 750, 'c': 2290, 'e': 3506}[typtype] AS typinput, typinput + 1 AS typoutput,
  MAP {'b': 2400, 'c': 2402, 'e': 3532}[typtype] AS typreceive, typreceive + 1 AS typsend,
  if(relation = '0', 'i', 'd') AS typalign, if(typtype = 'e', 'p', 'x') AS typstorage, -1 AS typtypmod
FROM named, (VALUES (false), (true)) AS forms(is_array);

ROWS pg_enum SELECT oid::BIGINT + 2147483648 + place::INT AS oid, oid AS enumtypid, place AS enumsortorder,
  label AS enumlabel
FROM own_enums;

ROWS pg_attribute SELECT relation AS attrelid, name AS attname, t.oid AS atttypid, typlen AS attlen, place AS attnum,
  -1 AS attcacheoff, modifier AS atttypmod, typcategory = 'A' AS attndims, typbyval AS attbyval, typalign AS attalign,
  typstorage AS attstorage, required AS attnotnull, true AS attislocal, -1 AS attstattarget,
  typcollation AS attcollation
FROM own_columns JOIN pg_type t ON t.oid = type::UINTEGER;

ROWS pg_proc SELECT oid, name AS proname, namespace AS pronamespace, owner AS proowner, 14 AS prolang, 100 AS procost,
  'f' AS prokind, gives_rows AS proretset, 'v' AS provolatile, 'u' AS proparallel,
  if(gives_rows::BOOLEAN, 2249, 2283) AS prorettype, string_split(nullif(parameters, ''), ',') AS proargnames,
  coalesce(len(proargnames), 0) AS pronargs, repeat([2283], pronargs) AS proargtypes, definition AS prosrc
FROM own_macros;

ROWS pg_database SELECT 16383 AS oid, 'mangonel' AS datname, 10 AS datdba, 6 AS encoding, 'c' AS datlocprovider,
  true AS datallowconn, -1 AS datconnlimit, 1663 AS dattablespace, 'C' AS datcollate, 'C' AS datctype;

ROWS pg_roles SELECT role_ AS oid, role_name_ AS rolname, role_ = '10' AND admin_::BOOLEAN AS rolsuper,
  true AS rolinherit, rolsuper AS rolcreaterole, rolsuper AS rolcreatedb, true AS rolcanlogin,
  rolsuper AS rolreplication, -1 AS rolconnlimit, '********' AS rolpassword, rolsuper AS rolbypassrls
FROM own_roles, own_user;

ROWS pg_user SELECT user_ AS usename, 10 AS usesysid, admin_ AS usecreatedb, admin_ AS usesuper, admin_ AS userepl,
  admin_ AS usebypassrls, '********' AS passwd
FROM own_user;

ROWS pg_settings SELECT setting_ AS name, value_ AS setting, context_ AS context, 'string' AS vartype,
  'session' AS source, false AS pending_restart
FROM own_settings;

ROWS pg_timezone_names SELECT name, abbrev, utc_offset, is_dst FROM system.main.pg_timezone_names();

ROWS pg_views SELECT schema_ AS schemaname, name_ AS viewname, pg_get_userbyid(owner_) AS viewowner, definition_ AS definition
FROM relations_ WHERE kind_ = 'v';

ROWS pg_tables SELECT schema_ AS schemaname, name_ AS tablename, pg_get_userbyid(owner_) AS tableowner, false AS hasindexes,
  false AS hasrules, false AS hastriggers, false AS rowsecurity
FROM relations_ WHERE kind_ = 'r';

ROWS info.information_schema_catalog_name SELECT 'mangonel' AS catalog_name;

ROWS info.character_sets SELECT 'UTF8' AS character_set_name, 'UCS' AS character_repertoire, 'UTF8' AS form_of_use,
  'mangonel' AS default_collate_catalog;

ROWS info.schemata SELECT 'mangonel' AS catalog_name, nspname AS schema_name,
  pg_get_userbyid(nspowner) AS schema_owner
FROM pg_namespace;

ROWS info.tables SELECT 'mangonel' AS table_catalog, schema_ AS table_schema, name_ AS table_name,
  CASE WHEN schema_ = 'pg_temp_1' THEN 'LOCAL TEMPORARY' WHEN kind_ = 'v' THEN 'VIEW' ELSE 'BASE TABLE' END
    AS table_type,
  'NO' AS is_insertable_into, 'NO' AS is_typed
FROM relations_;

ROWS info.views SELECT 'mangonel' AS table_catalog, schema_ AS table_schema, name_ AS table_name,
  definition_ AS view_definition, 'NONE' AS check_option, 'NO' AS is_updatable, 'NO' AS is_insertable_into,
  'NO' AS is_trigger_updatable, 'NO' AS is_trigger_deletable, 'NO' AS is_trigger_insertable_into
FROM relations_ WHERE kind_ = 'v';

ROWS info.columns SELECT 'mangonel' AS table_catalog, schema_ AS table_schema, name_ AS table_name,
  attname AS column_name, attnum AS ordinal_position, if(attnotnull, 'NO', 'YES') AS is_nullable,
  if(attndims > 0, 'ARRAY', type_text_) AS data_type,
  CASE WHEN atttypid IN (25, 1043) THEN 1073741824 END AS character_octet_length,
  CASE atttypid WHEN 21 THEN 16 WHEN 23 THEN 32 WHEN 20 THEN 64 WHEN 700 THEN 24 WHEN 701 THEN 53
    WHEN 1700 THEN nullif(atttypmod, -1) >> 16 END AS numeric_precision,
  CASE WHEN atttypid IN (20, 21, 23, 700, 701) THEN 2 WHEN atttypid = 1700 THEN 10 END AS numeric_precision_radix,
  CASE WHEN atttypid IN (20, 21, 23) THEN 0 WHEN atttypid = 1700 THEN (nullif(atttypmod, -1) - 4) & 65535 END
    AS numeric_scale,
  CASE WHEN atttypid = 1082 THEN 0 WHEN atttypid IN (1083, 1114, 1184, 1186, 1266) THEN 6 END AS datetime_precision,
  'mangonel' AS udt_catalog, 'pg_catalog' AS udt_schema, type_name_ AS udt_name, attnum AS dtd_identifier,
  'NO' AS is_self_referencing, 'NO' AS is_identity, 'NO' AS identity_cycle, 'NEVER' AS is_generated,
  'NO' AS is_updatable
FROM pg_attribute JOIN relations_ ON attrelid = relation_ JOIN types_ ON atttypid = type_;

ROWS info.routines SELECT 'mangonel' AS specific_catalog, nspname AS specific_schema,
  proname || '_' || p.oid AS specific_name, 'mangonel' AS routine_catalog, nspname AS routine_schema,
  proname AS routine_name, 'FUNCTION' AS routine_type, 'SQL' AS routine_body, prosrc AS routine_definition
FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace;

-- Names and their numbers. A schema has a rank if it is on the search path.

TABLE schemas_ AS SELECT n.oid AS namespace_, nspname AS schema_, if(n.oid = 11, 1, rank::INT) AS rank_,
  if(nspname IN ('main', 'public') AND n.oid = 2200, ['main', 'public'], [lower(nspname)]) AS spellings_
FROM pg_namespace n LEFT JOIN own_schemas s ON s.oid::UINTEGER = n.oid;

TABLE relations_ AS SELECT c.oid AS relation_, schema_, spellings_, relname AS name_, relkind AS kind_,
  relowner AS owner_,
  definition AS definition_, coalesce(rank_ = min(rank_) OVER (PARTITION BY lower(relname)), false) AS visible_
FROM pg_class c JOIN schemas_ ON relnamespace = namespace_ LEFT JOIN own_relations r ON r.oid::UINTEGER = c.oid;

TABLE relation_names_ AS SELECT relation_, unnest(spellings_) || '.' || lower(name_) AS key_ FROM relations_
UNION ALL SELECT relation_, lower(name_) FROM relations_ WHERE visible_;

TABLE types_ AS SELECT t.oid AS type_, t.typname AS type_name_, rank_ IS NOT NULL AS type_visible_,
  schema_ AS type_schema_,
  coalesce(MAP {16: 'boolean', 18: '"char"', 20: 'bigint', 21: 'smallint', 23: 'integer', 700: 'real',
      701: 'double precision', 1042: 'character', 1043: 'character varying', 1083: 'time without time zone',
      1114: 'timestamp without time zone', 1184: 'timestamp with time zone', 1186: 'interval',
      1266: 'time with time zone', 1562: 'bit varying'}[coalesce(e.oid, t.oid)::INT],
    if(type_visible_, '', quote_ident(schema_) || '.') || quote_ident(coalesce(e.typname, t.typname)))
    || if(e.oid IS NULL, '', '[]') AS type_text_
FROM pg_type t JOIN schemas_ ON t.typnamespace = namespace_ LEFT JOIN pg_type e ON e.typarray = t.oid;

TABLE functions_ AS SELECT oid AS function_, proname AS function_name_, rank_ IS NOT NULL AS function_visible_,
  if(proretset, 'SETOF record', 'anyelement') AS result_, coalesce(array_to_string(proargnames, ', '), '') AS takes_,
  prosrc AS source_
FROM pg_proc JOIN schemas_ ON pronamespace = namespace_;

MACRO key_of_(x_) AS regexp_replace(lower(x_::VARCHAR), '^"?mangonel"?\.|"', '', 'g');
MACRO found_(x_, y_, z_) AS coalesce(TRY_CAST(x_ AS UINTEGER), y_,
  CASE WHEN x_ IS NOT NULL THEN error(z_ || ' with name ' || x_ || ' does not exist') END);
MACRO to_regclass(x_) AS (SELECT min(relation_) FROM relation_names_ WHERE key_ = key_of_(x_));
MACRO to_regtype(x_) AS (SELECT min(type_) FROM types_ WHERE replace(key_of_(x_), 'public.', 'main.')
  IN (lower(type_text_), if(type_visible_, type_name_, ''), type_schema_ || '.' || type_name_));
MACRO to_regproc(x_) AS (SELECT min(function_) FROM functions_ WHERE function_name_ = split_part(key_of_(x_), '.', -1));
MACRO to_regnamespace(x_) AS (SELECT min(namespace_) FROM schemas_ WHERE list_contains(spellings_, key_of_(x_)));
MACRO to_regrole(x_) AS (SELECT min(role_::UINTEGER) FROM own_roles WHERE lower(role_name_) = key_of_(x_));
MACRO regclass_in(x_) AS found_(x_, to_regclass(x_), 'Table');
MACRO regtype_in(x_) AS found_(x_, to_regtype(x_), 'Type');
MACRO regproc_in(x_) AS found_(x_, to_regproc(x_), 'Function');
MACRO regnamespace_in(x_) AS found_(x_, to_regnamespace(x_), 'Schema');
MACRO regrole_in(x_) AS found_(x_, to_regrole(x_), 'Role');
MACRO regclass_out(x_) AS (SELECT if(visible_, '', quote_ident(schema_) || '.') || quote_ident(name_)
  FROM relations_ WHERE relation_ = x_);
MACRO regtype_out(x_) AS (SELECT type_text_ FROM (SELECT type_, type_text_ FROM types_ UNION ALL SELECT 0, '-')
  WHERE type_ = x_);
MACRO regproc_out(x_) AS (SELECT function_name_ FROM functions_ WHERE function_ = x_);
MACRO regnamespace_out(x_) AS (SELECT quote_ident(schema_) FROM schemas_ WHERE namespace_ = x_);
MACRO regrole_out(x_) AS pg_get_userbyid(x_);

MACRO format_type(x_, y_) AS CASE
  WHEN x_ IN (1700, 1231) AND y_ >= 4
    THEN 'numeric(' || (y_ >> 16) || ',' || ((y_ - 4) & 65535) || if(x_ = 1700, ')', ')[]')
  ELSE regtype_out(x_) || if(x_ IN (1042, 1043) AND y_ >= 4, '(' || (y_ - 4) || ')', '') END;
MACRO pg_table_is_visible(x_) AS x_ IN (SELECT relation_ FROM relations_ WHERE visible_);
MACRO pg_type_is_visible(x_) AS x_ IN (SELECT type_ FROM types_ WHERE type_visible_);
MACRO pg_function_is_visible(x_) AS x_ IN (SELECT function_ FROM functions_ WHERE function_visible_);
MACRO pg_get_viewdef(x_, y_ := NULL) AS (SELECT definition_ FROM relations_ WHERE relation_ = regclass_in(x_));
MACRO pg_get_functiondef(x_) AS (SELECT source_ FROM functions_ WHERE function_ = x_);
MACRO pg_get_function_result(x_) AS (SELECT result_ FROM functions_ WHERE function_ = x_);
MACRO pg_get_function_arguments, pg_get_function_identity_arguments(x_) AS
  (SELECT takes_ FROM functions_ WHERE function_ = x_);
MACRO pg_get_userbyid(x_) AS (SELECT min(role_name_) FROM own_roles WHERE role_::UINTEGER = x_);
MACRO pg_encoding_to_char(x_) AS if(x_ = 6, 'UTF8', '');
MACRO pg_client_encoding, getdatabaseencoding() AS 'UTF8';
MACRO parse_ident(x_) AS list_transform(regexp_extract_all(x_, '"(?:[^"]|"")*"|[^.\s]+'),
  lambda part_: if(part_[1] = '"', replace(part_[2:-2], '""', '"'), lower(part_)));
MACRO info._pg_expandarray(x_) AS unnest(list_transform(x_, lambda item_, place_: {'x': item_, 'n': place_::INT}));
MACRO pg_get_keywords() AS TABLE SELECT keyword_name AS word, upper(keyword_category[1]) AS catcode,
  keyword_category AS catdesc FROM duckdb_keywords();
MACRO pg_available_extensions() AS TABLE SELECT name, default_version, comment FROM pg_available_extensions;
MACRO pg_show_all_settings() AS TABLE FROM pg_settings;

-- The session.

MACRO current_database, current_catalog() AS 'mangonel';
VARIABLE paths_ = (SELECT [list(schema_ ORDER BY rank_ ASC),
    list(schema_ ORDER BY rank_ ASC) FILTER (rank_ >= 2)]
  FROM schemas_ WHERE rank_ >= 0);
MACRO current_schemas(x_) AS getvariable('paths_')[if(x_, 1, 2)];
MACRO current_schema() AS current_schemas(false)[1];
MACRO current_setting(x_, y_ := false) AS coalesce((SELECT value_ FROM own_settings WHERE lower(setting_) = lower(x_)),
  CASE WHEN NOT y_ THEN error('unrecognized configuration parameter "' || x_ || '"') END);
MACRO pg_my_temp_schema() AS (SELECT coalesce(min(namespace_), 0) FROM schemas_ WHERE rank_ = 0);
MACRO pg_postmaster_start_time() AS (SELECT to_timestamp(started_::BIGINT) FROM own_user);
MACRO txid_current() AS epoch(now())::BIGINT;
MACRO age(x_ BIGINT) AS 0, (x_) AS system.main.age(x_), (x_, y_) AS system.main.age(x_, y_);

-- The catalogue holds only what its user may see, and no relation can be changed.

MACRO has_table_privilege, has_any_column_privilege, has_column_privilege(w_, x_, y_ := NULL, z_ := NULL) AS
  coalesce(z_::VARCHAR, y_::VARCHAR, x_::VARCHAR) ILIKE '%select%';
MACRO has_schema_privilege, has_database_privilege, has_function_privilege, has_type_privilege, pg_has_role,
  pg_collation_is_visible, pg_opclass_is_visible, pg_operator_is_visible, pg_conversion_is_visible,
  pg_statistics_obj_is_visible(x_, y_ := NULL, z_ := NULL) AS true;

-- Mangonel has no comments, defaults, indexes, constraints, triggers, rules, partitions, storage or replicas.

MACRO obj_description, shobj_description, col_description, pg_get_expr, pg_get_indexdef, pg_get_constraintdef,
  pg_get_triggerdef, pg_get_ruledef, pg_get_partkeydef, pg_get_partition_constraintdef, pg_get_serial_sequence,
  pg_get_statisticsobjdef_columns, pg_get_function_sqlbody(x_, y_ := NULL, z_ := NULL) AS NULL::VARCHAR;
MACRO pg_partition_ancestors(x_) AS []::UINTEGER[];
MACRO pg_tablespace_location(x_) AS '';
MACRO pg_relation_size, pg_table_size, pg_total_relation_size, pg_indexes_size, pg_database_size,
  pg_tablespace_size, pg_stat_get_numscans(x_, y_ := NULL) AS 0::BIGINT;
MACRO pg_is_in_recovery, pg_is_wal_replay_paused, pg_is_other_temp_schema, pg_relation_is_publishable(x_ := NULL) AS
  false;
