#!/usr/bin/env python3
"""Checks that this checkout opens the stores that commit 0e47bae wrote: check.py [LAUNCHER]

The archive beside this file holds a RocksDB directory and an etcd snapshot, the work directories of
two executors, and the answers of that commit. Its processes were killed while a job was running.
The check needs etcd, etcdctl and faketime.
"""
import contextlib
import hashlib
import json
import os
import shutil
import signal
import socket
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
HASH_JOINS = ("hash-join", "interrupted")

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


def start_cluster(cleanup, folder, made_ms):
    """Returns the address of the REST interface."""
    state = f"etcd:{start_etcd(cleanup, folder)}" if folder.name == "etcd" else f"rocksdb:{folder / 'state'}"
    # Sessions expire, so the servers run an hour after the store was written, whatever today's date is.
    mangonel = ["faketime", "-m", "-f", f"{made_ms / 1000 + 3600 - time.time():+.0f}", LAUNCHER]
    # The first data directory is the base of relative paths, and so a part of each stored statement.
    common = ["--port", "0", "--dir", folder, "--data-dirs", f"{FILES / 'data'},{FILES / folder.name / 'out'}"]
    ready = start_server(cleanup, folder / "scheduler.log", *mangonel, "scheduler", *common,
                         "--state", state, "--http-port", "0")
    for i in (1, 2):
        start_server(cleanup, folder / f"executor-{i}.log", *mangonel, "executor", *common,
                     "--schedulers", ready["flight"].removeprefix("grpc://"), "--work-dir", folder / f"work-{i}",
                     "--memory", "300MB", "--slots", "1", "--threads", "1")
    return ready["http"] + "/api"


def call(url, body=None):
    request = urllib.request.Request(url, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=WAIT_S) as answer:
        return json.load(answer) if answer.status != 202 or body else None


def result(api, job):
    rows = []
    end = time.monotonic() + WAIT_S
    while time.monotonic() < end:
        page = call(f"{api}/jobs/{job}/result?wait_ms=20000&offset={len(rows)}&limit=1000")
        if page is None:
            continue
        rows += page["rows"]
        if not page["rows"] or len(rows) >= page["total_rows"]:
            return {"job": job, "columns": [column["name"] for column in page["columns"]], "rows": len(rows),
                    "md5": hashlib.md5(json.dumps(rows).encode()).hexdigest(), "values": rows}
    return {"error": f"no result within {WAIT_S} s"}


def ask(api, **statement):
    try:
        told = call(f"{api}/statements", {name: value for name, value in statement.items() if value})
        if told.get("job"):
            return result(api, told["job"])
        return {"rows": len(told["rows"] or []), "values": told["rows"]}
    except urllib.error.HTTPError as refusal:
        return json.load(refusal)


def comparisons(api, expected):
    """Yields a name, this version's answer, and the fields that the answer must have."""
    listed = {job["id"]: {**job, "sql": job["sql"][:100], "error": job["error"] and job["error"][:200]}
              for job in call(f"{api}/jobs?limit=200")["jobs"]}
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


def check(unpacked, kind):
    expected = json.loads((unpacked / f"expect-{kind}.json").read_text(encoding="utf-8"))
    right = wrong = 0
    with contextlib.ExitStack() as cleanup:
        api = start_cluster(cleanup, unpacked / kind, expected["made_ms"])
        for name, answer, wanted in comparisons(api, expected):
            if all(answer.get(field) == value for field, value in wanted.items()):
                right += 1
            else:
                wrong += 1
                print(f"WRONG {name}\n  got    {str(answer)[:600]}\n  wanted {str(wanted)[:600]}")
    print(f"{kind}: {right} right, {wrong} wrong", flush=True)
    return wrong == 0


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    # If the launcher has to build, it does so here, by the real clock.
    subprocess.run([LAUNCHER, "--version"], env=ENVIRONMENT, stdout=subprocess.DEVNULL, check=True)
    with contextlib.ExitStack() as cleanup:
        unpacked = Path(cleanup.enter_context(tempfile.TemporaryDirectory())) / NAME
        subprocess.run(["tar", "xzf", HERE / f"{NAME}.tar.gz", "-C", unpacked.parent], check=True)
        if not FILES.exists():
            cleanup.callback(shutil.rmtree, FILES)
            for files in ("data", "rocksdb/out", "etcd/out"):
                shutil.copytree(unpacked / files, FILES / files)
        passed = [check(unpacked, kind) for kind in ("rocksdb", "etcd")]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
