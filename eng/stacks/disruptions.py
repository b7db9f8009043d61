"""Kills and partitions the primary of a stack."""
import contextlib
import random
import socket
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from faults import kill, others, partition
from network import Unavailable, require, say, wait_for
from platforms import SINK_PORT, TCP_PORT, TUNNEL_PORT, Nodes
from projects import Notes, Store

# The app reaches the drill by this machine's name, since each service has a loopback of its own.
SINK_NAME = socket.gethostname()
PARTITION_DELAY = 2  # Nodes apply a partition in the background.


class Writer:
    """Never repeats a number, so no later write can hide a loss."""

    def __init__(self, store: Store) -> None:
        self.store, self.number, self.error = store, 0, Unavailable()
        self.acknowledged: set[int] = set()

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        stop = threading.Event()
        with ThreadPoolExecutor() as pool:
            work = pool.submit(self.repeat, stop)
            try:
                yield
            finally:
                stop.set()
                work.result()

    def repeat(self, stop: threading.Event) -> None:
        while not stop.wait(random.uniform(0, self.store.pause)):
            self.number += 1
            try:
                self.store.write(self.number)
                self.acknowledged.add(self.number)
            except Unavailable as error:
                self.error = error
                stop.wait(1)

    def wait_for_writes(self) -> None:
        """Two in a row, because a project can have two kinds."""
        first = self.number + 1

        def has_written() -> bool:
            if not any({one, one + 1} <= self.acknowledged for one in range(first, self.number)):
                raise self.error
            return True
        wait_for("writes", has_written)

    def verify(self) -> str:
        lost = self.acknowledged - wait_for("the stored numbers", self.store.read)
        require(not lost, f"acknowledged writes are lost: {sorted(lost)}")
        return f"all {len(self.acknowledged)} acknowledged writes are there"


def kill_primary(nodes: Nodes, writer: Writer) -> str:
    primary = nodes.primary()
    nodes.entry = random.choice(others(primary))
    with writer.writing():
        writer.wait_for_writes()
        with kill(nodes.network, primary):
            began = time.monotonic()
            writer.wait_for_writes()
            outage = time.monotonic() - began
    wait_for(primary, lambda: nodes.network.is_ready(primary))
    return f"killed {primary}; writes resumed after {outage:.0f} s; {writer.verify()}"


def partition_primary(nodes: Nodes, notes: Notes, writer: Writer) -> None:
    """The app keeps sending the time on open connections. No time from after the partition may arrive."""
    latest: dict[str, float] = {}

    def listen(way: str, connection: socket.socket) -> None:
        with connection, contextlib.suppress(OSError):
            for line in connection.makefile():
                if line.startswith("time "):
                    latest[way] = float(line.split()[1])

    primary = nodes.entry = nodes.primary()
    with socket.create_server((SINK_NAME, SINK_PORT)) as sink, nodes.forward("app:9000"):
        notes.http(f"/times/{SINK_NAME}/{SINK_PORT}")
        sink.settimeout(60)
        ports = {"HTTP": nodes.port, "a tunnel": TUNNEL_PORT, "a published port": TCP_PORT}
        ways = {way: socket.create_connection(("127.0.0.1", port)) for way, port in ports.items()}
        ways["HTTP"].sendall(f"GET /times HTTP/1.0\r\nHost: {notes.host}\r\n\r\n".encode())
        ways["an outbound connection"] = sink.accept()[0]
        for way in ways.items():
            threading.Thread(target=listen, args=way, daemon=True).start()
        wait_for("the time on each connection", lambda: len(latest) == len(ways))
        nodes.entry = others(primary)[0]
        with writer.writing(), partition(nodes.network, primary):
            began = time.time()
            time.sleep(PARTITION_DELAY)
            writer.wait_for_writes()
        wait_for(primary, lambda: nodes.network.is_ready(primary))
        say(f"partitioned {primary}; {writer.verify()}")
    for name, sent in latest.items():
        say(f"the last line by {name} was written {sent - began:+.1f} s from the partition")
        require(sent < began + PARTITION_DELAY, "a partitioned primary has sent something")
