"""Logs in with ADBC and pyarrow. Arguments: the Flight URI and the page's URL. The certificates are here."""

import json
import ssl
import sys
import urllib.request
from pathlib import Path

import pyarrow.flight
from adbc_driver_flightsql import dbapi

uri, page = sys.argv[1:]
PASSWORD = "pass:wörd-of-ada"
OPTION = "adbc.flight.sql.client_option."


def check(login):
    options = {OPTION + "tls_root_certs": Path("ca.crt").read_text(), **login}
    with dbapi.connect(uri, db_kwargs=options, autocommit=True) as connection, connection.cursor() as cursor:
        cursor.executescript("CREATE TEMP VIEW mine AS SELECT 40 AS n")
        cursor.execute("SELECT n + ? FROM mine", (2,))
        assert cursor.fetchall() == [(42,)]


def token():
    body = json.dumps({"user": "ada", "password": PASSWORD}).encode()
    request = urllib.request.Request(page + "/api/login", body, {"Content-Type": "application/json"})
    context = ssl.create_default_context(cafile="ca.crt")
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    with urllib.request.urlopen(request, context=context) as answer:
        return json.load(answer)["token"]


check(
    {
        OPTION + "mtls_cert_chain": Path("client.ada.crt").read_text(),
        OPTION + "mtls_private_key": Path("client.ada.key").read_text(),
        "adbc.flight.sql.rpc.with_cookie_middleware": "true",
    }
)
check({"username": "ada", "password": PASSWORD})
check({"adbc.flight.sql.authorization_header": "Bearer " + token()})

client = pyarrow.flight.connect(uri, tls_root_certs=Path("ca.crt").read_bytes())
header = client.authenticate_basic_token("ada", PASSWORD)
assert client.list_actions(pyarrow.flight.FlightCallOptions(headers=[header]))
print("all right")
