"""Members with volume apps, for the drills that measure what those cost. Weeks pass with faketime."""
import collections
import contextlib
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from mishaps import Home
from network import (
    ADMIN,
    APPS,
    BASE_PORT,
    PATIENCE,
    VOLUME_APP,
    descendants,
    port_of,
    read_proc,
    request,
    require,
    say,
    wait_for,
)

MIB = 1 << 20
PHOTO = 3 * MIB


def field(pid: int, file: str, name: str) -> int:
    return sum(map(int, re.findall(rf"^{name}:\s*(\d+)", read_proc(pid, file), re.MULTILINE)))


def disk_use(folder: Path) -> int:
    return int(subprocess.run(["du", "-sxB1", folder], capture_output=True, text=True, check=False).stdout.split()[0])


def seconds_of(work: Callable[[], object]) -> float:
    started = time.monotonic()
    work()
    return time.monotonic() - started


class VolumeHome(Home):
    def __init__(self, work: Path, count: int) -> None:
        super().__init__(work, count)
        self.weeks, self.written_by_ended = 0, 0
        self.digests: dict[str, dict[str, str]] = collections.defaultdict(dict)

    @property
    def via(self) -> str:
        return next(node for node in self.nodes if self.processes[node].returncode is None)

    def start_all(self) -> None:
        for node in self.nodes:
            self.start(node)
        self.wait_until_ready()

    def end(self, node: str, how: signal.Signals) -> None:
        """Its counters are read last, since a node also writes while it stops."""
        process = self.processes[node]
        process.send_signal(how)
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        self.written_by_ended += field(process.pid, "io", "write_bytes")
        require(process.wait() == 0 or how != signal.SIGTERM, f"{node} did not finish its stop")

    def restart(self, node: str, how: signal.Signals = signal.SIGTERM) -> None:
        self.end(node, how)
        self.start(node)
        self.wait_until_ready()

    def insist(self, *words: object) -> str:
        for _ in range(3):
            if (done := self.attempt(*words)).returncode == 0:
                return done.stdout
            say(done.stderr)
            time.sleep(5)
        return self.quil(*words)

    def deploy(self, app: str) -> None:
        self.insist("app", "deploy", *VOLUME_APP, "--name", app, "--public")

    def post(self, app: str, *call: object, via: str = "") -> dict[str, Any]:
        host = {"Host": f"{app}.localhost"}
        return dict(json.loads(request(port_of(via or self.via, APPS), "/", json.dumps([call]), host, PATIENCE)))

    def call(self, app: str, *call: object) -> Any:
        return wait_for(f"{app} {call[:3]}", lambda: self.post(app, *call))["results"][0]

    def shell(self, app: str, script: str) -> str:
        code, output = self.call(app, "files", "shell", script)
        require(code == 0, f"{script}: {output}")
        return str(output)

    def primary(self, app: str) -> str:
        return str(wait_for(app, lambda: self.post(app, "files", "run_id"))["node"])

    def fill(self, app: str, count: int, size: int = PHOTO) -> str:
        """Returns the last of the new folders."""
        step, folder = max(1, min(2000, 24 * MIB // size)), ""
        for done in range(0, count, step):
            folder = f"folder{len(self.digests[app])}"
            self.digests[app][folder] = self.call(app, "files", "fill", folder, min(step, count - done), size)
        return folder

    def check_files(self, app: str) -> None:
        for folder, digest in self.digests[app].items():
            require(self.call(app, "files", "digest", folder) == digest, f"{folder} of {app} has changed")

    def branch(self, app: str, name: str) -> None:
        self.quil("app", "volume", "branch", app, name)
        self.deploy(name)
        self.digests[name] = dict(self.digests[app])

    def volumes(self) -> dict[str, Any]:
        token = {"Authorization": "Bearer " + (self.folder / self.via / "admin.token").read_text().strip()}
        page = wait_for("the volumes", lambda: request(port_of(self.via, ADMIN), "/api/v1/volumes", None, token, 30))
        return {one["app"]: one for one in json.loads(page)["items"]}

    def inodes(self, app: str, pattern: str) -> dict[str, int]:
        """By the path that the app sees."""
        lines = self.shell(app, f"stat -c '%n %i' {pattern}").splitlines()
        return {path: int(inode) for path, inode in map(str.split, lines)}

    def content_files(self, node: str) -> dict[int, Path]:
        """Those of a node's only working copy, by inode."""
        return {int(file.name): file for file in (self.folder / node).glob("data/apps/volumes/[0-9]*/content/*/*")
                if file.name.isdigit()}

    def own_pids(self, node: str) -> set[int]:
        """The node and its helpers, without the apps."""
        below = descendants(self.processes[node].pid)
        apps = [pid for pid, arguments in below.items() if arguments[1:2] == ["volume_server.py"]]
        return {self.processes[node].pid, *below}.difference(apps, *map(descendants, apps))

    def memory(self, node: str) -> int:
        return sum(field(pid, "status", "Rss(?:Anon|Shmem)") << 10 for pid in self.own_pids(node))

    def bytes_written(self) -> int:
        """Of the nodes and their direct children. A sandbox inherits the count of an app that has ended."""
        nodes = [self.processes[node].pid for node in self.nodes]
        helpers = [pid for node in nodes for pid in descendants(node) if field(pid, "status", "PPid") == node]
        return self.written_by_ended + sum(field(pid, "io", "write_bytes") for pid in nodes + helpers)

    def bytes_sent(self) -> int:
        """Over the open connections that have a node at both ends."""
        nodes = "|".join(str(self.processes[node].pid) for node in self.nodes)
        listing = subprocess.check_output(["ss", "-HOinpt", "state", "established"], text=True)
        ends = re.findall(rf":(\d+) +\S+:(\d+) +users:.*pid=(?:{nodes}),.*bytes_received:(\d+)", listing)
        pairs = {(local, remote) for local, remote, _ in ends}
        return sum(int(count) for local, remote, count in ends if (remote, local) in pairs)

    def processor_seconds(self) -> float:
        stats = (read_proc(pid, "stat").rpartition(")")[2] for node in self.nodes for pid in self.own_pids(node))
        return sum(int(ticks) for stat in stats for ticks in stat.split()[11:15]) / os.sysconf("SC_CLK_TCK")

    @contextlib.contextmanager
    def full_disks(self) -> Iterator[None]:
        """Another program takes all that new data may use of each small disk, and an eighth of the reserve."""
        fillers = [self.folder / node / "data/filler" for node in self.nodes]
        # The copies give up their caches in return.
        for pause in 5, 5, 0:
            for filler in fillers:
                disk = shutil.disk_usage(filler.parent)
                with filler.open("ab") as file:
                    file.write(bytes(max(0, disk.free - min(128 * MIB, disk.total // 4) * 7 // 8)))
            time.sleep(pause)
        yield
        for filler in fillers:
            filler.unlink()

    def fullest(self) -> int:
        return max(disk_use(self.folder / node / "data") for node in self.nodes)

    def wait_for_standbys(self) -> None:
        if len(self.nodes) > 1:
            wait_for("the standbys", lambda: all(one.get("isStandbyReady") for one in self.volumes().values()))

    def settle(self) -> None:
        def is_quiet() -> bool:
            before = self.bytes_written()
            time.sleep(4)
            return self.bytes_written() - before < 2 * MIB

        self.wait_for_standbys()
        wait_for("the members to stop writing", is_quiet)

    def pass_week(self, app: str) -> None:
        self.weeks += 1
        (self.work / "next-clock").write_text(f"+{170 * self.weeks}h")
        (self.work / "next-clock").replace(self.work / "clock")
        time.sleep(3)
        self.call(app, "files", "append", f"week {self.weeks}")
        time.sleep(5)


class KnownFiles:
    """Files of an app, and the content that its acknowledged writes have given them."""

    def __init__(self, home: VolumeHome, app: str) -> None:
        self.home, self.app = home, app
        self.contents: dict[str, bytearray] = {}

    def add(self, path: str, size: int) -> None:
        self.home.call(self.app, "files", "derive", path, size)
        self.contents[path] = bytearray(hashlib.shake_128(path.encode()).digest(size))

    def patch(self, path: str, offset: int, text: str) -> None:
        self.home.call(self.app, "files", "patch", path, offset, text)
        self.contents[path][offset:offset + len(text)] = text.encode()

    def check(self, *paths: str) -> None:
        """Checks all by default. A failed read is not repeated, so the app must be running."""
        for path in paths or self.contents:
            found = self.home.post(self.app, "files", "reread", path)["results"][0]
            require(found == hashlib.sha256(self.contents[path]).hexdigest(), f"{path} of {self.app} has changed")


def flip_bit(file: Path, offset: int) -> None:
    with file.open("r+b", 0) as opened:
        os.pwrite(opened.fileno(), bytes([os.pread(opened.fileno(), 1, offset)[0] ^ 1]), offset)


def use_fake_clock(work: Path) -> None:
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    require(library, "faketime is not installed")
    (work / "clock").write_text("+0h")
    os.environ.update(LD_PRELOAD=str(library), FAKETIME_TIMESTAMP_FILE=f"{work}/clock", FAKETIME_CACHE_DURATION="1",
                      FAKETIME_DONT_FAKE_MONOTONIC="1", FAKETIME_FORCE_MONOTONIC_FIX="0", NO_FAKE_STAT="1")


@contextlib.contextmanager
def members(count: int, disk_bytes: int = 0, has_weeks: bool = False) -> Iterator[VolumeHome]:
    """With `disk_bytes`, each data folder is a tmpfs."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    home = VolumeHome(Path(tempfile.mkdtemp(prefix="quil-drill-")), count)
    home.work.chmod(0o711)
    say(f"the home and the logs are in {home.work}")
    home.quil("init", "--nodes", count, "--base-port", BASE_PORT)
    disks = [home.folder / node / "data" for node in home.nodes if disk_bytes]
    try:
        for disk in disks:
            disk.mkdir(exist_ok=True)
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={disk_bytes},mode=711", "tmpfs", disk], check=True)
        if has_weeks:
            use_fake_clock(home.work)
        home.start_all()
        yield home
    finally:
        os.environ.pop("LD_PRELOAD", None)
        for process in home.processes.values():
            process.kill()
            process.wait()
        for disk in disks:
            subprocess.run(["umount", "--lazy", disk], check=False)
    if not os.environ.get("KEEP"):
        shutil.rmtree(home.work, ignore_errors=True)
