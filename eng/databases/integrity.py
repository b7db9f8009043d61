#!/usr/bin/env python3
"""Three members on small disks run an app with PostgreSQL, and with photos that are four times their cache. Between
kills, the disk of one member flips bits and loses writes: in its working copy as a primary and as a standby, in its
checkpoint, and in its stored blocks. No acknowledged write may be lost, no disk may fill, damage alone must not restart
the app, and the health must name that member. It needs `unshare --mount`, as root. The variables are those of
network.py."""
import argparse
import collections
import contextlib
import json
import os
import random
import shutil
import signal
import time
from collections.abc import Iterator
from pathlib import Path

from network import require, say, wait_for
from volume_home import MIB, KnownFiles, VolumeHome, flip_bit, members
from volume_weeks import repeating

APP, BLOCK, LEDGER_ROWS = "photos", 4096, 2000
RESERVE = 128 * MIB
KINDS = {"primary dirty", "primary cached", "standby dirty", "checkpoint", "stored"}


def blocks_of(file: Path) -> dict[int, bytes]:
    """Those that are not all zeros, by offset. The node may delete the file at any time."""
    try:
        content = file.read_bytes()
    except FileNotFoundError:
        return {}
    blocks = ((offset, content[offset:offset + BLOCK]) for offset in range(0, len(content), BLOCK))
    return {offset: block for offset, block in blocks if block.strip(b"\0")}


def allocated(file: Path) -> int:
    try:
        return file.stat().st_blocks * 512
    except FileNotFoundError:
        return 0


class Database:
    """A writer adds numbered entries all the time. The ledger is a table whose every page can be rewritten."""

    def __init__(self, home: VolumeHome) -> None:
        self.home, self.acknowledged, self.turn = home, 0, 0
        home.call(APP, "postgresql", "last", 0)
        # With few buffers, PostgreSQL reads its pages from the volume again.
        self.sql("alter system set shared_buffers = '512kB'", "create table ledger (number int primary key, turn int, "
                 "filler char(400)) with (fillfactor = 45, autovacuum_enabled = off)",
                 f"insert into ledger select n, 0, md5(n::text) from generate_series(1, {LEDGER_ROWS}) n")
        self.shell("pg_ctl restart -D postgresql -l /tmp/log")
        self.ledger = "/data/postgresql/" + self.sql("select pg_relation_filepath('ledger')")

    def shell(self, script: str) -> str:
        tools = max(Path("/usr/lib/postgresql").glob("*/bin"))
        return self.home.shell(APP, f"export PATH={tools}:$PATH PGHOST=/tmp PGDATABASE=postgres; {script}")

    def sql(self, *statements: str) -> str:
        return self.shell("psql -qAt -v ON_ERROR_STOP=1 " + " ".join(f'-c "{one}"' for one in statements))

    def write(self) -> None:
        self.home.post(APP, "postgresql", "write", 0, self.acknowledged + 1, 100)
        self.acknowledged += 1

    def rewrite(self) -> None:
        self.turn += 1
        self.sql(f"update ledger set turn = {self.turn}", "vacuum (freeze, truncate off) ledger", "checkpoint")

    def check(self) -> None:
        expected = self.acknowledged
        self.home.call(APP, "files", "reread", self.ledger)
        found = self.sql(f"select count(*) from entries where number <= {expected}",
                         f"select count(*) from ledger where turn = {self.turn} and filler = md5(number::text)")
        require(found.split() == [str(expected), str(LEDGER_ROWS)], f"{found} of {expected} and {LEDGER_ROWS} rows")


class Drill:
    def __init__(self, home: VolumeHome, size: int, places: int) -> None:
        self.home, self.size, self.places = home, size, places
        self.damaged: collections.Counter[str] = collections.Counter()
        self.least_free = {node: shutil.disk_usage(self.data(node)).free for node in home.nodes}
        self.caches: list[int] = []
        home.deploy(APP)
        self.database, self.photos = Database(home), KnownFiles(home, APP)
        for number in range(size // MIB):
            self.photos.add(f"/data/photos/{number:05}", MIB)
        self.inodes = home.inodes(APP, f"/data/photos/* {self.database.ledger}")
        home.insist("app", "volume", "prune", APP)
        self.victim = home.primary(APP)

    def data(self, node: str) -> Path:
        return self.home.folder / node / "data"

    def sample_disks(self) -> None:
        for node, least in self.least_free.items():
            self.least_free[node] = min(least, shutil.disk_usage(self.data(node)).free)

    def files_on(self, node: str) -> dict[str, Path]:
        """The content files of the photos and of the ledger, by the path that the app sees."""
        files = self.home.content_files(node)
        return {path: files[inode] for path, inode in self.inodes.items() if inode in files}

    def cache_of(self, node: str) -> int:
        return sum(allocated(file) for path, file in self.files_on(node).items() if path in self.photos.contents)

    def squeeze(self) -> None:
        """Another program takes so much of each disk that a fifth of the photos can be cached. A copy keeps what is
        free beyond twice the reserve."""
        for node in self.home.nodes:
            wanted = max(2 * RESERVE + 2 * self.size // 5 - self.cache_of(node), 3 * RESERVE // 2)
            with (self.data(node) / "filler").open("ab") as filler:
                length = max(BLOCK, filler.tell() + shutil.disk_usage(self.data(node)).free - wanted)
                filler.truncate(length)
                os.posix_fallocate(filler.fileno(), 0, length)

    def read_all_photos(self) -> None:
        def has_evicted() -> bool:
            self.squeeze()
            time.sleep(1)
            return self.cache_of(primary) <= self.size // 4

        primary = self.home.primary(APP)
        self.squeeze()
        self.photos.check()
        wait_for("a cache of a quarter of the photos", has_evicted)
        self.caches.append(self.cache_of(primary))
        say(f"all photos are intact; {primary} caches {self.caches[-1] // MIB} of their {self.size // MIB} MiB")

    def strike(self, kind: str, file: Path, offset: int, old: bytes | None = None) -> bool:
        """Flips a bit of a block, or loses its last write, in turns."""
        if self.damaged.total() >= self.places:
            say(f"{kind}: {file.name} is spared")
            return False
        try:
            with file.open("r+b", 0) as opened:
                block = os.pread(opened.fileno(), BLOCK, offset)
                if not block.strip(b"\0"):
                    return False
                if self.damaged[kind] % 2 == 0:
                    flip_bit(file, offset + random.randrange(len(block)))
                else:
                    os.pwrite(opened.fileno(), old if old and old != block else bytes(len(block)), offset)
        except FileNotFoundError:
            return False
        self.damaged[kind] += 1
        return True

    def strike_any(self, kind: str, file: Path, earlier: dict[int, bytes] | None = None) -> int | None:
        """Returns the offset of the block."""
        if not (blocks := blocks_of(file)):
            return None
        offset = random.choice(list(blocks))
        return offset if self.strike(kind, file, offset, (earlier or {}).get(offset)) else None

    def damage_stored_blocks(self, count: int) -> None:
        files = [file for file in self.data(self.victim).glob("blobs/*/**/*") if allocated(file) > 16 * BLOCK]
        for file in random.choices(files, list(map(allocated, files)), k=count):
            self.strike_any("stored", file)

    def damage_working_copy(self, role: str, count: int) -> None:
        """The app then rewrites half of those places before it reads them, and reads the others first."""
        home, database, run = self.home, self.database, self.home.call(APP, "files", "run_id")
        # A standby caches only what it has replayed.
        self.photos.add(newest := f"/data/photos/of-turn-{database.turn}", MIB)
        self.inodes |= home.inodes(APP, newest)
        home.insist("app", "volume", "prune", APP)
        earlier = blocks_of(self.files_on(self.victim).get(database.ledger, Path(os.devnull)))
        database.rewrite()
        ledger = wait_for("the ledger's file", lambda: self.files_on(self.victim).get(database.ledger))
        wait_for("the ledger's new pages", lambda: blocks_of(ledger) != earlier)
        self.squeeze()
        time.sleep(2)
        self.photos.check(*random.sample(list(self.photos.contents), 4))
        places = []
        for number in range(count):
            photos = [one for one in self.files_on(self.victim).items() if one[1] != ledger and allocated(one[1])]
            if number % 2 == 0 or not photos:
                self.strike_any(f"{role} dirty", ledger, earlier)
                continue
            path, file = random.choice(photos)
            if (offset := self.strike_any(f"{role} cached", file)) is not None:
                places.append((path, offset))
        for number, (path, offset) in enumerate(places):
            if number % 2:
                self.photos.check(path)
            self.photos.patch(path, offset + 100, f"tag {database.turn}")
            self.photos.check(path)
        for step in (database.rewrite, database.check) if database.turn % 4 < 2 else (database.check, database.rewrite):
            step()
        database.check()
        require(home.call(APP, "files", "run_id") == run, "damage alone has restarted the app")
        say(f"{self.victim} was the {role}; {self.damaged.total()} places are damaged")

    def damage_checkpoint(self) -> None:
        """A stop leaves it encrypted. A standby also saves a plain one when it has caught up, which the next change
        of its cache deletes, so it is killed at that moment. Its next start reads either."""
        def find(name: str) -> list[Path]:
            return list(self.data(self.victim).glob(f"apps/volumes/[0-9]*/{name}"))

        self.make_victim_standby()
        with self.killed(self.victim, signal.SIGTERM):
            for file in find("encrypted"):
                self.strike_any("encrypted checkpoint", file)
        for _ in range(4):
            self.make_victim_standby()
            with self.killed(self.victim):
                self.home.start(self.victim)
                deadline = time.monotonic() + 30
                while not find("checkpoint*") and time.monotonic() < deadline:
                    time.sleep(0.002)
                self.home.end(self.victim, signal.SIGKILL)
                for file in (checkpoints := find("checkpoint*")) * 2:
                    self.strike_any("checkpoint", file)
            if checkpoints:
                return
        require(False, "the standby never has a checkpoint")

    @contextlib.contextmanager
    def killed(self, node: str, how: signal.Signals = signal.SIGKILL) -> Iterator[None]:
        """It stays down until the others take writes."""
        self.home.end(node, how)
        yield
        before = self.database.acknowledged
        wait_for("writes", lambda: self.database.acknowledged > before + 1)
        self.home.start(node)
        self.home.wait_until_ready()
        self.home.wait_for_standbys()
        self.database.check()
        say(f"{node} is back after {how.name}; the primary and the standby are {self.roles()}")

    def kill(self, node: str) -> None:
        with self.killed(node):
            pass

    def roles(self) -> tuple[str, str]:
        self.home.wait_for_standbys()
        volume = self.home.volumes()[APP]
        return volume.get("primary", ""), volume.get("standby", "")

    def make_victim_standby(self) -> None:
        for _ in range(6):
            primary, standby = self.roles()
            if standby == self.victim:
                return
            self.kill(primary)
        require(False, f"{self.victim} does not become the standby")

    def make_victim_primary(self) -> None:
        self.make_victim_standby()
        self.kill(self.roles()[0])
        require(self.home.primary(APP) == self.victim, "the standby has not taken over")

    def check_health(self) -> None:
        def reports(node: str) -> list[str]:
            status = json.loads(self.home.attempt("status", "--node", node, "-o", "json").stdout)
            return [one["message"] for one in status["health"]["issues"] if "wrong bytes" in one["message"]]

        if self.places:
            say(wait_for("the health to report wrong bytes", lambda: reports(self.victim)))
        for message in (one for node in self.home.nodes for one in reports(node)):
            require(self.places and self.victim in message, f"the health does not name {self.victim}: {message}")

    def run(self) -> None:
        share = max(2, self.places // 7)
        self.read_all_photos()
        self.damage_working_copy("primary", share + 1)
        self.damage_stored_blocks(share // 2 + 1)
        self.kill(self.roles()[1])
        self.damage_working_copy("primary", share)
        self.kill(self.victim)

        self.damage_checkpoint()
        self.make_victim_standby()
        self.damage_working_copy("standby", share)
        self.damage_working_copy("standby", share)
        self.damage_stored_blocks(share // 2 + 1)
        # These stay on the disk until the app reads them there.
        for file in random.sample(files := list(self.files_on(self.victim).values()), min(3, len(files))):
            self.strike_any("standby before its promotion", file)
        self.make_victim_primary()
        run = self.home.call(APP, "files", "run_id")
        self.read_all_photos()
        self.damage_working_copy("primary", max(2, self.places - self.damaged.total()))
        while self.damaged.total() < self.places:
            self.damage_working_copy("primary", self.places - self.damaged.total())
        require(self.home.call(APP, "files", "run_id") == run, "damage alone has restarted the app")
        self.check_health()

        # Another member shows what was replicated.
        self.kill(self.victim)
        self.read_all_photos()
        self.database.check()
        self.database.shell("pg_amcheck --heapallindexed --parent-check postgres")
        self.database.shell("pg_ctl stop -D postgresql && pg_checksums --check -D postgresql")

    def report(self) -> None:
        say(f"damaged on {self.victim}: {dict(self.damaged)}")
        say(f"the least free MiB were { {node: free // MIB for node, free in self.least_free.items()} }")
        require(min(self.least_free.values()) > RESERVE // 2, "a disk has lost the journal's reserve")
        require(max(self.caches) > 0, "no photo was cached")
        require(self.places < 50 or self.damaged.keys() >= KINDS, f"{KINDS - self.damaged.keys()} were spared")
        say(f"PASSED: {self.database.acknowledged} acknowledged rows, and photos of at least "
            f"{self.size / max(self.caches):.1f} times their cache")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--places", type=int, default=50, help="how many to damage")
    parser.add_argument("--size", type=int, default=96, help="MiB of photos")
    parser.add_argument("--seed", type=int, default=random.randrange(10_000), help="chooses the places")
    options = parser.parse_args()
    random.seed(options.seed)
    say(f"the seed is {options.seed}")
    with members(3, disk_bytes=(704 + 3 * options.size) * MIB) as home:
        drill = Drill(home, options.size * MIB, options.places)
        with repeating(drill.sample_disks, 0.02), repeating(drill.database.write, 0.1):
            drill.run()
        drill.report()


if __name__ == "__main__":
    main()
