#!/usr/bin/env python3
"""Runs an app with PostgreSQL, three web instances and a worker on the members, and a linked app on a host. While
clients write through both, deploys, new secrets and broken versions must fail no request, and delay none. Kills of
the database's machine must then lose no acknowledged write. images.py says what the image needs, and
../databases/network.py lists the environment variables."""
import argparse
import contextlib
import functools
import itertools
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from images import HERE, publish
from layers import registry
from network import APPS, NODES, QUIL, Network, Unavailable, port_of, request, require, running, say, wait_for
from platforms import REGISTRY_PORT

FLAWS = ("migrate", "serve", "answer")


def fetch(node: str, app: str, path: str = "/", body: str | None = None) -> list[int]:
    return list(json.loads(request(port_of(node, APPS), path, body, {"Host": f"{app}.localhost"}, timeout=90)))


class Clients:
    """Every fourth writes through the linked app. No number is repeated, so no later write can hide a loss."""

    def __init__(self, nodes: Sequence[str], count: int, pause: float) -> None:
        self.nodes, self.count, self.pause = nodes, count, pause
        self.numbers = itertools.count(1)
        self.acknowledged: set[int] = set()
        self.failures: list[str] = []
        self.waits: list[float] = []

    def write(self, app: str) -> None:
        number, began = next(self.numbers), time.monotonic()
        try:
            fetch(self.nodes[number % len(self.nodes)], app, body=str(number))
            self.acknowledged.add(number)
        except Unavailable as error:
            self.failures.append(f"{app}: {error}")
            time.sleep(0.5)
        self.waits.append(time.monotonic() - began)

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        stop = threading.Event()

        def keep_writing(app: str) -> None:
            while not stop.wait(self.pause):
                self.write(app)

        threads = [threading.Thread(target=keep_writing, args=["shop" if one % 4 else "reports"], daemon=True)
                   for one in range(self.count)]
        for thread in threads:
            thread.start()
        try:
            self.await_writes()
            yield
        finally:
            stop.set()
        for thread in threads:
            thread.join()

    def await_writes(self) -> None:
        wanted = len(self.acknowledged) + 3 * self.count
        wait_for("some writes", lambda: len(self.acknowledged) >= wanted)

    @contextlib.contextmanager
    def undisturbed(self, what: str, delay_max: float) -> Iterator[None]:
        first = len(self.waits)
        yield
        self.await_writes()
        waits = self.waits[first:]
        say(f"{what}: the slowest of {len(waits)} requests took {max(waits):.2f} s")
        require(not self.failures, f"{len(self.failures)} requests failed, such as {self.failures[:3]}")
        require(max(waits) < delay_max, f"a request took more than {delay_max} s")

    def verify(self) -> None:
        for app in ("shop", "reports"):
            stored = wait_for(f"the rows of {app}", functools.partial(fetch, self.nodes[0], app))
            lost = self.acknowledged - set(stored)
            require(not lost, f"acknowledged writes are lost: {sorted(lost)}")
        wait_for("the worker", lambda: fetch(self.nodes[0], "shop", "/open") == [])
        say(f"all {len(self.acknowledged)} acknowledged writes are there")


class Shop:
    def __init__(self, network: Network, work: Path) -> None:
        self.network, self.folder, self.builds = network, work / "shop", itertools.count(1)
        shutil.copytree(HERE / "linked", self.folder)

    def attempt(self, *arguments: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run([*QUIL, "app", *arguments, "--home", self.network.home, "--timeout", "300"], input=text,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)

    def deploy(self, flaw: str = "none") -> None:
        settings = f"process.instances = 3\nvars {{ BUILD = {next(self.builds)}, FLAW = {flaw} }}\n"
        (self.folder / "app.conf").write_text(settings)
        done = self.attempt("deploy", str(self.folder), "--public", "--with", "postgres")
        require((done.returncode != 0) == (flaw in FLAWS), f"a deploy with the flaw {flaw}: {done.stdout}")

    def set_secret(self, value: str) -> None:
        done = self.attempt("secret", "set", "shop", "KEY", text=value)
        require(done.returncode == 0, done.stdout)

    def add_reports(self, pool: str) -> None:
        folder = shutil.copytree(HERE / "linked", self.folder.with_name("reports"))
        (folder / "Procfile").write_text("web: /usr/bin/python3 orders.py serve\n")
        wait_for("a host", lambda: pool == "members" or any(
            one["isConnected"] for one in json.loads(self.network.quil("host", "ls", "-o", "json"))["items"]))
        self.network.quil("app", "deploy", str(folder), "--public", "--pool", pool)
        self.network.quil("app", "link", "add", "reports", "shop", "--service", "postgres")
        self.network.quil("app", "restart", "reports")

    def primary(self) -> str:
        """Waits until all instances are ready, so that the members have the same plan."""
        def settled() -> list[str]:
            done = self.attempt("ps", "shop", "-o", "json")
            items = json.loads(done.stdout)["items"] if done.returncode == 0 else []
            is_ready = all(one["state"] == "ready" for one in items)
            return [one["node"] for one in items if is_ready and one["name"] == "stack.1"]
        return str(wait_for("the instances", settled)[0])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sources", type=Path, required=True, help="PostgreSQL's entry script; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the image")
    parser.add_argument("--clients", type=int, default=32)
    parser.add_argument("--pause", type=float, default=0.1, help="the seconds between the requests of a client")
    parser.add_argument("--deploys", type=int, default=20)
    parser.add_argument("--secrets", type=int, default=5)
    parser.add_argument("--broken", type=int, default=len(FLAWS), help="the number of versions that fail")
    parser.add_argument("--kills", type=int, default=5, help="with 0, there is only one member")
    parser.add_argument("--no-host", action="store_true", help="run the linked app on the members")
    parser.add_argument("--delay-max", type=float, default=1, help="in seconds; it needs an idle machine")
    options = parser.parse_args()
    store, nodes = options.store.resolve(), NODES if options.kills else NODES[:1]
    publish(["postgres"], options.sources, store, REGISTRY_PORT)
    os.environ["QUIL_REGISTRY_MIRROR"] = f"http://127.0.0.1:{REGISTRY_PORT}"
    with (tempfile.TemporaryDirectory(prefix="quil-links-") as work, registry(store, REGISTRY_PORT),
          running(app=(), nodes=nodes, flags=() if options.no_host else ("--hosts", "1")) as network):
        shop, clients = Shop(network, Path(work)), Clients(nodes, options.clients, options.pause)
        shop.deploy()
        shop.add_reports("members" if options.no_host else "web")
        say(f"PostgreSQL runs on {shop.primary()}")
        with clients.writing():
            for number in range(1, options.deploys + 1):
                with clients.undisturbed(f"deploy {number}", options.delay_max):
                    shop.deploy()
            for number in range(1, options.secrets + 1):
                with clients.undisturbed(f"secret {number}", options.delay_max):
                    shop.set_secret(f"value {number}")
            for flaw in itertools.islice(itertools.cycle(FLAWS), options.broken):
                with clients.undisturbed(f"a version that fails to {flaw}", options.delay_max):
                    shop.deploy(flaw)
            for number in range(1, options.kills + 1):
                network.kill(victim := shop.primary())
                clients.await_writes()
                network.restart(victim)
                wait_for(victim, functools.partial(network.is_ready, victim))
                say(f"kill {number}: PostgreSQL has moved from {victim} to {shop.primary()}")
        clients.verify()
    say("PASSED")


if __name__ == "__main__":
    main()
