"""What a project of the drill runs on: a network of nodes, or Docker for comparison."""
import contextlib
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

from layers import is_listening, run
from network import APPS, BASE_PORT, QUIL, Network, port_of, require, wait_for

REGISTRY_PORT, WEB_PORT, TCP_PORT, TUNNEL_PORT, SINK_PORT = range(BASE_PORT + 90, BASE_PORT + 95)


class Docker:
    port = WEB_PORT

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def compose(self, *arguments: str) -> str:
        name = f"quil-drill-{self.folder.name}"
        return run("docker", "compose", "--progress=quiet", "-p", name, *arguments, cwd=self.folder)

    def deploy(self, *_: str) -> None:
        self.compose("up", "--detach", "--build")

    def execute(self, service: str, command: str) -> str:
        return self.compose("exec", "-T", service, "sh", "-c", command)

    def logs(self) -> str:
        return self.compose("logs", "--tail", "40")

    def remove(self) -> None:
        self.compose("down", "--volumes", "--timeout", "1")


class Nodes:
    def __init__(self, folder: Path, network: Network) -> None:
        self.folder, self.network = folder, network
        self.entry = "n1"  # The node that clients use.

    @property
    def port(self) -> int:
        return int(port_of(self.entry, APPS))

    def command(self, verb: str, *arguments: str) -> list[str]:
        return [*QUIL, "app", verb, "--home", self.network.home, "--node", self.entry, "--timeout", "120", *arguments]

    def app(self, verb: str, *arguments: str) -> str:
        return run(*self.command(verb, self.folder.name, *arguments))

    def deploy(self, *flags: str) -> None:
        print(run(*self.command("deploy", str(self.folder), "--public", *flags)), flush=True)

    def execute(self, service: str, command: str) -> str:
        return self.app("run", "--service", service, "--", "sh", "-c", command)

    def logs(self) -> str:
        return self.app("logs", "--since", "1h")[-12_000:] + self.app("ps")

    def remove(self) -> None:
        self.app("rm", "--purge")

    def primary(self) -> str:
        def ready() -> list[str]:
            items = json.loads(self.app("ps", "-o", "json"))["items"]
            services = [one for one in items if one["name"] == "stack.1"]
            return [one["node"] for one in services or items if one["state"] == "ready"]
        return str(wait_for("a primary", ready)[0])

    @contextlib.contextmanager
    def forward(self, target: str) -> Iterator[None]:
        with subprocess.Popen(self.command("forward", self.folder.name, target, f"--listen={TUNNEL_PORT}")) as tunnel:
            try:
                wait_for("the tunnel", lambda: tunnel.poll() is not None or is_listening(TUNNEL_PORT))
                require(tunnel.poll() is None, "the tunnel has ended")
                yield
            finally:
                tunnel.terminate()
