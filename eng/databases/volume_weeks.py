#!/usr/bin/env python3
"""Takes a volume with large files, small files and a busy PostgreSQL through four weeks: kills, a rolling restart, a
branch, a key rotation, and a restore from the backup. It needs eight times --size of disk space.
The variables are those of network.py."""
import argparse
import contextlib
import functools
import shutil
import signal
import threading
import time
from collections.abc import Callable, Iterator

from network import Unavailable, require, running, say, wait_for
from volume_home import MIB, VolumeHome, members, seconds_of

APP, BRANCH = "site", "preview"
LARGE_BYTES, MEMORY_GOAL = 32 * MIB, 600 * MIB


@contextlib.contextmanager
def repeating(step: Callable[[], None], pause: float) -> Iterator[None]:
    def repeat() -> None:
        while not done.wait(pause):
            with contextlib.suppress(Unavailable):
                step()

    done = threading.Event()
    (thread := threading.Thread(target=repeat, daemon=True)).start()
    try:
        yield
    finally:
        done.set()
    thread.join()


class Drill:
    def __init__(self, home: VolumeHome) -> None:
        self.home, self.rows, self.peak = home, 0, 0

    def insert(self) -> None:
        self.home.post(APP, "postgresql", "write", 0, self.rows + 1, 2000)
        self.rows += 1

    def measure(self) -> None:
        self.peak = max(self.peak, *map(self.home.memory, self.home.nodes))

    def check_rows(self, app: str, rows: int) -> None:
        require(self.home.call(app, "postgresql", "count", 0, rows) == rows, f"{app} has lost acknowledged rows")
        require(not (damage := self.home.call(app, "postgresql", "find_damage")), damage)

    def kills(self) -> None:
        for _ in range(2):
            self.home.restart(self.home.primary(APP), signal.SIGKILL)

    def rolling_restart(self) -> None:
        for node in self.home.nodes:
            self.home.wait_for_standbys()
            copies = self.home.folder / node / "data/apps/volumes"
            require(node != self.home.primary(APP) or any(copies.glob("*/*")), f"the working copy is not in {copies}")
            say(f"{node} stopped in {seconds_of(functools.partial(self.home.end, node, signal.SIGTERM)):.0f} s")
            left = {path.name for path in copies.glob("*/*")}
            require(left <= {"encrypted"}, f"{node} has left plain files: {left}")
            self.home.start(node)
            self.home.wait_until_ready()

    def branch(self) -> None:
        """Only the branch keeps the first folder."""
        home, rows = self.home, self.rows
        home.branch(APP, BRANCH)
        home.shell(APP, "rm -rf folder0")
        del home.digests[APP]["folder0"]
        home.insist("app", "volume", "prune", APP)
        home.check_files(BRANCH)
        self.check_rows(BRANCH, rows)
        home.quil("app", "rm", BRANCH, "--purge")

    def rotation(self) -> None:
        (words := self.home.work / "words").write_text(self.home.quil("account", "phrase", "--new"))
        self.home.insist("account", "rotate", "--yes", "--phrase-file", words)

    def restore(self) -> None:
        home = self.home
        home.backup.mkdir()
        home.insist("backup", "schedule", home.backup, "--every", "31d")
        home.insist("backup", "now")
        for node in home.nodes:
            home.end(node, signal.SIGTERM)
        shutil.rmtree(home.folder)
        home.quil("backup", "restore", home.backup, "--phrase-file", home.work / "words")
        home.nodes = home.nodes[:1]
        with running(app=(), nodes=home.nodes, home=str(home.folder)) as network:
            home.processes["n1"] = network.up
            home.insist("backup", "resume")
            home.check_files(APP)
            self.check_rows(APP, self.rows)

    def run(self, mebibytes: int, files: int, rate: float) -> None:
        home = self.home
        home.deploy(APP)
        with repeating(self.insert, 1 / rate):
            wait_for("PostgreSQL", lambda: self.rows)
            home.fill(APP, mebibytes * MIB // LARGE_BYTES, LARGE_BYTES)
            home.fill(APP, files, 1000)
            for event in self.kills, self.rolling_restart, self.branch, self.rotation:
                say(f"{self.rows} rows, {self.peak // MIB} MiB at the peak; next week: {event.__name__}")
                home.pass_week(APP)
                event()
                self.check_rows(APP, self.rows)
                time.sleep(5)
            home.check_files(APP)
        say(home.quil("app", "disk"))
        self.restore()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=4096, help="MiB in large files")
    parser.add_argument("--files", type=int, default=100_000, help="number of small files")
    parser.add_argument("--rate", type=float, default=100, help="most transactions a second")
    options = parser.parse_args()
    with members(3, has_weeks=True) as three, repeating((drill := Drill(three)).measure, 1):
        drill.run(options.size, options.files, options.rate)
    say(f"all files and {drill.rows} rows are intact; a node with its helpers took at most {drill.peak // MIB} MiB")
    require(drill.peak < MEMORY_GOAL, f"the goal is {MEMORY_GOAL // MIB} MiB")
    say("PASSED")
