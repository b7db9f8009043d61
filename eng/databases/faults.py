#!/usr/bin/env python3
"""Kills, freezes and partitions real nodes while clients write and read an app's database through all of them.
After each fault, every acknowledged row must be there, integrity_check must pass, and one app process must be left.
No read may miss a row that any client had seen before. network.py lists the environment variables."""
import argparse
import contextlib
import itertools
import os
import random
import signal
import statistics
import threading
import time

from network import NODES, Unavailable, require, running, say, sql, wait_for

WRITERS = 2 * len(NODES)
REQUEST_SECONDS = 3
SCHEMA = (
    "create table entries (writer, number, text, primary key (writer, number))",
    "create table blobs (writer primary key, content)",
)


class Clients:
    """Each writer inserts the numbers 1, 2, 3 and so on, and repeats one until it is acknowledged."""

    def __init__(self, rate):
        self.pause = WRITERS / rate
        self.acknowledged, self.seen = [0] * WRITERS, [0] * WRITERS
        self.last_write = dict.fromkeys(NODES, 0)  # When the last acknowledged write through a node began.
        self.reads = self.stale_reads = 0
        self.lock = threading.Lock()
        for writer in range(WRITERS):
            threading.Thread(target=self.repeat, args=(self.write, writer), daemon=True).start()
        for node in NODES:
            threading.Thread(target=self.repeat, args=(self.read, node), daemon=True).start()

    def repeat(self, action, argument):
        while True:
            try:
                action(argument)
                time.sleep(random.uniform(0, 2 * self.pause))
            except Unavailable:
                time.sleep(0.25)

    def write(self, writer):
        node, number, began = NODES[writer % len(NODES)], self.acknowledged[writer] + 1, time.monotonic()
        size = 200_000 if number % 100 == 0 else 100  # Some batches are too large for a row.
        sql(node, "begin", f"insert or ignore into entries values ({writer}, {number}, hex(randomblob(20)))",
            f"replace into blobs values ({writer}, randomblob({size}))", "commit", timeout=REQUEST_SECONDS)
        self.acknowledged[writer], self.last_write[node] = number, began

    def read(self, node):
        expected = list(map(max, self.acknowledged, self.seen))
        queries = (f"select coalesce(max(number), 0) from entries where writer = {one}" for one in range(WRITERS))
        found = [rows[0][0] for rows in sql(node, *queries, timeout=REQUEST_SECONDS)[1]]
        with self.lock:
            self.reads += 1
            self.stale_reads += any(number < least for number, least in zip(found, expected))
            self.seen = list(map(max, self.seen, found))

    def try_read(self, node):
        with contextlib.suppress(Unavailable):
            self.read(node)

    def wait_for_writes(self, nodes):
        since = time.monotonic()
        wait_for(f"writes through {nodes}", lambda: all(self.last_write[node] > since for node in nodes))

    def verify(self):
        """Returns the primary, and how many acknowledged rows are missing."""
        expected = list(self.acknowledged)
        queries = [f"select count(*) from entries where writer = {writer} and number <= {number}"
                   for writer, number in enumerate(expected)]
        primary, (integrity, *counts) = sql(random.choice(NODES), "pragma integrity_check", *queries)
        require(integrity == [["ok"]], f"integrity_check: {integrity}")
        return primary, sum(expected) - sum(rows[0][0] for rows in counts)


def others(node):
    return [one for one in NODES if one != node]


# A fault lasts until writes succeed through the other two nodes.
@contextlib.contextmanager
def kill(network, node):
    network.kill(node)
    yield
    network.quil("lab", "restart", node)


@contextlib.contextmanager
def freeze(network, node):
    pid = network.pid_of(node)
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


@contextlib.contextmanager
def partition(network, node):
    network.quil("lab", "partition", f"{node}|{','.join(others(node))}")
    time.sleep(0.5)  # The nodes apply it in the background.
    yield
    network.quil("lab", "heal")


@contextlib.contextmanager
def kill_and_restart(network, node):
    with kill(network, node):
        pass
    yield


@contextlib.contextmanager
def freeze_briefly(network, node):
    with freeze(network, node):
        time.sleep(random.uniform(0.2, 5))
    yield


@contextlib.contextmanager
def kill_app_on(network, _):
    for pid in network.app_pids():
        os.kill(pid, signal.SIGKILL)
    yield


PLAN = (
    (kill, "primary"), (freeze, "primary"), (partition, "primary"), (kill_app_on, "primary"), (freeze, "replica"),
    (kill_and_restart, "primary"), (partition, "replica"), (kill, "primary"), (freeze_briefly, "primary"),
    (kill, "replica"),
)


def inject(network, clients, fault, node):
    """Returns the seconds until service resumed."""
    began = time.monotonic()
    with fault(network, node):
        clients.wait_for_writes(others(node))
        outage = time.monotonic() - began
        # This read reaches a deposed primary before it can learn of its successor.
        threading.Thread(target=clients.try_read, args=(node,), daemon=True).start()
        time.sleep(0.1)
    clients.wait_for_writes(NODES)
    wait_for(node, lambda: network.is_ready(node))
    wait_for("a single app process", lambda: len(network.app_pids()) == 1)
    return outage


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--faults", type=int, default=200)
    parser.add_argument("--rate", type=float, default=40, help="writes per second, of all writers together")
    parser.add_argument("--gate-off", action="store_true", help="switch the output gate off, and expect lost rows")
    options = parser.parse_args()
    with running(f"quil.apps.output-gate={'off' if options.gate_off else 'on'}") as network:
        primary, _ = sql(NODES[0], *SCHEMA)
        clients, outages, lost = Clients(options.rate), [], 0
        for number, (fault, role) in zip(range(1, options.faults + 1), itertools.cycle(PLAN)):
            time.sleep(random.uniform(0.5, 1.5))
            node = primary if role == "primary" else random.choice(others(primary))
            outages.append(inject(network, clients, fault, node))
            primary, lost = wait_for("the check", clients.verify)
            say(f"{number}. {fault.__name__.replace('_', ' ')} {role} {node}: resumed on {primary} after "
                f"{outages[-1]:.1f} s; {lost} of {sum(clients.acknowledged)} rows lost, "
                f"{clients.stale_reads} of {clients.reads} reads stale")
            require(options.gate_off or lost + clients.stale_reads == 0, "a row was lost, or a read was stale")
        require(lost or not options.gate_off, "no loss was found although the gate is off")
    say(f"PASSED: service resumed after {statistics.median(outages):.1f} s (median), {max(outages):.1f} s at most")


if __name__ == "__main__":
    main()
