"""Uses GizmoSQL's dialect and sqlalchemy-adbc as they are published. Prints "all right" at its end."""

import sys

import pandas
import sqlalchemy as sa


def read(engine):
    inspector = sa.inspect(engine)
    assert "shop" in inspector.get_schema_names()
    assert inspector.has_table("sales", schema="shop")
    assert not inspector.has_table("missing")
    sales = sa.Table("sales", sa.MetaData(), schema="shop", autoload_with=engine)
    types = {column.name: column.type.python_type.__name__ for column in sales.columns}
    assert types == {"id": "int", "name": "str", "price": "Decimal", "day": "date"}, types
    query = (
        sa.select(sales.c.name, sa.func.count().label("n"))
        .where(sales.c.id >= 3, sales.c.name.in_(["n0", "n1"]))
        .group_by(sales.c.name)
        .order_by(sales.c.name)
        .limit(5)
    )
    assert pandas.read_sql(query, engine).values.tolist() == [["n0", 3], ["n1", 4]]
    assert len(pandas.read_sql(sa.text("FROM shop.sales WHERE id < :n"), engine, params={"n": 4})) == 4
    with engine.connect() as first, engine.connect() as second:
        first.execute(sa.text("SET VARIABLE x = 7"))
        variable = sa.text("SELECT getvariable('x')")
        assert (first.scalar(variable), second.scalar(variable)) == (7, None)


def main(address):
    engine = sa.create_engine(f"gizmosql://ada:secret@{address}?catalog=mangonel")
    with engine.begin() as connection:
        connection.execute(sa.text("CREATE SCHEMA IF NOT EXISTS shop"))
        connection.execute(sa.text(
            "COPY (SELECT i AS id, 'n' || (i % 2) AS name, i * 1.5 AS price, DATE '2024-02-29' AS day"
            " FROM range(10) t(i)) TO 'sales.parquet'")).all()
        connection.execute(sa.text("CREATE OR REPLACE VIEW shop.sales AS FROM 'sales.parquet'"))
    read(engine)
    # sqlalchemy-adbc cannot do these: it lists only the table type "view", and Flight SQL's is "VIEW".
    assert sa.inspect(engine).get_view_names(schema="shop") == ["sales"]
    assert len(pandas.read_sql_table("sales", engine, schema="shop")) == 10
    with engine.connect() as connection:
        connection.execute(sa.text("CREATE OR REPLACE VIEW stays AS SELECT 1"))
        try:
            connection.rollback()
            raise AssertionError("no error")
        except sa.exc.DBAPIError as error:
            assert "CREATE VIEW stays" in str(error), error
    engine.dispose()

    engine = sa.create_engine(f"adbc+flightsql://{address}?tls=false&username=ada&password=secret")
    read(engine)
    assert len(pandas.read_sql("SELECT * FROM shop.sales", engine)) == 10
    engine.dispose()
    print("all right")


main(sys.argv[1].removeprefix("grpc://"))
