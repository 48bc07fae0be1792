#!/usr/bin/env python3
"""Checks that this checkout opens the stores that commit 0e47bae wrote: check.py [LAUNCHER]

The archive beside this file holds a RocksDB directory and an etcd snapshot, the work directories of
two executors, and the answers of that commit. Its processes were killed while a job was running.
A copy of the RocksDB directory is also put behind a login. The check needs etcd, etcdctl and libfaketime.
"""
import base64
import contextlib
import hashlib
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path

HERE = Path(__file__).resolve().parent
NAME = "state-0e47bae"
LAUNCHER = sys.argv[1] if len(sys.argv) > 1 else HERE.parents[2] / "mangonel"
# The stored views and plans name their files by absolute paths below this directory.
FILES = Path("/tmp") / NAME
WAIT_S = 180
PASSWORD = "of the check"
# Certificates must be valid both at the servers' date and today.
LIFETIME = "10000d"
HASH_JOINS = ("hash-join", "interrupted")
# The command `faketime` fails if a killed process of the same id has left its semaphore. The library goes on.
FAKETIME = next((found for folder in ("lib*/*", "lib*")
                 for found in Path("/usr").glob(f"{folder}/faketime/libfaketimeMT.so.1")), None)

# The release showed this value in UTC, although the session's time zone is Asia/Tokyo.
CORRECTED = {"SELECT TIMESTAMPTZ '2024-01-01 00:00:00+00' AS midnight":
             {"columns": ["midnight"], "rows": 1, "values": [["2024-01-01 09:00:00+09"]]}}

ENVIRONMENT = {
    **os.environ, "ETCDCTL_API": "3", "MANGONEL_CONFIG": "none", "MANGONEL_ARCHIVE": "off",
    "MANGONEL_JAVA_OPTS": "-Xmx400m -XX:TieredStopAtLevel=1",
    # Only the wall clock moves: plans compare the times of files, and the JVM's timers are monotonic.
    "NO_FAKE_STAT": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0"}


def spawn(cleanup, log, *command):
    with open(log, "wb") as output:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                   env=ENVIRONMENT, start_new_session=True)
    cleanup.callback(stop, process)
    return process


def stop(process):
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    # libfaketime leaves these behind after a kill, and after the launcher's exec.
    for name in ("faketime_shm", "sem.faketime_sem"):
        with contextlib.suppress(OSError):
            os.unlink(f"/dev/shm/{name}_{process.pid}")


def start_server(cleanup, log, *command):
    """Returns the fields of the server's ready line."""
    process = spawn(cleanup, log, *command)
    end = time.monotonic() + WAIT_S
    while process.poll() is None and time.monotonic() < end:
        for line in log.read_text(errors="replace").split("\n")[:-1]:
            if line.startswith("ready "):
                return dict(field.split("=", 1) for field in line.split() if "=" in field)
        time.sleep(0.1)
    sys.exit(f"{log.stem} did not become ready:\n{log.read_text(errors='replace')[-3000:]}")


def start_etcd(cleanup, folder):
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
        url, peer = (f"http://127.0.0.1:{free.getsockname()[1]}" for free in (one, two))
    member = ["--data-dir", folder / "member", "--initial-cluster", f"default={peer}",
              "--initial-advertise-peer-urls", peer]
    restore = [shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", folder / "snapshot.db", *member]
    restored = subprocess.run(restore, env=ENVIRONMENT, capture_output=True, text=True)
    if restored.returncode:
        sys.exit(f"the snapshot was not restored:\n{restored.stderr}")
    spawn(cleanup, folder / "etcd.log", "etcd", *member, "--listen-peer-urls", peer,
          "--listen-client-urls", url, "--advertise-client-urls", url)
    return url


def launcher(made_ms):
    # Sessions expire, so commands run an hour after the store was written, whatever today's date is.
    return ["env", f"LD_PRELOAD={FAKETIME}", f"FAKETIME={made_ms / 1000 + 3600 - time.time():+.0f}", LAUNCHER]


def start_cluster(cleanup, folder, made_ms, *options):
    """Returns the address of the REST interface."""
    state = f"etcd:{start_etcd(cleanup, folder)}" if folder.name == "etcd" else f"rocksdb:{folder / 'state'}"
    mangonel = launcher(made_ms)
    # The first data directory is the base of relative paths, and so a part of each stored statement.
    common = ["--port", "0", "--dir", folder, "--data-dirs", f"{FILES / 'data'},{FILES / folder.name / 'out'}",
              *options]
    ready = start_server(cleanup, folder / "scheduler.log", *mangonel, "scheduler", *common,
                         "--state", state, "--http-port", "0")
    for i in (1, 2):
        start_server(cleanup, folder / f"executor-{i}.log", *mangonel, "executor", *common,
                     "--schedulers", ready["flight"].split("://")[1], "--work-dir", folder / f"work-{i}",
                     "--memory", "300MB", "--slots", "1", "--threads", "1")
    return ready["http"] + "/api"


class Api:
    """The REST interface as one user sees it."""

    def __init__(self, url, user=None, authority=None):
        self.url = url
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=authority)))
        self.headers = {"Content-Type": "application/json"}
        if user:
            self.headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()


def call(api, path, body=None):
    request = urllib.request.Request(api.url + path, body and json.dumps(body).encode(), api.headers)
    with api.opener.open(request, timeout=WAIT_S) as answer:
        return json.load(answer) if answer.status != 202 or body else None


def result(api, job):
    rows = []
    end = time.monotonic() + WAIT_S
    while time.monotonic() < end:
        page = call(api, f"/jobs/{job}/result?wait_ms=20000&offset={len(rows)}&limit=1000")
        if page is None:
            continue
        rows += page["rows"]
        if not page["rows"] or len(rows) >= page["total_rows"]:
            return {"job": job, "columns": [column["name"] for column in page["columns"]], "rows": len(rows),
                    "md5": hashlib.md5(json.dumps(rows).encode()).hexdigest(), "values": rows}
    return {"error": f"no result within {WAIT_S} s"}


def ask(api, **statement):
    try:
        told = call(api, "/statements", {name: value for name, value in statement.items() if value})
        if told.get("job"):
            return result(api, told["job"])
        return {"rows": len(told["rows"] or []), "values": told["rows"]}
    except urllib.error.HTTPError as refusal:
        return json.load(refusal)


def comparisons(cleanup, folder, expected):
    """Yields a name, this version's answer, and the fields that the answer must have."""
    api = Api(start_cluster(cleanup, folder, expected["made_ms"]))
    listed = {job["id"]: {**job, "sql": job["sql"][:100], "error": job["error"] and job["error"][:200]}
              for job in call(api, "/jobs?limit=200")["jobs"]}
    for job, line in expected["jobs"].items():
        if line["state"] not in ("QUEUED", "RUNNING"):
            yield f"listed job {job}", listed.get(job, {}), line
    for key, sent in expected["keys"].items():
        settings = {"mangonel_join_mode": "hash"} if key in HASH_JOINS else None
        wanted = sent["answer"] if "error" in sent["answer"] else {"job": sent["job"], **sent["answer"]}
        yield f"sent again under the key {key}", ask(api, sql=sent["sql"], idempotency_key=key, settings=settings), wanted
    for question in expected["questions"]:
        sql = question["sql"]
        yield sql, ask(api, sql=sql, session=question["session"]), CORRECTED.get(sql, question["answer"])


def secured_comparisons(cleanup, folder, expected):
    """Secures the store. An admin then reads what anonymous stored, and another user does not."""
    (folder / "password").write_text(PASSWORD)
    for command in (["cert", "create-ca", "--lifetime", LIFETIME, "--certs-dir", folder],
                    ["cert", "create-node", "--lifetime", LIFETIME, "--certs-dir", folder],
                    ["users", "add", "ada", "--admin", "--state", f"rocksdb:{folder / 'state'}",
                     "--new-password-file", folder / "password"]):
        log = folder / "securing.log"
        if spawn(cleanup, log, *launcher(expected["made_ms"]), *command).wait():
            sys.exit(f"`{command[0]} {command[1]}` failed:\n{log.read_text(errors='replace')}")
    url = start_cluster(cleanup, folder, expected["made_ms"], "--tls-ca", folder / "ca.crt",
                        "--tls-cert", folder / "node.crt", "--tls-key", folder / "node.key")
    ada, bob = (Api(url, user, folder / "ca.crt") for user in ("ada", "bob"))
    yield "a second user", ask(ada, sql=f"CREATE USER bob PASSWORD '{PASSWORD}'"), {"error": None}
    yield "bob's jobs", call(bob, "/jobs"), {"jobs": []}
    for key, sent in expected["keys"].items():
        if sent["job"] and "error" not in sent["answer"]:
            yield f"ada reads the result of {key}", result(ada, sent["job"]), sent["answer"]
            try:
                answer = result(bob, sent["job"])
            except urllib.error.HTTPError as refusal:
                answer = json.load(refusal)
            yield f"bob reads the result of {key}", {"hidden": "there is no job" in str(answer)}, {"hidden": True}
    for question in expected["questions"]:
        if not question["session"]:
            yield f"ada: {question['sql']}", ask(ada, sql=question["sql"]), question["answer"]
    views = ask(ada, sql="SELECT table_schema, table_name FROM information_schema.tables")["values"]
    yield "ada's views", {"any": bool(views)}, {"any": True}
    for schema, view in views:
        answer = ask(bob, sql=f'FROM "{schema}"."{view}"')
        yield f"bob reads {view}", {"denied": "permission denied" in str(answer), **answer}, {"denied": True}


def check(unpacked, kind, compare):
    expected = json.loads((unpacked / f"expect-{kind}.json").read_text(encoding="utf-8"))
    right = wrong = 0
    with contextlib.ExitStack() as cleanup:
        for name, answer, wanted in compare(cleanup, unpacked / kind, expected):
            if all(answer.get(field) == value for field, value in wanted.items()):
                right += 1
            else:
                wrong += 1
                print(f"WRONG {name}\n  got    {str(answer)[:600]}\n  wanted {str(wanted)[:600]}")
    print(f"{unpacked.name}/{kind}: {right} right, {wrong} wrong", flush=True)
    return wrong == 0


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    if not FAKETIME:
        sys.exit("libfaketime is missing: run `./mangonel test install`")
    # If the launcher has to build, it does so here, by the real clock.
    subprocess.run([LAUNCHER, "--version"], env=ENVIRONMENT, stdout=subprocess.DEVNULL, check=True)
    with contextlib.ExitStack() as cleanup:
        unpacked = Path(cleanup.enter_context(tempfile.TemporaryDirectory())) / NAME
        subprocess.run(["tar", "xzf", HERE / f"{NAME}.tar.gz", "-C", unpacked.parent], check=True)
        if not FILES.exists():
            cleanup.callback(shutil.rmtree, FILES)
            for files in ("data", "rocksdb/out", "etcd/out"):
                shutil.copytree(unpacked / files, FILES / files)
        secured = shutil.copytree(unpacked, unpacked.with_name("secured"))
        passed = [check(unpacked, kind, comparisons) for kind in ("rocksdb", "etcd")]
        passed.append(check(secured, "rocksdb", secured_comparisons))
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
