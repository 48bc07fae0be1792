"""Uses GizmoSQL's Ibis backend as it is published. Prints "all right" at its end."""

import sys

import ibis
from ibis import _


def main(address):
    con = ibis.connect(f"gizmosql://ada:secret@{address}")
    assert (con.current_catalog, con.current_database) == ("mangonel", "main")
    assert con.settings["TimeZone"] == "UTC"
    con.raw_sql("COPY (SELECT i, i % 2 AS odd, [i, 1] AS pair FROM range(10) t(i)) TO 'numbers.parquet'").close()
    con.raw_sql("CREATE OR REPLACE VIEW numbers AS FROM 'numbers.parquet'").close()
    assert "numbers" in con.list_tables()
    assert "main" in con.list_databases() and "mangonel" in con.list_catalogs()
    numbers = con.table("numbers", database=("mangonel", "main"))
    assert numbers.schema() == ibis.schema({"i": "int64", "odd": "int64", "pair": "array<int64>"})
    sums = numbers.filter(_.i > 1).group_by("odd").agg(total=_.i.sum())
    assert sums.order_by("odd").execute().values.tolist() == [[0, 20], [1, 24]]
    assert numbers.join(sums, "odd").total.sum().execute() == 220
    running = numbers.mutate(total=_.i.cumsum(order_by="i")).order_by("i").limit(4)
    assert running.total.execute().tolist() == [0, 1, 3, 6]
    assert len(numbers.pair.unnest().to_pyarrow()) == 20
    assert sum(batch.num_rows for batch in numbers.to_pyarrow_batches()) == 10
    assert con.sql("SELECT * FROM read_parquet('numbers.parquet')").count().execute() == 10
    assert con.create_view("sums", sums, overwrite=True).count().execute() == 2
    # With this sqlglot, drop_view() of Ibis 12 leaves the name out of its statement.
    con.raw_sql("DROP VIEW sums").close()
    try:
        con.table("sums")
        raise AssertionError("no error")
    except ibis.common.exceptions.TableNotFound:
        pass
    con.disconnect()
    print("all right")


main(sys.argv[1].removeprefix("grpc://"))
