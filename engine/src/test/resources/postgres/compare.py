"""Sends the same statements to Mangonel and to PostgreSQL 16, and compares the answers cell by cell.

The argument is Mangonel's connection string, and $REFERENCE is PostgreSQL's.
"""
import json
import os
import re
import sys
import unittest
from collections import Counter
from pathlib import Path

import psycopg

HERE = Path(__file__).parent
ours = psycopg.connect(sys.argv.pop(1), autocommit=True)
theirs = psycopg.connect(os.environ["REFERENCE"], autocommit=True, options="-c search_path=main", client_encoding="UTF8")

# Rows about these parts of PostgreSQL's own installation are left out.
INSTALLATION = re.compile(r"postgres|template[01]|plpgsql|pg_toast_\d+(_index)?|pg_\w+_index")

# The answers to these questions must have PostgreSQL's columns, but their rows cannot be the same.
NOT_COMPARABLE = {
    "the server's version": ["duckdb-postgres 1", "sqlalchemy-psycopg 2"],
    "a view's text is kept as written": ["psql15 29", "psql15 45", "sqlalchemy-psycopg 26", "sqlalchemy-psycopg2 25"],
    "PostgreSQL's own keywords, settings and functions": [
        "pgjdbc 28", "psql15-tab 5", "psql15-tab 6", "psql15-tab 14", "psql15-tab 15", "psqlodbc-declarefetch 16"],
    "the pages and keys of PostgreSQL's own tables": ["duckdb-postgres 5.2"],
    "a view finds others by name, and does not depend on them": ["dbt-postgres 8"],
}


def ask(connection, sql, values=None, types=None, binary=False):
    """Returns the names, the types and the rows as they are on the wire."""
    if values or binary:
        result = connection.pgconn.exec_params(sql.encode(), [v.encode() for v in values or []], types, None, binary)
    else:
        result = connection.pgconn.exec_(sql.encode())
    if result.error_message:
        raise psycopg.errors.error_from_result(result)
    columns = range(result.nfields)
    rows = [tuple(result.get_value(row, i) for i in columns) for row in range(result.ntuples)]
    return [result.fname(i) for i in columns], [result.ftype(i) for i in columns], rows


def numbers(connection):
    """Returns the names of the user's objects by their numbers, which differ between the servers."""
    return dict(ask(connection, """
        SELECT oid, oid::regclass::text FROM pg_class WHERE oid >= 16384
        UNION ALL SELECT oid, CASE typtype WHEN 'e' THEN '' ELSE 'type ' END || typname FROM pg_type WHERE oid >= 16384
        UNION ALL SELECT oid, nspname FROM pg_namespace WHERE oid >= 16384""")[2])


def answer(connection, question, names):
    def filled(text):
        for number, name in names.items():
            text = text.replace(f"<<{name.decode()}>>", number.decode())
        return text

    values = [filled(value) for value in question.get("values", [])]
    columns, _, rows = ask(connection, filled(question["sql"]), values, question.get("types"))
    kept = (row for row in rows if not any(cell and INSTALLATION.fullmatch(cell.decode()) for cell in row))
    return columns, Counter(tuple(names.get(cell, cell) for cell in row) for row in kept)


def lines(name):
    return [line for line in (HERE / name).read_text().splitlines() if line and not line.startswith("--")]


def setUpModule():
    ours.execute("SET TIME ZONE UTC")
    theirs.execute("BEGIN; ALTER SCHEMA public RENAME TO main; ALTER SCHEMA main OWNER TO analyst; SET jit = off")
    theirs.execute((HERE / "shop.sql").read_text() + "COMMIT")


class Comparison(unittest.TestCase):
    def compare(self, questions):
        our_names, their_names = numbers(ours), numbers(theirs)
        verdicts = Counter()
        for question in questions:
            with self.subTest(question["id"]):
                try:
                    columns, rows = answer(theirs, question, their_names)
                except psycopg.errors.UndefinedColumn:
                    # The capture was made against version 18.
                    self.assertRaises(psycopg.errors.UndefinedColumn, answer, ours, question, our_names)
                    verdicts["refused by both"] += 1
                    continue
                our_columns, our_rows = answer(ours, question, our_names)
                self.assertEqual(our_columns, columns)
                if any(question["id"] in ids for ids in NOT_COMPARABLE.values()):
                    verdicts["not comparable"] += 1
                    continue
                self.assertTrue(our_rows == rows, f"only ours {list(our_rows - rows)[:2]}, "
                                                  f"only theirs {list(rows - our_rows)[:2]}")
                verdicts["equal" if rows else "equal and empty"] += 1
        print(self.id(), len(questions), dict(verdicts))

    def test_captured_questions(self):
        self.compare([json.loads(line) for line in lines("captured.jsonl")])

    def test_questions_of_other_tools(self):
        self.compare([{"id": sql[:60], "sql": sql} for sql in "\n".join(lines("tools.sql")).split(";\n")])

    def test_functions_and_column_names(self):
        for line in lines("expressions.sql"):
            with self.subTest(line):
                self.assertEqual(ask(ours, "SELECT " + line)[::2], ask(theirs, "SELECT " + line)[::2])

    def test_values_as_results_and_as_parameters(self):
        for connection in ours, theirs:
            connection.execute("SET TIME ZONE 'America/St_Johns'")
            self.addCleanup(connection.execute, "SET TIME ZONE UTC")
        for line in lines("values.sql"):
            for binary in False, True:
                with self.subTest(line, binary=binary):
                    _, types, [row] = ask(theirs, "SELECT " + line, binary=binary)
                    self.assertEqual(ask(ours, "SELECT " + line, binary=binary)[1:], (types, [row]))
                    echo = "SELECT " + ", ".join(f"${i + 1}" for i in range(len(row)))
                    result = ours.pgconn.exec_params(echo.encode(), row, types, [binary] * len(row), binary)
                    self.assertEqual(result.error_message, b"")
                    self.assertEqual(tuple(result.get_value(0, i) for i in range(len(row))), row)

    def test_copy(self):
        def copied(connection, sql):
            with connection.cursor().copy(sql) as copy:
                return [bytes(message) for message in copy]

        query = r"""(SELECT *, E'a\tb\n\\,"|''' AS "x,y", '' AS e, NULL::int AS n FROM customers ORDER BY id)"""
        for options in ["", "(FORMAT binary)", "WITH CSV HEADER", "(HEADER, DELIMITER '|', NULL 'none')",
                        "(FORMAT csv, QUOTE '''', ESCAPE '\\', FORCE_QUOTE (id, n))", "CSV FORCE QUOTE * NULL AS '-'"]:
            for source in query, "(SELECT 1 AS id, 2 AS n WHERE false)":
                with self.subTest(options):
                    sql = f"COPY {source} TO STDOUT {options}"
                    self.assertEqual(copied(ours, sql), copied(theirs, sql))

    def test_error_codes_and_positions(self):
        def error(connection, sql):
            with self.assertRaises(psycopg.Error) as raised:
                ask(connection, sql)
            ask(connection, "ROLLBACK")
            return raised.exception.sqlstate, raised.exception.diag.statement_position

        for sql in ["SELECT '😀é', nope FROM orders", "SELECT 1;\nSELECT initcap('a'), 1 FROM nope", "SELECT nope(1)",
                    "SELECT nope FROM pg_catalog.pg_class", "COPY (SELECT nope) TO STDOUT", "BEGIN NOW", "FETCH c",
                    "SAVEPOINT a", "BEGIN; ROLLBACK TO a", "DECLARE c CURSOR FOR SELECT 1", "CREATE SCHEMA sales",
                    "CREATE VIEW orders AS SELECT 1", "DROP VIEW nope", "BEGIN READ ONLY; CREATE VIEW v AS SELECT 1",
                    "SET server_version = 1", "SET statement_timeout = 'soon'", "SET TIME ZONE 'Mars'"]:
            with self.subTest(sql):
                self.assertEqual(error(ours, sql), error(theirs, sql))
        for sql in ["SELECT 1 +", "SELECT 'x'::int", "SELECT 1 % 0", "SELECT 2147483647 + 1", "SELECT 'x'::date",
                    "SELECT id, count(*) FROM orders", "SELECT id FROM orders, customers", "SELECT 1::nope",
                    "SELECT (SELECT id FROM orders)", "SELECT 'nope'::regclass", "SELECT cast(", "SELECT 1::",
                    "SELECT to_date('2024-xx', 'YYYY-MM-DD')",
                    "SELECT cast()", "SELECT to_char(,)", "SELECT 1 WHERE 'a' LIKE", "SELECT 1 = ANY(", "COPY ( TO STDOUT"]:
            with self.subTest(sql):
                self.assertEqual(error(ours, sql)[0], error(theirs, sql)[0])


unittest.main()
