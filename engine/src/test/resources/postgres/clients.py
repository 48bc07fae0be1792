"""Uses Python's PostgreSQL clients as their manuals do. The arguments are a URL and the name of one function."""
import asyncio
import sys
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import TestCase
from urllib.parse import urlsplit
from uuid import UUID

URL = sys.argv[1]
PARTS = urlsplit(URL)
ENDLESS = "SELECT sum(hash(i)) FROM range(100000000000) t(i)"
VALUES = (1, "it's", 2.5, date(2024, 1, 2), Decimal("-1.23456"), UUID(int=1), timedelta(1, 2), b"\0\xff", [1, 2],
          datetime(2024, 1, 2, 3, tzinfo=timezone.utc), True)
equal, raises = TestCase().assertEqual, TestCase().assertRaises


def with_psycopg():
    import psycopg

    with psycopg.connect(URL, channel_binding="require") as connection:
        for mark, binary in ("%s", False), ("%t", True), ("%b", True):
            equal(connection.execute("SELECT " + ", ".join([mark] * len(VALUES)), VALUES, binary=binary).fetchone(), VALUES)
        for i in range(1, 8):
            equal(connection.execute("SELECT name FROM public.customers WHERE id = %s", [i]).fetchall(), [(f"c{i}",)])
        equal(connection.execute("SELECT count(*) FROM customers WHERE name = ANY(%s)", [["c1", "c2"]]).fetchone(), (2,))
        equal(connection.execute("SELECT to_char(%s, %s)", [date(2024, 1, 2), "DD.MM"]).fetchone(), ("02.01",))
        own = "SELECT {'a': [1]}, [[1], []], MAP {'k': 2}, 'ok'::mood, 255::UTINYINT, 4294967295::UINTEGER, [1]::INT[1], NULL"
        for binary in False, True:
            equal(connection.execute(own, binary=binary).fetchone(),
                  ({"a": [1]}, [[1], []], {"k": 2}, "ok", 255, 4294967295, [1], None))
        with connection.cursor("named") as cursor:
            cursor.execute("SELECT id FROM orders WHERE id > %s ORDER BY id", [0])
            cursor.scroll(2)
            equal(cursor.fetchmany(2), [(3,), (4,)])
            equal(len(cursor.fetchall()), 496)
        with raises(psycopg.errors.UndefinedColumn), connection.transaction():
            connection.execute("SELECT nope")
        with connection.pipeline():
            cursors = [connection.execute("SELECT %s + 1", [i]) for i in range(3)]
        equal([cursor.fetchone()[0] for cursor in cursors], [1, 2, 3])
        equal(psycopg.types.enum.EnumInfo.fetch(connection, "mood").labels, ["sad", "ok", "happy"])
    with psycopg.connect(URL, max_protocol_version="3.2") as connection:
        equal(connection.pgconn.full_protocol_version, 30000)


def with_sqlalchemy():
    import pandas
    import sqlalchemy as sa

    for driver in "psycopg", "psycopg2":
        engine = sa.create_engine(URL.replace("postgresql", "postgresql+" + driver, 1))
        equal(sa.inspect(engine).get_view_names("sales"), ["regions"])
        metadata = sa.MetaData()
        metadata.reflect(engine, views=True)
        customers = metadata.tables["customers"]
        equal([str(column.type) for column in customers.columns],
              ["INTEGER", "TEXT", "DATE", "NUMERIC(12, 2)", "ARRAY", "JSON", "UUID", "TIMESTAMP", "BOOLEAN"])
        query = sa.select(customers.c.name).where(customers.c.born > date(2000, 1, 19)).order_by(customers.c.id).limit(1)
        equal(list(pandas.read_sql(query, engine).name), ["c19"])
        equal(pandas.read_sql_table("orders", engine, schema="public").total.sum(), 313125)


def with_asyncpg():
    import asyncpg

    async def run():
        async with asyncpg.create_pool(URL, min_size=1, max_size=1) as pool:
            types = "int text float8 date numeric uuid interval bytea int[] timestamptz bool".split()
            echo = "SELECT " + ", ".join(f"${i + 1}::{name}" for i, name in enumerate(types))
            equal(tuple(await pool.fetchrow(echo, *VALUES)), VALUES)
            equal((await pool.fetchrow("SELECT * FROM customers WHERE id = $1", 3))["tags"], ["a", "b c"])
            equal(await pool.fetchval("SELECT count(*) FROM orders WHERE id = ANY($1)", [1, 2]), 2)
            equal(await pool.fetchval("SELECT count(*) FROM orders WHERE $1::int IS NULL OR id = $1", 1), 1)
            equal(len(await pool.fetch("SELECT id FROM orders LIMIT $1 OFFSET $2", 3, 1)), 3)
            equal(await pool.fetchval("SELECT typname FROM pg_type WHERE oid = $1", 23), "int4")
            equal(await pool.fetchval("SELECT date_part($1, DATE '2024-01-09')::float8", "day"), 9)
            for send in pool.execute, pool.fetch:
                with raises(asyncpg.PostgresSyntaxError):
                    await send("SELECT 1 /* of data/*.csv */ WHERE false")
            async with pool.acquire() as connection, connection.transaction():
                equal([row["id"] async for row in connection.cursor("SELECT id FROM orders")], list(range(1, 501)))
            with raises(asyncio.TimeoutError):
                await pool.fetch(ENDLESS, timeout=0.5)
            for columns in "1 AS net, 2 AS gross", "2 AS gross, 1 AS net":
                await pool.execute("CREATE OR REPLACE TEMP VIEW changing AS SELECT " + columns)
                equal((await pool.fetchrow("SELECT * FROM changing"))["net"], 1)
            one = " FROM (SELECT 100.00 AS n, 100::float8 AS f, 100 AS i, 'abc' AS s, 70 AS length) t"
            for column, values, expected in [
                ("n * $1", [1.19], 119),
                ("f * $1", [1.5], 150),
                ("i + $1", [1], 101),
                ("i // $1 = 33", [3], True),
                ("printf('%d', i + $1)", [1], "101"),
                ("i + $1 > 0 AND ($2 IS NULL OR i = $2)", [1, 100], True),
                ("f IN (" + ", ".join(f"${n} + 0.5" for n in range(1, 41)) + ")", [1] * 39 + [99.5], True),
                ("f < $1 AND n < $1", [100.5], True),
                ("f * $1 > 149 AND s LIKE $2", [1.5, "a%"], True),
                ("s LIKE $1 || '%' AND i = $2", ["a", 100], True),
                ("n * $1 > $2 AND f < $3", [1.5, 149.5, 100.5], True),
                ("($1 * interval '1 hour')::text", [1.5], "01:30:00"),
                ("$1::float8, i < $1", [1.5], 1.5),
                ("round(n + 0.26, $1)", [1], Decimal("100.3")),
                ("round(n + 0.26, $1::int)", [0], 100),
                ("repeat(s, $1)", [2], "abcabc"),
                ("(DATE '2020-01-01' + $1)::text", [2], "2020-01-03"),
                ("try_cast('1.23456' AS numeric)", [], Decimal("1.23456")),
            ]:
                equal((column, await pool.fetchval("SELECT " + column + one, *values)), (column, expected))
            for later in "length", "*":
                equal(await pool.fetchval(f"SELECT length FROM (SELECT length(s), {later} {one}) q"), 70)
            for rows in "range(2)", "range(2) POSITIONAL JOIN range(2) b":
                total = await pool.fetchval("SELECT to_hours(count(*) * 1500001) FROM " + rows)
                equal(total.total_seconds(), 3000002 * 3600)
            third = Decimal(1) / 3
            equal(await pool.fetchval("SELECT $1::numeric[]", [1, third]), [1, third])
            equal(await pool.fetchval("SELECT /* it's */ $1::text", "a\xa0b"), "a\xa0b")
            for value in 1, "one":
                await pool.execute(f"CREATE OR REPLACE TEMP VIEW changing AS SELECT {value!r} AS a")
                equal(await pool.fetchval("SELECT a FROM changing"), value)

    asyncio.run(run())


def with_odbc():
    import pyodbc

    for cursors in 0, 1:
        cursor = pyodbc.connect(driver="PostgreSQL Unicode", server=PARTS.hostname, port=PARTS.port, database="mangonel",
                                uid=PARTS.username, pwd=PARTS.password, sslmode="require", CommLog=0,
                                UseDeclareFetch=cursors).cursor()
        equal([row.table_name for row in cursor.tables(schema="sales")], ["regions"])
        equal([row.type_name for row in cursor.columns("order_totals")], ["int4", "float8"])
        for keys in cursor.primaryKeys, cursor.foreignKeys, cursor.statistics:
            equal(keys("orders").fetchall(), [])
        equal(cursor.execute("SELECT balance FROM customers WHERE id = ? AND name = ?", 3, "c3").fetchval(), Decimal("4.5"))
        raises(pyodbc.ProgrammingError, cursor.execute, "SELECT nope")
        equal(len(cursor.execute("SELECT * FROM orders").fetchall()), 500)
        cursor.commit()


def with_ibis():
    import ibis

    connection = ibis.connect(URL)
    equal(connection.list_tables(database="sales"), ["regions"])
    orders, customers = connection.table("orders"), connection.table("customers")
    joined = orders.join(customers, orders.customer_id == customers.id)
    equal(joined.group_by("name").agg(s=joined.total.sum()).order_by("name").limit(1).execute().values.tolist(),
          [["c1", 16250]])
    equal(orders.to_pyarrow().num_rows, 500)


def with_duckdb():
    import duckdb

    connection = duckdb.connect(config={"autoinstall_known_extensions": False, "allow_unsigned_extensions": False,
                                        "allow_community_extensions": False})
    # A third party packages the extension, so DuckDB has to find its makers' signature on it.
    folder = Path(find_spec("duckdb_extension_postgres_scanner").origin).parent
    extension = next(folder.rglob("*.duckdb_extension"))
    with TemporaryDirectory() as scratch, TestCase().assertRaisesRegex(duckdb.Error, "signature"):
        unsigned = Path(scratch, extension.name)
        unsigned.write_bytes(extension.read_bytes()[:-256] + bytes(256))
        connection.load_extension(str(unsigned))
    connection.load_extension(str(extension))
    connection.execute(f"ATTACH '{URL}' AS m (TYPE postgres, READ_ONLY)")
    equal(connection.sql("SELECT count(*) FROM m.main.orders").fetchall(), [(500,)])
    equal(connection.sql("SELECT balance, tags FROM m.main.customers WHERE name = 'c3'").fetchall(),
          [(Decimal("4.5"), ["a", "b c"])])
    equal(connection.sql("SELECT gap, b FROM m.sales.regions").fetchall(), [(timedelta(1), b"\0\xff")])
    equal(connection.sql("FROM postgres_query('m', 'SELECT sum(id), max(id) FROM orders')").fetchall(), [(125250, 500)])


globals()["with_" + sys.argv[2]]()
