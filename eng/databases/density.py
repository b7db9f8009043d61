#!/usr/bin/env python3
"""Measures what volumes cost, mostly as multiples of their files, and fails if a size or a count misses its goal. Times
are only printed, and need a quiet machine. The parts `tight`, `churn` and `churn3` need `unshare --mount`, as root.
The variables are those of network.py."""
import argparse
import collections
import contextlib
import functools
import json
import math
import os
import signal
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from network import Unavailable, require, say
from volume_home import MIB, PHOTO, VolumeHome, disk_use, members, seconds_of

APP = "photos"
rows: dict[str, float] = {}
missed: list[str] = []


def report(name: str, value: float, at_most: float = math.inf, at_least: float = -math.inf) -> None:
    rows[name] = round(value, 2)
    say(f"{name}: {rows[name]}")
    if not at_least <= rows[name] <= at_most:
        missed.append(name)


def history(size: int) -> None:
    @contextlib.contextmanager
    def writing(name: str, at_most: float) -> Iterator[None]:
        before = home.bytes_written()
        yield
        home.primary(APP)
        home.settle()
        report(f"{name}-written", (home.bytes_written() - before) / size, at_most)

    def back_up() -> int:
        before = disk_use(home.backup)
        home.insist("backup", "now")
        return disk_use(home.backup) - before

    with members(3, has_weeks=True) as home:
        home.deploy(APP)
        note, empty = f"/data/{home.fill(APP, 1, 1000)}", home.fullest()
        with writing("fill", 5.6):
            home.fill(APP, size // PHOTO)
        home.backup.mkdir()
        home.quil("backup", "schedule", home.backup, "--every", "31d")
        back_up()
        with writing("week", 0.1):
            home.pass_week(APP)
        report("week-backup", back_up() / size, 0.05)
        home.quil("backup", "unschedule")
        home.pass_week(APP)
        report("weeks-disk", (home.fullest() - empty) / size, 2.15)
        with writing("export-one", 0.1):
            home.quil("app", "volume", "export", APP, home.work / "note.tar", "--path", note)
        home.shell(APP, f"rm {note}/*")
        with writing("import-one", 0.2):
            home.quil("app", "volume", "import", APP, home.work / "note.tar", "--path", note)
        with writing("prune", 0.2):
            home.call(APP, "files", "append", "pruned")
            home.quil("app", "volume", "prune", APP)
        with writing("upgrade", 0.4):
            for node in home.nodes:
                home.restart(node)
                home.wait_for_standbys()
        with writing("branch", 0.2):
            home.branch(APP, "preview")
        report("first-read-mb-s", size / 1e6 / seconds_of(lambda: home.check_files(APP)))
        say(home.quil("app", "disk"))


def crash(size: int) -> None:
    """The only member is killed with a tenth of the files, and then with all."""
    def first_answer() -> tuple[float, int]:
        home.settle()
        home.end("n1", signal.SIGKILL)
        before = home.bytes_written()
        return seconds_of(home.start_all) + seconds_of(lambda: home.primary(APP)), home.bytes_written() - before

    with members(1) as home:
        home.deploy(APP)
        home.fill(APP, tenth := size // PHOTO // 10)
        small, _ = first_answer()
        home.fill(APP, 9 * tenth)
        large, written = first_answer()
        report("crash-written", written / size, 0.3)
        report("crash-s", large)
        report("crash-growth", large / small)
        home.check_files(APP)


def bulk(size: int) -> None:
    with members(3) as home:
        keys = json.loads(home.quil("env", "-o", "json"))["variables"]
        home.credentials, count = f"{keys['AWS_ACCESS_KEY_ID']}:{keys['AWS_SECRET_ACCESS_KEY']}", size // PHOTO // 4
        home.insist("fs", "mb", "docs")
        home.deploy(APP)
        body, uploads, writes = os.urandom(count * PHOTO), [], []
        for turn in range(3):
            home.settle()
            uploads.append(seconds_of(lambda: home.s3("large", body)))
            home.settle()
            writes.append(seconds_of(functools.partial(home.post, APP, "files", "fill", f"{turn}", count, PHOTO)))
        report("s3-upload-mb-s", len(body) / 1e6 / min(uploads))
        report("s3-download-mb-s", len(body) / 1e6 / seconds_of(lambda: home.s3("large")))
        report("bulk-rate", min(uploads) / min(writes))


def crowd(_: int) -> None:
    apps = [f"app{number}" for number in range(12)]

    def busiest(row: str) -> str:
        (node, count), = collections.Counter(map(home.primary, apps)).most_common(1)
        report(row, count * len(home.nodes) / len(apps), 1.25)
        return node

    def runs() -> set[str]:
        return {home.call(app, "files", "run_id") for app in apps}

    with members(3) as home, ThreadPoolExecutor(len(apps)) as pool:
        for app in apps:
            home.deploy(app)
            home.fill(app, 1, 1000)
            home.shell(app, "while sleep 1; do date; done >dates 2>&1 &")
        home.wait_for_standbys()
        node, before = busiest("spread"), runs()
        for how, seconds in (signal.SIGSTOP, 20), (signal.SIGCONT, 10):
            for other in set(home.nodes) - {node}:
                home.processes[other].send_signal(how)
            time.sleep(seconds)
        report("pause-restarts", len(runs() - before), 0)
        home.wait_for_standbys()
        home.end(node, signal.SIGKILL)
        report("failover-s", seconds_of(lambda: list(pool.map(home.check_files, apps))))
        home.start(node)
        home.wait_until_ready()
        home.quil("server", "resume", node)
        busiest("spread-after")


def disk_for(size: int) -> int:
    """The files take 40% of what the journal and the reserve leave."""
    room = size * 5 // 2 + 12 * MIB
    return room + min(room // 3, 128 * MIB)


def uploads_to(home: VolumeHome, app: str, folder: str, size: int) -> bool:
    try:
        home.digests[app][folder] = home.post(app, "files", "fill", folder, 1, size)["results"][0]
    except Unavailable as refusal:
        say(refusal)
        return False
    return True


def tight(size: int) -> None:
    with members(3, disk_for(size), has_weeks=True) as home:
        home.deploy(APP)
        home.deploy("wiki")
        home.fill(APP, size // PHOTO)
        home.pass_week(APP)
        failures = 0
        for number in range(40):
            failures += sum(not uploads_to(home, app, f"upload{number}", 100_000) for app in (APP, "wiki"))
            time.sleep(2)
        report("tight-failures", failures, 0)
        home.check_files(APP)


def churn(size: int, count: int = 1) -> None:
    """No write is repeated, so the first refusal counts. A prune must then free the full disk."""
    name, photos = "churn" if count == 1 else f"churn{count}", size // PHOTO
    with members(count, disk_for(size)) as home:
        home.deploy(APP)
        home.fill(APP, photos)
        report(f"{name}-failures", sum(not uploads_to(home, APP, "cache", PHOTO) for _ in range(photos)), 0)
        say(home.quil("app", "volume", "prune", APP))
        while uploads_to(home, APP, f"added{photos}", PHOTO):
            photos += 1
        report(f"{name}-files", photos * PHOTO / (size * 5 // 2), at_least=0.8)
        home.check_files(APP)
        home.shell(APP, "rm -r added*")
        home.digests[APP] = {folder: one for folder, one in home.digests[APP].items() if "added" not in folder}
        say(home.quil("app", "volume", "prune", APP))
        home.call(APP, "files", "fill", "after", 8, PHOTO)
        home.check_files(APP)


PARTS: dict[str, Callable[[int], None]] = {
    "history": history, "crash": crash, "bulk": bulk, "crowd": crowd, "tight": tight, "churn": churn,
    "churn3": functools.partial(churn, count=3),
}

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=192, help="MiB of files; the goals assume at least the default")
    parser.add_argument("parts", nargs="*", help=f"of {', '.join(PARTS)} (default: all)")
    options = parser.parse_args()
    for part in [PARTS[name] for name in options.parts or PARTS]:
        part(options.size * MIB // PHOTO * PHOTO)
    print(json.dumps(rows))
    require(not missed, f"these miss their goals: {missed}")
