"""Hosts on a network of their own, which reach the servers through NAT and cannot be reached from there."""
import contextlib
import itertools
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from machines import Server, ip
from network import descendants, read_proc

PREFIX = "198.51.100"
ROUTER = f"{PREFIX}.254"
SIGNAL = "start-stop-daemon --stop --pidfile /run/quil-host.pid --signal"


def shell(line: str) -> None:
    subprocess.run(["sh", "-ec", line], check=True, stdout=subprocess.DEVNULL)


def start_router() -> None:
    """Like many routers, it drops the packets of a connection that it does not know, and tells nobody. The servers'
    own connections are spared: Linux may pass bridged packets through FORWARD, and they may be older than the rules."""
    ip("link add name office address 02:00:00:00:00:02 up type bridge", f"address add {ROUTER}/24 dev office")
    shell(f"iptables -t nat -A POSTROUTING -s {PREFIX}.0/24 -o lan -j MASQUERADE; "
          "for way in INPUT 'FORWARD -i office'; do iptables -A $way -m conntrack --ctstate INVALID -j DROP; done; "
          "iptables -A FORWARD -i office -o office -j DROP; "
          "sysctl net.ipv4.ip_forward=1 net.netfilter.nf_conntrack_tcp_loose=0")


def forget_connections() -> None:
    shell(f"conntrack --delete --src {PREFIX}.0/24 2>&1")


def content_of(path: Path) -> bytes:
    with contextlib.suppress(FileNotFoundError):
        if path.is_file() and not path.is_symlink():
            return path.read_bytes()
    return b""


def memory_of(pid: int) -> Iterator[bytes]:
    """Only the regions that have pages. A process may end, or unmap one, meanwhile."""
    for start, end in re.findall(r"(?m)^(\w+)-(\w+) rw.*\n(?:[A-Z].*\n){3}Rss: +[1-9]", read_proc(pid, "smaps")):
        with contextlib.suppress(OSError), open(f"/proc/{pid}/mem", "rb", buffering=0) as memory:
            memory.seek(int(start, 16))
            yield memory.read(int(end, 16) - int(start, 16))


class Host(Server):
    def __init__(self, work: Path, number: int) -> None:
        super().__init__(work, number, bridge="office", address=f"{PREFIX}.{number}")
        self.run(f"ip route add default via {ROUTER}")

    @property
    def name(self) -> str:
        """Of its folder and its service. The network knows it as h1, h2 and so on."""
        return "host"

    def start_node(self) -> None:
        self.run("quil host join --yes --quiet")

    def search(self, markers: list[bytes]) -> set[bytes]:
        """Those that are on its disk, or in the writable memory of any of its processes."""
        files = map(content_of, (self.folder / "disk").rglob("*"))
        memory = itertools.chain.from_iterable(map(memory_of, descendants(self.boot.pid)))
        return {marker for content in itertools.chain(files, memory) for marker in markers if marker in content}

    @contextlib.contextmanager
    def killed(self) -> Iterator[None]:
        self.kill()
        yield
        self.reconnect()
        self.start_node()

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        """Its apps run on."""
        self.run(f"{SIGNAL} STOP")
        yield
        self.run(f"{SIGNAL} CONT")

    @contextlib.contextmanager
    def partitioned(self) -> Iterator[None]:
        self.drop_packets()
        yield
        self.reconnect()
