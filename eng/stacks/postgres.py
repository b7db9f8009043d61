#!/usr/bin/env python3
"""Maintains the PostgreSQL of an app that writes all the time: upgrades from Debian's 15 to conda-forge's 18 that fail
and succeed, a new password, dumps, the undo, and restores from a backup and after a removal. pg_amcheck checks the
upgraded data. It needs root, gosu, micromamba, the tools of .ci/run, and the entry script of the official image."""
import argparse
import contextlib
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from images import HERE, publish
from layers import registry
from network import APPS, NODES, QUIL, Network, Unavailable, port_of, request, require, running, say, wait_for
from platforms import REGISTRY_PORT

APP, ODD = "ledger", "it's \"odd\" = ü"
CONTENTS = """
CREATE ROLE reader LOGIN PASSWORD 'secret';
CREATE TABLE orders AS SELECT n AS id, md5(n::text) AS note FROM generate_series(1, :rows) n;
ALTER TABLE orders ADD PRIMARY KEY (id);
CREATE INDEX ON orders (note);
GRANT SELECT ON orders TO reader;
SELECT lo_from_bytea(4242, 'large');
ALTER SYSTEM SET work_mem = '7MB';
CREATE DATABASE :"odd";
"""
FINGERPRINT = """SELECT md5(string_agg(note, '' ORDER BY id)), encode(lo_get(4242), 'escape'),
has_table_privilege('reader', 'orders', 'SELECT'), (SELECT count(*) FROM pg_database) FROM orders"""


class Drill:
    def __init__(self, network: Network, work: Path) -> None:
        self.network, self.work = network, work
        self.numbers = itertools.count(1)
        self.acknowledged: set[int] = set()
        self.fingerprint = ""

    def quil(self, words: str, *more: object, stdin: bytes = b"", fails: str = "") -> bytes:
        """With `fails`, the command must fail with a message that matches it."""
        started = time.monotonic()
        done = subprocess.run([*QUIL, "--home", self.network.home, "--timeout", "120", *words.split(), *map(str, more)],
                              input=stdin, capture_output=True)
        errors = done.stderr.decode(errors="replace")
        say(f"quil {words}: exit code {done.returncode} after {time.monotonic() - started:.1f} s\n{errors}".strip())
        require((done.returncode != 0) == bool(fails) and re.search(fails, errors, re.DOTALL), f"expected '{fails}'")
        return done.stdout

    def deploy(self, version: int, *flags: str, fails: str = "") -> None:
        self.quil("app deploy --public", HERE / APP, f"--with=example/postgres:{version}", *flags, fails=fails)

    def sql(self, statements: str, *options: str, app: str = APP) -> str:
        return self.quil(f"app postgres psql {app} -- -XAtq -v ON_ERROR_STOP=1", *options,
                         stdin=statements.encode()).decode().strip()

    def ask(self, number: int | None = None) -> list[int]:
        body = None if number is None else str(number)
        return list(json.loads(request(port_of("n1", APPS), "/", body, {"Host": f"{APP}.localhost"}, timeout=70)))

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        def write() -> None:
            while not done.wait(0.2):
                with contextlib.suppress(Unavailable):
                    self.acknowledged.add(self.ask(next(self.numbers))[1])
        done, before = threading.Event(), len(self.acknowledged)
        (writer := threading.Thread(target=write)).start()
        try:
            wait_for("a write", lambda: len(self.acknowledged) > before)
            yield
            before = len(self.acknowledged)
            wait_for("a later write", lambda: len(self.acknowledged) > before)
        finally:
            done.set()
            writer.join()

    def verify(self, major: int) -> None:
        version, *numbers = wait_for("the app", self.ask)
        require(version == major, f"PostgreSQL {version} runs instead of {major}")
        require(self.acknowledged <= set(numbers), f"lost writes: {self.acknowledged - set(numbers)}")
        require(self.sql(FINGERPRINT) == self.fingerprint, "the data has changed")
        say(f"PostgreSQL {major} has all {len(self.acknowledged)} acknowledged writes")

    def fill(self, rows: int) -> None:
        self.deploy(15)
        self.sql(CONTENTS, "-v", f"rows={rows}", "-v", f"odd={ODD}")
        self.fingerprint = self.sql(FINGERPRINT)

    def fail_to_upgrade(self) -> None:
        # PostgreSQL 17 has removed that column.
        started = self.sql("CREATE VIEW old AS SELECT checkpoints_timed FROM pg_stat_bgwriter;"
                           "SELECT pg_postmaster_start_time()")
        self.deploy(18, fails="has the data of PostgreSQL 15")
        self.quil(f"app postgres upgrade {APP} 18", fails="checkpoints_timed.*is unchanged")
        now = self.sql("DROP VIEW old; INSERT INTO refused VALUES (18); SELECT pg_postmaster_start_time()")
        require(now == started, "a refused upgrade has restarted the database")
        with self.writing():
            self.quil(f"app postgres upgrade {APP} 18", fails="does not run on PostgreSQL 18")
        self.verify(15)
        self.sql("DELETE FROM refused")

    def upgrade(self) -> None:
        before = json.loads(self.quil(f"app volume show {APP} -o json"))["position"]
        with self.writing():
            self.quil(f"app postgres upgrade {APP} 18")
        self.verify(18)
        require(self.sql("SHOW work_mem") == "7MB", "a setting is lost")
        require(b"upgrade" not in self.quil("app volume ls"), "a branch is left")
        self.quil(f"app run {APP} --service postgres -- pg_amcheck --all --install-missing --heapallindexed")
        self.quil(f"app volume restore {APP} --at position:{before}", fails="from PostgreSQL 15")

    def change_password(self) -> None:
        def login(password: str, fails: str = "") -> None:
            self.quil(f"app run {APP} --service postgres -- env PGPASSWORD={password} psql -h postgres -c", "SELECT",
                      fails=fails)
        old = self.quil(f"app run {APP} -- printenv PGPASSWORD").decode().strip()
        login(old)
        with self.writing():
            self.quil(f"app postgres password {APP}")
        login(old, fails="password authentication failed")
        self.verify(18)

    def dump_and_load(self) -> None:
        dump = self.quil(f"app postgres dump {APP}")
        self.quil(f"app postgres load {APP}", stdin=b"DELETE FROM entries; DELETE FROM orders;")
        self.quil(f"app postgres load {APP}", stdin=dump[:len(dump) // 2], fails="end of file")
        self.quil(f"app postgres load {APP}", fails="empty")
        self.quil(f"app postgres load {APP}", stdin=dump)
        self.sql("GRANT SELECT ON orders TO reader")
        self.verify(18)

    def restore(self) -> None:
        self.quil("backup schedule", self.work / "backups")
        self.quil("backup now")
        self.sql("DELETE FROM entries; DROP TABLE orders")
        self.quil(f"backup restore --app {APP}")
        self.verify(18)
        self.quil(f"app rm {APP} --with-data")
        self.quil(f"app undelete {APP}")
        self.deploy(18, "--adopt-data")
        self.verify(18)
        self.quil(f"app rm {APP} --purge")
        self.quil(f"backup restore --app {APP}")
        self.verify(18)

    def undo(self) -> None:
        self.quil(f"app postgres upgrade {APP} 18")
        self.ask(later := next(self.numbers))
        self.quil(f"app postgres upgrade {APP} --undo")
        self.verify(15)
        require(later not in self.ask()[1:], "the undo has kept a later write")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sources", type=Path, required=True, help="the entry scripts; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the images")
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--nodes", type=int, default=len(NODES), choices=(1, len(NODES)))
    options = parser.parse_args()
    store = options.store.resolve()
    publish(["postgres15", "postgres18"], options.sources, store, REGISTRY_PORT)
    os.environ["QUIL_REGISTRY_MIRROR"] = f"http://127.0.0.1:{REGISTRY_PORT}"
    with (tempfile.TemporaryDirectory(prefix="quil-postgres-") as work, registry(store, REGISTRY_PORT),
          running(app=(), nodes=NODES[:options.nodes]) as network):
        drill = Drill(network, Path(work))
        drill.fill(options.rows)
        for step in (drill.fail_to_upgrade, drill.undo, drill.upgrade, drill.change_password, drill.dump_and_load,
                     drill.restore):
            step()
    say("PASSED")


if __name__ == "__main__":
    main()
