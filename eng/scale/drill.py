#!/usr/bin/env python3
"""Three members with default settings hold many small objects. One is killed and another wiped under load, every object
is read back, and all are deleted. No member may need more than 400 MiB of memory, and the disk space must return.

A million objects take hours and 12 GB. Run the same command again to resume. The variables are those of eng/drill.sh.
"""
import argparse
import asyncio
import dataclasses
import hashlib
import itertools
import json
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))
from client import Client, Credentials
from member import Member
from network import BASE_PORT, GATEWAY, NODES, PATIENCE, QUIL, Unavailable, port_of, require, say

BUCKET, OBJECT_BYTES, MEMORY_MIB = "scale", 1000, 400
CLIENTS, CHECKPOINT_OBJECTS, KEYS_PER_DELETE = 96, 10_000, 500
LOAD_PER_SECOND, DOWNTIME_SECONDS = 20, 20
# What may remain on a disk. The chain's frames stay, and grow with the duration of the drill.
REMAINING_SHARE, REMAINING_MIB = 0.05, 12


@dataclasses.dataclass
class Progress:
    objects: int
    stage: int = 0
    position: int = 0
    figures: dict[str, int] = dataclasses.field(default_factory=dict)


def key_of(number: int) -> str:
    return f"{number % 100}/{hashlib.sha256(str(number).encode()).hexdigest()[:32]}"


def content_of(number: int) -> bytes:
    return hashlib.shake_128(str(number).encode()).digest(OBJECT_BYTES)


async def put(client: Client, number: int) -> None:
    await client.request("PUT", f"/{BUCKET}/{key_of(number)}", content_of(number))


async def verify(client: Client, number: int) -> None:
    content = await client.request("GET", f"/{BUCKET}/{key_of(number)}")
    require(content == content_of(number), f"{key_of(number)} has other bytes")


class Drill:
    def __init__(self, work: Path, objects: int) -> None:
        home, self.file = work / "home", work / "progress.json"
        if not home.exists():
            options = ["--home", str(home), "--nodes", str(len(NODES)), "--base-port", str(BASE_PORT)]
            subprocess.run([*QUIL, "init", *options], check=True, stdout=subprocess.DEVNULL)
        self.progress = Progress(**json.loads(self.file.read_text())) if self.file.exists() else Progress(objects)
        self.figures = self.progress.figures
        access = json.loads((home / "keys/access.json").read_text())
        self.credentials = Credentials(access["accessKeyId"], access["secretAccessKey"])
        self.members = [Member(home, name) for name in NODES]

    async def run(self) -> None:
        for member in self.members:
            member.start()
        await self.wait_for("the members", lambda: all(member.is_ready() for member in self.members))
        sampling = asyncio.create_task(self.sample_memory())
        stages = [self.fill, self.kill, self.wipe, self.read, self.delete, self.reclaim]
        for stage in stages[self.progress.stage:]:
            say(f"stage {stage.__name__}")
            await stage()
            self.progress.stage, self.progress.position = self.progress.stage + 1, 0
            self.checkpoint()
        sampling.cancel()
        print(json.dumps(self.figures))
        require(self.figures["peak-memory-mib"] <= MEMORY_MIB, f"a member needed more than {MEMORY_MIB} MiB")

    async def fill(self) -> None:
        if self.progress.position == 0:
            await self.in_parallel(self.members[0], range(1), lambda client, _: client.request("PUT", f"/{BUCKET}"))
        await self.for_all(self.members[0], put)
        self.figures["full-disk-mib"] = max(member.disk_mib() for member in self.members)

    async def kill(self) -> None:
        await self.under_load(self.restart(self.members[1], "killed", wipes=False))

    async def wipe(self) -> None:
        await self.under_load(self.restart(self.members[2], "wiped", wipes=True))

    async def read(self) -> None:
        """Without the only member that was never disturbed."""
        self.members[0].kill()
        await self.for_all(self.members[2], verify)
        self.members[0].start()
        await self.wait_for(self.members[0].name, self.members[0].is_ready)

    async def delete(self) -> None:
        async def delete_from(client: Client, first: int) -> None:
            await client.delete(BUCKET, map(key_of, range(first, first + KEYS_PER_DELETE)))

        await self.for_all(self.members[0], delete_from, step=KEYS_PER_DELETE, clients=4)

    async def reclaim(self) -> None:
        began, limit = time.monotonic(), REMAINING_MIB + REMAINING_SHARE * self.figures["full-disk-mib"]
        await self.wait_for(f"at most {limit:.0f} MiB and no blocks", lambda: all(
            member.disk_mib() <= limit and member.stored_blocks() == 0 for member in self.members))
        self.figures["reclaim-seconds"] = round(time.monotonic() - began)
        self.figures["remaining-disk-mib"] = max(member.disk_mib() for member in self.members)

    async def restart(self, member: Member, name: str, wipes: bool) -> None:
        await asyncio.sleep(DOWNTIME_SECONDS / 4)
        self.checkpoint()
        member.kill()
        if wipes:
            shutil.rmtree(member.folder / "data")
        await asyncio.sleep(DOWNTIME_SECONDS)
        objects = self.progress.objects
        member.start()
        client = self.connect(member)
        await verify(client, objects - 1)
        client.close()
        self.figures[f"{name}-first-read-processor-seconds"] = member.processor_seconds()
        await self.wait_for("the catch-up", lambda: member.is_ready() and member.stored_blocks() >= objects)
        self.figures[f"{name}-caught-up-processor-seconds"] = member.processor_seconds()

    async def under_load(self, disruption: Awaitable[None]) -> None:
        """Adds objects and reads older ones through the first member."""
        async def put_and_read(client: Client, number: int) -> None:
            await put(client, number)
            await verify(client, number // 2)

        task = asyncio.ensure_future(disruption)
        while not task.done():
            numbers = range(self.progress.objects, self.progress.objects + LOAD_PER_SECOND)
            await asyncio.gather(self.in_parallel(self.members[0], numbers, put_and_read), asyncio.sleep(1))
            self.progress.objects = numbers.stop
            self.save()
        await task

    async def for_all(self, member: Member, action: Callable[[Client, int], Awaitable[object]], step: int = 1,
                      clients: int = CLIENTS) -> None:
        while (first := self.progress.position) < self.progress.objects:
            end = min(first + CHECKPOINT_OBJECTS, self.progress.objects)
            await self.in_parallel(member, range(first, end, step), action, clients)
            self.progress.position = end
            self.checkpoint()

    async def in_parallel(self, member: Member, numbers: range, action: Callable[[Client, int], Awaitable[object]],
                          clients: int = CLIENTS) -> None:
        remaining = iter(numbers)

        async def work(client: Client) -> list[str]:
            for number in remaining:
                await action(client, number)
            client.close()
            return client.failures

        results = await asyncio.gather(*(work(self.connect(member)) for _ in range(clients)))
        if failures := list(itertools.chain(*results)):
            say(f"repeated {len(failures)} requests, the first after {failures[0]}")
        self.figures["repeated-requests"] = self.figures.get("repeated-requests", 0) + len(failures)

    def connect(self, member: Member) -> Client:
        return Client(port_of(member.name, GATEWAY), self.credentials)

    async def wait_for(self, what: str, is_done: Callable[[], bool]) -> None:
        deadline, last = time.monotonic() + PATIENCE * (1 + self.progress.objects / 200_000), ""
        for attempt in itertools.count(1):
            try:
                if await asyncio.to_thread(is_done):
                    return
            except Unavailable as error:
                last = str(error)
            require(time.monotonic() < deadline, f"timed out waiting for {what} {last}")
            if attempt % 20 == 0:
                self.checkpoint()
            await asyncio.sleep(3)

    async def sample_memory(self) -> None:
        while True:
            self.record_peaks()
            await asyncio.sleep(0.1)

    def record_peaks(self) -> list[int]:
        peaks = [member.peak_mib() for member in self.members if member.process]
        self.figures["peak-memory-mib"] = max(self.figures.get("peak-memory-mib", 0), *peaks)
        return peaks

    def checkpoint(self) -> None:
        running, peaks = [member for member in self.members if member.process], self.record_peaks()
        self.save()
        say(f"at {self.progress.position}: memory {peaks} MiB, disk {[member.disk_mib() for member in running]} MiB, "
            f"processor {[member.processor_seconds() for member in running]} s")

    def save(self) -> None:
        draft = self.file.with_suffix(".new")
        draft.write_text(json.dumps(dataclasses.asdict(self.progress)))
        draft.replace(self.file)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--objects", type=int, default=1_000_000)
    parser.add_argument("--work", type=Path, default=Path("artifacts/scale"), help="keeps the members and the progress")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    work = options.work.resolve() / f"objects-{options.objects}"
    drill = Drill(work, options.objects)
    try:
        asyncio.run(drill.run())
    finally:
        for member in drill.members:
            member.kill()
    shutil.rmtree(work)


if __name__ == "__main__":
    main()
