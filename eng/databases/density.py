#!/usr/bin/env python3
"""Measures what volumes cost, mostly as multiples of their files, and fails if a size or a count misses its goal. Times
are only printed, and need a quiet machine. The parts from `tight` on need `unshare --mount`, as root.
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
from pathlib import Path

from network import Unavailable, require, say, wait_for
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
        sent = home.bytes_sent()
        with writing("fill", 5.6):
            home.fill(APP, size // PHOTO)
        report("fill-disk", (home.fullest() - empty) / size, 2.1)
        report("fill-sent", (home.bytes_sent() - sent) / size, 2.15)
        home.backup.mkdir()
        home.quil("backup", "schedule", home.backup, "--every", "31d")
        back_up()
        home.fill(APP, 1)
        report("backup-photo", back_up() / PHOTO, 1.05)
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
            for node in sorted(home.nodes, key=home.primary(APP).__ne__):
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
        home.check_files(APP)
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
        primary = home.primary(APP)
        for turn in range(3):
            home.settle()
            uploads.append(seconds_of(lambda: home.s3("large", body)))
            home.settle()
            script = f"for n in $(seq {count}); do dd if=/dev/urandom of={turn}-$n bs={PHOTO} count=1; done"
            writes.append(seconds_of(functools.partial(home.post, APP, "files", "shell", script, via=primary)))
        report("s3-upload-mb-s", len(body) / 1e6 / min(uploads))
        report("s3-download-mb-s", len(body) / 1e6 / seconds_of(lambda: home.s3("large")))
        report("bulk-rate", min(uploads) / min(writes))


def postgresql(_: int) -> None:
    """8,000 transactions of pgbench. A copy outside the volume gives the plain size."""
    def shell(script: str) -> str:
        tools = max(Path("/usr/lib/postgresql").glob("*/bin"))
        return home.shell(APP, f"set -e; export PATH={tools}:$PATH PGHOST=/tmp PGDATABASE=postgres; {script}")

    def checkpoint() -> tuple[int, int]:
        position = shell("""psql -qAt -c checkpoint -c "select pg_current_wal_lsn() - '0/0'" """)
        home.settle()
        return int(position), home.bytes_sent()

    with members(3) as home:
        home.deploy(APP)
        empty = home.fullest()
        shell("initdb --no-sync pg; pg_ctl start -D pg -l /tmp/log -o '-k /tmp'; pgbench --initialize --scale 2")
        logged, sent = checkpoint()
        shell("pgbench --no-vacuum --client 4 --transactions 2000")
        logged_after, sent_after = checkpoint()
        report("pg-sent", (sent_after - sent) / (logged_after - logged), 0.7)
        used = home.fullest() - empty
        plain = shell("pg_ctl stop --silent -D pg; cp -r --sparse=never pg /tmp; du -sB1 /tmp/pg | cut -f1")
        report("pg-disk", used / int(plain), 1.25)


def deploy_crowd(home: VolumeHome, apps: list[str]) -> None:
    """Measures what a further app costs while it is silent, and then while each writes a line a second."""
    def counters() -> dict[str, float]:
        """Their rates are in percent of a core, and in MB an hour."""
        return {"cpu": home.processor_seconds() * 100, "written": home.bytes_written() * 0.0036,
                "sent": home.bytes_sent() * 0.0036}

    def rates() -> dict[str, float]:
        home.wait_for_standbys()
        time.sleep(20)
        before, started = counters(), time.monotonic()
        # The members' journals write in bursts, which a shorter window catches or misses.
        time.sleep(120)
        return {name: (value - before[name]) / (time.monotonic() - started) for name, value in counters().items()}

    def add(some: list[str]) -> tuple[dict[str, float], int]:
        for app in some:
            home.deploy(app)
            home.fill(app, 1, 1000)
        return rates(), sum(map(home.memory, home.nodes))

    (first, first_memory), (silent, memory) = add(apps[:1]), add(apps[1:])
    report("app-memory", (memory - first_memory) / MIB / (len(apps) - 1), 35)
    # Writes at the same moment would share a commit, so each app has its own part of the second.
    for index, app in enumerate(apps):
        loop = f"import time\nwhile True: time.sleep(({index / len(apps)} - time.time()) % 1); print(time.ctime())"
        home.shell(app, f"python3 -uc '{loop}' >dates 2>&1 &")
    for name, writing in rates().items():
        report(f"silent-{name}", (silent[name] - first[name]) / (len(apps) - 1))
        report(f"line-{name}", (writing - silent[name]) / len(apps))


def disturb(home: VolumeHome, loud: str, quiet: str, size: int) -> None:
    """Compares the 90th percentile of one app's small writes with and without a load in the other."""
    def percentile_during(script: str) -> float:
        with ThreadPoolExecutor() as pool:
            load, times = pool.submit(home.shell, loud, script), list[float]()
            while not (times and load.done()):
                times.append(seconds_of(lambda: home.post(quiet, "files", "append", "line", via=node)))
                time.sleep(0.02)
            load.result()
        return sorted(times)[len(times) * 9 // 10]

    node = home.primary(quiet)
    calm = percentile_during("sleep 6")
    report("bulk-delay", percentile_during(f"dd if=/dev/urandom of=bulk bs=1M count={size // MIB // 2}") / calm)
    # The snapshot after that write must not count as the next load.
    home.settle()
    spinners = "timeout 6 sh -c 'while :; do :; done' & " * 8 * (os.cpu_count() or 1)
    report("busy-delay", percentile_during(f"{spinners} wait") / calm)


def crowd(size: int) -> None:
    apps = [f"app{number}" for number in range(12)]

    def busiest(row: str) -> str:
        (node, count), = collections.Counter(map(home.primary, apps)).most_common(1)
        report(row, count * len(home.nodes) / len(apps), 1.25)
        return node

    def runs() -> set[str]:
        return {home.call(app, "files", "run_id") for app in apps}

    with members(3) as home, ThreadPoolExecutor(len(apps)) as pool:
        deploy_crowd(home, apps)
        node, before = busiest("spread"), runs()
        loud, quiet, *_ = (app for app in apps if home.primary(app) == node)
        disturb(home, loud, quiet, size)
        report("load-restarts", len(runs() - before), 0)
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


def full(size: int) -> None:
    """A prune must free deleted files although no disk has room for a snapshot."""
    with members(3, disk_for(size)) as home:
        home.deploy(APP)
        home.fill(APP, 4000, 1000)
        kept = dict(home.digests[APP])
        home.fill(APP, size // PHOTO // 2)
        home.settle()
        with home.full_disks():
            before = home.fullest()
            home.shell(APP, "rm -r " + " ".join(home.digests[APP].keys() - kept))
            say(home.quil("app", "volume", "prune", APP))
            wait_for("free space on every disk", lambda: before - home.fullest() > size * 0.4)
            report("full-freed", (before - home.fullest()) / (size / 2))
            home.digests[APP] = kept
            home.fill(APP, 2)
            home.check_files(APP)


PARTS: dict[str, Callable[[int], None]] = {
    "history": history, "crash": crash, "bulk": bulk, "postgresql": postgresql, "crowd": crowd, "tight": tight,
    "churn": churn, "churn3": functools.partial(churn, count=3), "full": full,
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
