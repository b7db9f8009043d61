#!/usr/bin/env python3
"""Soak test of a release. Three members and four holders of the old program serve objects, a queue, a graph and a
database app, and are killed at random. In the first half they get the new program one by one, then a stack and a key
rotation. Nothing acknowledged may be lost, and resources may grow by at most 20 % from half time to the end. n1 and h1
are not killed after their upgrade, since a restart would hide a leak. It needs boto3 and what ../stacks/images.py
names; the variables are those of eng/drill.sh."""
import argparse
import concurrent.futures
import contextlib
import os
import random
import shutil
import signal
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Sequence
from pathlib import Path

sys.path.extend(str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks"))
from account import HOLDERS, Account
from images import HERE as STACKS, publish
from layers import registry
from network import HERE as DATABASES, NODES, Unavailable, require, say, wait_for
from platforms import REGISTRY_PORT
from projects import Notes
from workloads import Database, Graph, Objects, Queue, Stack, Workload

SURVIVORS = ("n1", "h1")
GROWTH_MAX = 1.2
SAMPLES = 15
CLIENTS_MAX = 16
Usage = dict[tuple[str, str], float]  # By process and resource.


class Soak:
    def __init__(self, account: Account, options: argparse.Namespace) -> None:
        self.account, self.options = account, options
        self.random = random.Random(options.seed)
        self.pool, self.stopping = concurrent.futures.ThreadPoolExecutor(CLIENTS_MAX), threading.Event()
        self.clients: dict[Workload, concurrent.futures.Future[None]] = {}
        self.kills, self.started = 0, 0.0

    def run(self) -> None:
        key = self.account.create()
        self.account.insist("app", "deploy", DATABASES / "app", "--name", "drill", "--public", "--database")
        self.started = time.monotonic()
        self.add_client(Database())
        self.add_client(Objects(key))
        self.add_client(Queue(key))
        self.add_client(Graph(key))
        self.kill_until(0.1, NODES + HOLDERS)
        self.upgrade()
        victims = [name for name in NODES + HOLDERS if name not in SURVIVORS]
        self.kill_until(0.4, victims)
        half = self.measure_until(0.5)
        self.kill_until(0.9, victims)
        end = self.measure_until(1)
        self.check_data()
        compare(half, end)

    def add_client(self, workload: Workload) -> None:
        def work() -> None:
            while not self.stopping.wait(self.options.pause):
                with contextlib.suppress(Unavailable):
                    workload.step()
        self.clients[workload] = client = self.pool.submit(work)
        wait_for(f"the first write of {type(workload).__name__}", lambda: workload.acknowledged or client.done())

    def progress(self) -> str:
        return ", ".join(f"{type(one).__name__} {one.acknowledged}" for one in self.clients)

    def seconds_until(self, share: float) -> float:
        return self.started + 60 * float(self.options.minutes) * share - time.monotonic()

    def serve(self, seconds: float) -> None:
        """A client ends early only with a failure."""
        ended, _ = concurrent.futures.wait(self.clients.values(), max(seconds, 0), concurrent.futures.FIRST_COMPLETED)
        for client in ended:
            client.result()
        self.account.require_running()

    def kill_until(self, share: float, victims: Sequence[str]) -> None:
        while (pause := self.random.uniform(20, 120)) < self.seconds_until(share):
            self.serve(pause)
            name = self.random.choice(victims)
            say(f"killing {name}; acknowledged so far: {self.progress()}")
            program = self.account.kill(name)
            self.kills += 1
            self.serve(self.random.uniform(0, 40))
            self.account.start(name, program)
            self.account.wait_until_ready()

    def upgrade(self) -> None:
        account, words = self.account, self.account.work / "words"
        account.program = self.options.new
        for name in ("n1", "h1", "h2", "n2", "h3", "h4", "n3"):
            say(f"upgrading {name}")
            account.upgrade(name)
            account.wait_until_ready()
            self.serve(self.options.minutes / 6)
        account.insist("upgrade", "finish")
        with registry(self.options.store, REGISTRY_PORT):
            account.insist("app", "deploy", STACKS / "notes/compose.yaml", "--public")
        self.add_client(Stack())
        words.touch(0o600)
        words.write_text(account.quil("account", "phrase", "--new"))
        account.insist("account", "rotate", "--yes", "--phrase-file", words)
        say("upgraded, deployed the stack, and rotated the key")
        require(self.seconds_until(0.5) > 0, "that took more than the first half; raise --minutes")

    def measure_until(self, share: float) -> Usage:
        """The median of each resource of each process under load, once the last restart has settled. Apps cost their
        member threads and files, and move with the kills, so n1 is always measured without them."""
        self.account.insist("server", "drain", "n1")
        before = {one: one.acknowledged for one in self.clients}
        self.serve(self.seconds_until(share - 0.04))
        samples: dict[tuple[str, str], list[int]] = {}
        for left in range(SAMPLES, 0, -1):
            self.serve(self.seconds_until(share) / left)
            for name in NODES + HOLDERS:
                for resource, value in self.account.usage_of(name).items():
                    samples.setdefault((name, resource), []).append(value)
        require(all(one.acknowledged > count for one, count in before.items()), f"a client is stuck: {self.progress()}")
        self.account.insist("server", "resume", "n1", "--no-move")
        say(f"the holders list {sum(one['usedBytes'] for one in self.account.storage()['holders']) >> 20} MiB")
        return {key: statistics.median(values) for key, values in samples.items()}

    def check_data(self) -> None:
        self.stopping.set()
        for workload, client in self.clients.items():
            client.result()
            workload.check_all()
        self.account.require_healthy_storage()
        say(f"nothing was lost in {self.kills} kills; acknowledged writes: {self.progress()}")


def compare(half: Usage, end: Usage) -> None:
    grown = []
    groups: dict[str, Sequence[str]] = {"members": NODES, "holders": HOLDERS, **{name: [name] for name in SURVIVORS}}
    for title, names in groups.items():
        for resource in (resource for name, resource in half if name == names[0]):
            before, after = (sum(usage[name, resource] for name in names) for usage in (half, end))
            say(f"{title:8} {resource:8} {before:5} at half time, {after:5} at the end: {after / before:.2f}")
            if after > GROWTH_MAX * before:
                grown.append(f"{resource} of {title}")
    require(not grown, f"grown by over 20 %: {', '.join(grown)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the quil executable of the last release")
    parser.add_argument("new", help="that of the unpacked archive")
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--pause", type=float, default=1, help="seconds between the writes of each client")
    parser.add_argument("--seed", type=int, default=1, help="selects the kills")
    parser.add_argument("--sources", type=Path, required=True, help="the images' entry scripts")
    parser.add_argument("--store", type=lambda path: Path(path).resolve(), default="artifacts/images")
    options = parser.parse_args()
    publish(Notes.images.split(), options.sources, options.store, REGISTRY_PORT)
    os.environ["QUIL_REGISTRY_MIRROR"] = f"http://127.0.0.1:{REGISTRY_PORT}"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    account = Account(Path(tempfile.mkdtemp(prefix="quil-soak-")), options.old)
    say(f"the home and the logs are in {account.work}")
    soak = Soak(account, options)
    try:
        soak.run()
    finally:
        soak.stopping.set()
        for name in list(account.processes):
            account.kill(name)
    if not os.environ.get("KEEP"):
        shutil.rmtree(account.work)
    say("passed")


if __name__ == "__main__":
    main()
