#!/usr/bin/env python3
"""Carries out the table "Files of a member" of the tests' promises.md on real processes, in an encrypted home with
locked keys. "one" strikes one of three members, and "all" the only member, which has the last copy of everything.

    mishaps.py [one | all] [WORD ...]      # a word selects the mishaps that contain it

It mounts a tmpfs, so it needs root, and curl. The variables are those of network.py.
"""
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

from network import ADMIN, BASE_PORT, GATEWAY, NODES, PATIENCE, QUIL, port_of, request, require, say, sql, wait_for

HERE = Path(__file__).resolve().parent
PAGE = HERE.parents[1] / "tests/Simulation.Tests/Mishaps/promises.md"
DAY = 86_400
OBJECT_BYTES = {"small": 100, "large": 1_200_000}


def promises(scope: str) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """Each mishap, with the causes that the node must name and the command for each."""
    section = PAGE.read_text().split("## Files of a member")[1].split("\n## ")[0]
    for line in [line for line in section.splitlines() if line.startswith("|")][2:]:
        mishap, scopes, _, _, causes, commands = (cell.strip() for cell in line.split("|")[1:-1])
        if scope in scopes:
            yield mishap, list(zip(re.findall("`(.+?)`", causes), re.findall("`(.+?)`", commands), strict=True))


def content(record: str, size: str) -> bytes:
    return hashlib.shake_128(record.encode()).digest(OBJECT_BYTES[size])


def overwrite(files: list[Path]) -> None:
    """Keeps each file's length and signature."""
    require(files, "there is no file to damage")
    for file in files:
        old = file.read_bytes()
        file.write_bytes(old[:32] + b"?" * len(old[32:]))


def flip(file: Path, offset: int) -> None:
    """Like a failing disk, it keeps the file's time."""
    before = file.stat()
    with file.open("r+b") as opened:
        byte = os.pread(opened.fileno(), 1, offset)[0]
        os.pwrite(opened.fileno(), bytes([byte ^ 1]), offset)
    os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))


def flip_middles(folder: Path, pattern: str) -> None:
    files = [file for file in folder.rglob(pattern) if file.is_file() and file.stat().st_size > 0]
    require(files, f"{folder} has no file to damage")
    for file in files:
        flip(file, file.stat().st_size // 2)


class Home:
    """Each node is a `quil run` of its own. The mishaps strike n1, and the clients use it."""

    def __init__(self, work: Path, count: int) -> None:
        self.work, self.nodes = work, NODES[:count]
        self.folder, self.backup = work / "home", work / "backup"
        self.data, self.key = self.folder / "n1/data", self.folder / "n1/node.key"
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.settings = ["quil.apps.processes=on", "quil.admin.allow-write=on"]
        self.records: list[str] = []
        self.written, self.credentials = 0, ""

    def attempt(self, *words: object) -> subprocess.CompletedProcess[str]:
        command = [*QUIL, "--home", self.folder, "--timeout", PATIENCE, *words]
        return subprocess.run(list(map(str, command)), input="", capture_output=True, text=True, check=False)

    def quil(self, *words: object) -> str:
        done = self.attempt(*words)
        require(done.returncode == 0, f"quil {words}: {done.stdout}{done.stderr}")
        return done.stdout

    def create(self) -> None:
        passphrase = self.work / "passphrase"
        passphrase.touch(0o600)
        passphrase.write_text("only for this drill")
        os.environ["QUIL_PASSPHRASE_FILE"] = str(passphrase)
        self.quil("init", "--nodes", len(self.nodes), "--base-port", BASE_PORT, "--passphrase-file", passphrase)
        for node in self.nodes:
            self.start(node)
        self.wait_until_ready()
        variables = json.loads(self.quil("env", "-o", "json"))["variables"]
        self.credentials = f"{variables['AWS_ACCESS_KEY_ID']}:{variables['AWS_SECRET_ACCESS_KEY']}"
        self.quil("fs", "mb", "docs")
        self.quil("app", "deploy", HERE / "app", "--name", "drill", "--public", "--database")
        sql("n1", "create table records(name primary key)")
        self.write()
        self.quil("backup", "create", self.backup)
        self.write()
        self.verify()

    def start(self, node: str = "n1", name: str = "") -> None:
        settings = [f"--set={one}" for one in self.settings]
        with (self.work / f"{name or node}.log").open("w") as log:
            self.processes[name or node] = subprocess.Popen(
                [*QUIL, "run", "--config", str(self.folder / node / "node.conf"), *settings],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self, node: str = "n1") -> None:
        self.processes[node].terminate()
        self.processes[node].wait(PATIENCE)

    @contextlib.contextmanager
    def stopped(self) -> Iterator[None]:
        self.stop()
        yield
        self.start()

    def health(self) -> str:
        """The issues of n1, or the message with which it has refused to run."""
        if self.processes["n1"].poll() is not None:
            return " ".join((self.work / "n1.log").read_text().split())
        status = json.loads(self.attempt("status", "-o", "json").stdout or "{}")
        return " ".join(f"{one['message']}; {one['fix']}" for one in status.get("health", {}).get("issues", []))

    def wait_until_ready(self) -> None:
        def is_ready(node: str) -> bool:
            require(self.processes[node].poll() is None, (self.work / f"{node}.log").read_text()[-600:])
            return bool(request(port_of(node, ADMIN), "/readyz"))

        wait_for("the nodes", lambda: all(map(is_ready, self.nodes)))

    def s3(self, key: str, upload: bytes = b"") -> bytes:
        """Stores or reads an object."""
        signing = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", self.credentials]
        signing += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        put = ["--request", "PUT", "--header", "Content-Type: text/plain", "--data-binary", "@-"] if upload else []
        url = f"http://127.0.0.1:{port_of('n1', GATEWAY)}/docs/{key}"
        command = ["curl", "-sS", "--fail", "--retry", "5", "--noproxy", "*", *signing, *put, url]
        return subprocess.run(command, input=upload, stdout=subprocess.PIPE, check=True).stdout

    def write(self) -> None:
        self.written += 1
        record = f"r{self.written}"
        for size in OBJECT_BYTES:
            self.s3(f"{record}-{size}", content(record, size))
        wait_for("the app", lambda: sql("n1", f"insert or ignore into records values('{record}')"))
        self.records.append(record)

    def verify(self) -> None:
        indexed = self.quil("hg", "query", "SELECT ?name { ?file os:FileName ?name }")
        _, (rows,) = wait_for("the app", lambda: sql("n1", "select name from records"))
        for record in self.records:
            require([record] in rows, f"the database lacks {record}")
            for size in OBJECT_BYTES:
                require(f"{record}-{size}" in indexed, f"the index lacks {record}-{size}")
                require(self.s3(f"{record}-{size}") == content(record, size), f"{record}-{size} is lost")


def copy_folder(source: Path, target: Path) -> None:
    """Like tar, it keeps neither the identity of a file nor its holes."""
    subprocess.run(["cp", "-aT", "--sparse=never", source, target], check=True)


def move(home: Home, mounts: bool = False) -> None:
    old = home.work / "old"
    copy_folder(home.data, old)
    if home.data.is_mount():
        subprocess.run(["umount", home.data], check=True)
    shutil.rmtree(home.data)
    home.data.mkdir(0o700)
    if mounts:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=400m,mode=700", "tmpfs", home.data], check=True)
    copy_folder(old, home.data)
    shutil.rmtree(old)


def restore(home: Home) -> None:
    shutil.rmtree(home.data, ignore_errors=True)
    home.quil("backup", "restore", home.backup, "--node", "n1")
    if len(home.nodes) == 1:
        del home.records[1:]


def start_twice(home: Home) -> None:
    home.start()
    home.wait_until_ready()
    home.start(name="second")
    require(home.processes["second"].wait(PATIENCE) != 0, "a second process has used the folder")
    home.stop()


def date_files(home: Home, days: int) -> None:
    for file in (home.folder / "n1").rglob("*"):
        os.utime(file, (time.time() + days * DAY,) * 2, follow_symlinks=False)


def fill(home: Home) -> None:
    move(home, mounts=True)
    disk = shutil.disk_usage(home.data)
    with (home.data / "filler").open("wb") as filler:
        os.posix_fallocate(filler.fileno(), 0, disk.free - disk.total * 4 // 100)


def damage(home: Home) -> None:
    overwrite([file for file in (home.data / "index").rglob("*") if file.is_file()])
    home.start()
    home.wait_until_ready()
    home.verify()
    home.stop()
    overwrite([home.key, *home.data.glob("journal.db*")])


def flip_app_bits(home: Home, node: str) -> None:
    """The database's bit is in the page of the next write. Each member must name the server."""

    def is_named(place: str) -> bool:
        answers = [home.attempt("status", "--node", one, "-o", "json").stdout for one in home.nodes]
        return all(re.search(f"{node} has returned wrong bytes [^;]*{place}", answer) for answer in answers)

    apps = home.folder / node / "data/apps"
    for file in (apps / "databases").glob("*/app.db*"):
        if (offset := file.read_bytes().rfind(home.records[0].encode())) >= 0 and file.suffix != ".db-shm":
            flip(file, offset)
    home.write()
    wait_for("the database's bit in the health", lambda: is_named("the database of drill"))
    flip_middles(apps / "processes/archives", "drill_server.py")
    wait_for("the archive's bit in the health", lambda: is_named("unpacked files"))


def flip_bits(home: Home) -> None:
    flip_middles(home.data / "index", "*")
    if len(home.nodes) > 1:
        flip_middles(home.data / "blobs", "*")
    home.start()
    home.wait_until_ready()
    home.verify()
    primary, _ = wait_for("the app", lambda: sql("n1", "select 1"))
    flip_app_bits(home, primary)
    home.verify()
    home.stop()
    flip(home.key, home.key.stat().st_size // 2)


def run_command(home: Home, command: str) -> None:
    if command == "quil fs df":
        home.quil("fs", "df")
    with home.stopped():
        REMEDIES[command](home)


def free_space(home: Home) -> None:
    (home.data / "filler").unlink()
    move(home)


# All of these run while n1 is stopped.
MISHAPS: dict[str, Callable[[Home], object]] = {
    "Folder moved or copied": move,
    "Old backup restored": restore,
    "Wiped": lambda home: shutil.rmtree(home.data),
    "Two live copies": start_twice,
    "Clock a day ahead, then corrected": lambda home: date_files(home, 1),
    "Disk nearly full": fill,
    "Damaged file": damage,
    "Wrong bit": flip_bits,
    "Long outage": lambda home: date_files(home, -12),
    "Planned stop": lambda home: require(home.processes["n1"].returncode == 0, "the node has not stopped cleanly"),
}
REMEDIES: dict[str, Callable[[Home], object]] = {
    "quil backup restore": restore,
    "quil fs df": free_space,
    "cp": lambda home: shutil.copyfile(home.backup / "home/n1/node.key", home.key),
}


def require_advice(home: Home, cause: str, command: str) -> None:
    def is_given() -> bool:
        with contextlib.suppress(subprocess.TimeoutExpired):
            home.processes["n1"].wait(5)
        has_ended, health = home.processes["n1"].poll() is not None, home.health()
        found = cause in health and f"`{command}" in health
        require(found or not has_ended, f"expected '{cause}' and `{command}` in: {health}")
        return found

    wait_for(f"'{cause}' and `{command}`", is_given)


def drill(scope: str, words: list[str]) -> None:
    home = Home(Path(tempfile.mkdtemp(prefix="quil-drill-")), 3 if scope == "one" else 1)
    say(f"the home and the logs are in {home.work}")
    try:
        home.create()
        for mishap, remedies in promises(scope):
            if words and not any(word.lower() in mishap.lower() for word in words):
                continue
            with home.stopped():
                MISHAPS[mishap](home)
            for cause, command in remedies:
                require_advice(home, cause, command)
                run_command(home, command)
            home.wait_until_ready()
            home.write()
            home.verify()
            say(f"passed: {mishap}, on {scope}")
        require("Kicked" not in home.quil("shard", "members"), "a member has signed conflicting messages")
    finally:
        for name in home.processes:
            home.stop(name)
        if home.data.is_mount():
            subprocess.run(["umount", home.data], check=True)
    if not os.environ.get("KEEP"):
        shutil.rmtree(home.work)


def main(arguments: list[str]) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    scopes = ["all", "one"]
    for scope in [one for one in scopes if one in arguments] or scopes:
        drill(scope, [word for word in arguments if word not in scopes])


if __name__ == "__main__":
    main(sys.argv[1:])
