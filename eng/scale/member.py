"""A member as a process of its own, and what it costs."""
import contextlib
import json
import os
import re
import subprocess
from pathlib import Path

from network import ADMIN, QUIL, port_of, read_proc, request, require


class Member:
    def __init__(self, home: Path, name: str) -> None:
        self.name, self.folder = name, home / name
        self.process: subprocess.Popen[bytes] | None = None
        self.private_kib = self.files_kib = 0

    def start(self) -> None:
        self.private_kib = self.files_kib = 0
        with open(self.folder / "run.log", "a") as log:
            command = [*QUIL, "run", "--config", str(self.folder / "node.conf")]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()
        self.process = None

    @property
    def pid(self) -> int:
        assert self.process
        require(self.process.poll() is None, f"{self.name} has ended; see {self.folder}/run.log")
        return self.process.pid

    def is_ready(self) -> bool:
        return bool(self.pid and request(port_of(self.name, ADMIN), "/readyz"))

    def stored_blocks(self) -> int:
        headers = {"Authorization": "Bearer " + (self.folder / "admin.token").read_text().strip()}
        storage = request(port_of(self.name, ADMIN), "/api/v1/storage", headers=headers, timeout=60)
        return int(json.loads(storage)["storedBlocks"])

    def peak_mib(self) -> int:
        """Resident memory since the start, including the program's files. Some machines evict those from memory, which
        would hide growth. So they count with their largest size, and this must be called often."""
        sizes = {name: int(kib) for name, kib in re.findall(r"(\w+):\s+(\d+) kB", read_proc(self.pid, "status"))}
        self.private_kib = max(self.private_kib, sizes["RssAnon"] + sizes["RssShmem"])
        self.files_kib = max(self.files_kib, sizes["RssFile"])
        return max(sizes["VmHWM"], self.private_kib + self.files_kib) >> 10

    def processor_seconds(self) -> int:
        user, system = read_proc(self.pid, "stat").rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) // os.sysconf("SC_CLK_TCK")

    def disk_mib(self) -> int:
        """Includes files that are deleted but still open."""
        data, sectors = self.folder / "data", {}
        for path in [*data.rglob("*"), *Path(f"/proc/{self.pid}/fd").iterdir()]:
            with contextlib.suppress(FileNotFoundError):
                if path.resolve().is_relative_to(data):
                    status = path.stat()
                    sectors[status.st_ino] = status.st_blocks
        return sum(sectors.values()) * 512 >> 20
