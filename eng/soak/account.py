"""Three members and four holders, each a process that can be killed, or restarted with another program."""
import json
import os
import re
import subprocess
from functools import partial
from pathlib import Path
from typing import Any, cast

from network import ADMIN, BASE_PORT, NODES, Unavailable, port_of, read_proc, request, require, wait_for

HOLDERS = ("h1", "h2", "h3", "h4")


def holder_port(name: str) -> int:
    return BASE_PORT + 70 + 2 * HOLDERS.index(name)


class Account:
    def __init__(self, work: Path, program: str) -> None:
        self.work, self.home, self.program = work, work / "home", program
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def quil(self, *arguments: str | Path) -> str:
        done = subprocess.run([self.program, *arguments, "--home", self.home], capture_output=True, text=True)
        if done.returncode != 0:
            raise Unavailable(f"quil {arguments[0]}: {done.stderr}")
        return done.stdout

    def insist(self, *arguments: str | Path) -> str:
        # In a list, even empty output counts as a result.
        return wait_for(f"quil {arguments[0]}", lambda: [self.quil(*arguments)])[0]

    def create(self) -> list[str]:
        """Returns the root access key."""
        self.quil("init", "--nodes", "3", "--base-port", str(BASE_PORT))
        for name in HOLDERS:
            self.quil("holder", "init", "--name", name, "--genesis", self.home / "genesis.json", "--size", "2GiB",
                      "--listen", f"127.0.0.1:{holder_port(name)}")
        for name in NODES + HOLDERS:
            self.start(name)
        self.wait_until_ready()
        for name in HOLDERS:
            self.insist("storage", "add", self.quil("holder", "address", "--node", name).split()[0])
        self.insist("storage", "code", "2/3")
        self.insist("fs", "mb", "soak")
        variables = self.quil("env")
        return [re.findall(rf"AWS_{name}='?([^'\s]+)", variables)[0]
                for name in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY")]

    def start(self, name: str, program: str | None = None) -> None:
        command: list[str | Path] = [program or self.program, "run", "--config", self.home / name / "node.conf"]
        with open(self.work / f"{name}.log", "a") as log:
            self.processes[name] = subprocess.Popen(
                command, stdout=log, stderr=log, env=os.environ | {"QUIL_PROCESSES": "on"})

    def kill(self, name: str) -> str:
        """Returns its program."""
        self.processes[name].kill()
        self.processes[name].wait()
        return cast(list[str], self.processes.pop(name).args)[0]

    def upgrade(self, name: str) -> None:
        self.processes[name].terminate()
        require(self.processes[name].wait() == 0, f"{name} did not stop cleanly")
        self.start(name)

    def require_running(self) -> None:
        for name, process in self.processes.items():
            require(process.poll() is None, f"{name} ended by itself, with {process.returncode}")

    def is_ready(self, port: int) -> bytes:
        self.require_running()
        return request(port, "/readyz")

    def wait_until_ready(self) -> None:
        for name in self.processes:
            port = port_of(name, ADMIN) if name in NODES else holder_port(name) + 1
            wait_for(f"{name} to be ready", partial(self.is_ready, port))

    def storage(self) -> Any:
        return json.loads(self.insist("storage", "status", "-o", "json"))

    def require_healthy_storage(self) -> None:
        def check() -> bool:
            status = self.storage()
            if status["problems"] or status["unknownPieces"] or status["degradedStripes"]:
                raise Unavailable(status)
            return True
        wait_for("healthy storage", check)
        self.insist("storage", "check", "--read-all")

    def usage_of(self, name: str) -> dict[str, int]:
        pid = self.processes[name].pid
        usage = {"MiB": int(re.findall(r"VmRSS:\s*(\d+)", read_proc(pid, "status"))[0]) >> 10,
                 "files": len(os.listdir(f"/proc/{pid}/fd")), "threads": len(os.listdir(f"/proc/{pid}/task"))}
        if name in NODES:
            headers = {"Authorization": f"Bearer {(self.home / name / 'admin.token').read_text().strip()}"}
            page = wait_for("the actors", lambda: request(port_of(name, ADMIN), "/api/v1/actors/list", None, headers))
            actors = json.loads(page)
            require(not actors.get("next"), f"{name} has more actors than one page lists")
            usage["actors"] = len(actors["items"])
        return usage
