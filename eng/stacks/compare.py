#!/usr/bin/env python3
"""Runs the same scenarios under `docker compose` and on a node. The results must be equal, or exactly those in the
manual's table of differences. Start it with `docker.sh compare`."""
import abc
import fcntl
import os
import pty
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import termios
from collections.abc import Iterator, Mapping
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from layers import registry, run
from network import NODES, PATIENCE, QUIL, Network, require, running, say, wait_for
from platforms import REGISTRY_PORT
from probe_image import APP, PROJECT, publish
from probes import FUNCTIONS, PROBES

MANUAL = PROJECT.parents[2] / "docs/guides/apps/stacks.md"
Results = Iterator[tuple[str, str]]


class Platform(abc.ABC):
    def __init__(self, parent: Path) -> None:
        self.folder = parent / PROJECT.name

    @abc.abstractmethod
    def deploy_command(self) -> list[str]: ...

    @abc.abstractmethod
    def exec_command(self, service: str, *options: str) -> list[str]: ...

    @abc.abstractmethod
    def control(self, verb: str, service: str) -> None:
        """The verb is restart, stop or start."""

    @abc.abstractmethod
    def restart_all(self) -> None: ...

    def execute(self, service: str, line: str, *options: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.exec_command(service, *options), "sh", "-c", FUNCTIONS + line],
                              input=text, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def ask(self, service: str, line: str, *options: str) -> str:
        done = self.execute(service, f"exec 2>&1; {line}; exit 0", *options)
        require(done.returncode == 0, f"a command in {service}: {done.stdout}{done.stderr}")
        return done.stdout

    def probe(self, service: str, lines: Mapping[str, str]) -> Results:
        output = self.ask(service, "; echo ---; ".join(f"({line})" for line in lines.values()))
        return zip(lines, output.split("---\n"), strict=True)

    def await_start(self, name: str, count: int) -> None:
        line = f"sleep 1; test $(wc -l </data/{name}.starts) -ge {count}"
        wait_for(f"start {count} of {name}", lambda: self.execute("hardened", line).returncode == 0)

    def write(self, files: Mapping[str, str]) -> None:
        """The project belongs to an ordinary user."""
        for name, text in files.items():
            path = self.folder / name
            path.parent.mkdir(exist_ok=True)
            path.write_text(f"{text}\n")
            path.chmod(0o600 if path.name == "private" else 0o644)
            for owned in (path, path.parent):
                os.chown(owned, APP, APP)


class Compose(Platform):
    def command(self, *arguments: str) -> list[str]:
        return ["docker", "compose", "--progress=quiet", "--project-directory", str(self.folder), *arguments]

    def deploy_command(self) -> list[str]:
        return self.command("up", "--detach")

    def exec_command(self, service: str, *options: str) -> list[str]:
        return self.command("exec", *(() if "--tty" in options else ("-T", *options)), service)

    def control(self, verb: str, service: str) -> None:
        run(*self.command(verb, service))

    def restart_all(self) -> None:
        run(*self.command("stop"))
        run(*self.command("start"))


class Node(Platform):
    def __init__(self, parent: Path, network: Network) -> None:
        super().__init__(parent)
        self.network = network

    def command(self, verb: str, *arguments: str) -> list[str]:
        return [*QUIL, "app", verb, "--home", self.network.home, "--timeout", "120", *arguments]

    def deploy_command(self) -> list[str]:
        return self.command("deploy", str(self.folder), "--web", "none")

    def exec_command(self, service: str, *options: str) -> list[str]:
        return self.command("run", PROJECT.name, "--service", service, *options, "--")

    def control(self, verb: str, service: str) -> None:
        run(*self.command({"stop": "disable", "start": "enable"}.get(verb, verb), PROJECT.name, "--service", service))

    def restart_all(self) -> None:
        self.network.kill(NODES[0])
        self.network.quil("lab", "restart", NODES[0])
        wait_for("the node", lambda: self.network.is_ready(NODES[0]))


def can(command: list[str]) -> str:
    done = subprocess.run(["timeout", "30", *command], stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return "no" if done.returncode else "yes"


def first_start(platform: Platform) -> Results:
    shutil.copytree(PROJECT, platform.folder)
    bound = [f"{folder}/{name}" for folder in ("fixed", "writable") for name in ("file", "private", "old")]
    platform.write({".env": "EDITION=1", **dict.fromkeys([*bound, "single.conf", "password.txt"], "first")})
    run(*platform.deploy_command())
    platform.await_start("stubborn", 1)
    platform.await_start("root", 1)
    for service, lines in PROBES.items():
        yield from platform.probe(service, lines)
    address = platform.ask("plain", "hostname -i").strip()
    yield "address in another network", platform.ask("hardened", f"reaches {address}")


def commands(platform: Platform) -> Results:
    done = platform.execute("plain", "cat; echo error >&2; exit 7", text="input")
    yield "streams and exit code of a command", f"{done.stdout}, {done.stderr}, {done.returncode}"
    yield "killed command", str(platform.execute("plain", "kill -KILL $$").returncode)
    yield "command as root", platform.ask("user", "id; echo $HOME; status self CapEff", "--user", "root")
    yield "command with a group", platform.ask("plain", "id; status self CapEff", "--user", "app:staff")
    platform.ask("plain", "sleep 600 >/dev/null 2>&1 & echo $! >/tmp/left")
    yield "background process of a command", platform.ask("plain", "can grep sleep /proc/$(cat /tmp/left)/cmdline")
    platform.ask("plain", "echo late:x:77:77::/:/bin/sh >>/etc/passwd")
    yield "command as a user added later", can([*platform.exec_command("plain", "--user=late"), "true"])


def terminal(platform: Platform) -> Results:
    line = """size() { for _ in $(seq 10); do [ "$(stty size 2>&1)" = "$1" ] || sleep 1; done; stty size; }
        echo "=$(size '30 100') $TERM $(tty)"; echo "=$(size '40 255')" """
    ours, theirs = pty.openpty()
    fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 30, 100, 0, 0))
    command = [*platform.exec_command("plain", "--tty"), "sh", "-c", line]
    with open(ours) as screen, subprocess.Popen(
            command, stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True) as client:
        os.close(theirs)
        answers = (text.rpartition("=")[2] for text in screen if "=" in text)
        yield "terminal", next(answers)
        fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 40, 255, 0, 0))
        os.killpg(client.pid, signal.SIGWINCH)
        yield "resized terminal", next(answers)


def mark(platform: Platform, event: str) -> dict[str, str]:
    """Leaves a file in each kind of place, and returns the scenarios that look for them."""
    places = {"files": "/etc", "volumes": "/data /anonymous /declared /writable", "tmpfs": "/scratch /dev/shm"}
    platform.ask("plain", f"for at in {' '.join(places.values())}; do touch \"$at/{event}\"; done")
    return {f"{kind} after {event}": f"for at in {paths}; do can \"ls '$at/{event}'\"; done"
            for kind, paths in places.items()}


def restarts(platform: Platform) -> Results:
    marks = mark(platform, "a crash")
    platform.execute("plain", "rm /layered/kept /seeded/file; touch /seeded/own /tmp/crash")
    platform.await_start("root", 2)
    yield from platform.probe("plain", {**marks, "deletions after a crash": "ls /layered /seeded"})
    marks = mark(platform, "a restart")
    for service, name, count in (("plain", "root", 3), ("user", "app", 2), ("stubborn", "stubborn", 2)):
        platform.control("restart", service)
        platform.await_start(name, count)
    yield from platform.probe("plain", {
        **marks, "stop signal of the image": "cat /data/root.signals", "names after a restart": "reaches user",
        "stop signal through init": "cat /data/app.signals", "ignored stop signal": "cat /data/stubborn.signals"})
    marks = mark(platform, "a stop of the service")
    platform.control("stop", "plain")
    wait_for("the stop", lambda: "no" in platform.ask("user", "reaches plain"))
    yield "name of a stopped service", platform.ask("user", "can 'timeout 5 nslookup -type=a plain. | grep ^Name'")
    platform.control("start", "plain")
    platform.await_start("root", 4)
    runs = "grep -c setup /data/order; rm /data/order"
    yield from platform.probe("plain", {**marks, "runs of a dependency after a start": runs})


def deploys(platform: Platform) -> Results:
    marks = mark(platform, "an equal deploy")
    run(*platform.deploy_command())
    yield from platform.probe("plain", {**marks, "completed service after a deploy": "grep -c setup /data/order"})
    marks = mark(platform, "a change")
    platform.write({".env": "EDITION=2", **dict.fromkeys(["fixed/file", "writable/file", "password.txt"], "second")})
    yield "edit of a bound file", platform.ask("plain", "touch /data/hold; can grep second /writable/file")
    for folder in ("fixed", "writable"):
        (platform.folder / folder / "old").rename(platform.folder / folder / "renamed")
    # This command holds the service setup, and with it the deploy, until its input ends.
    line = "echo; until [ -e /data/held ]; do sleep 1; done; echo; cat; rm /data/hold"
    with subprocess.Popen([*platform.exec_command("user", "--user=0"), "sh", "-c", line],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout
        holder.stdout.readline()
        with subprocess.Popen(platform.deploy_command(), stdout=subprocess.DEVNULL) as deploy:
            holder.stdout.readline()
            yield "new command during a deploy", can([*platform.exec_command("user"), "true"])
            holder.communicate()
    require(deploy.returncode == 0, "the deploy of a change")
    yield "running command during a deploy", str(holder.returncode)
    platform.await_start("root", 5)
    yield from platform.probe("plain", {
        **marks, "settings after a change": "echo $EDITION; cat /run/secrets/password",
        "binds after a change": "cat /fixed/file /writable/file; ls /fixed /writable",
        "unchanged service": "wc -l </data/app.starts"})


def outages(platform: Platform) -> Results:
    marks = mark(platform, "a stop of the stack")
    platform.restart_all()
    platform.await_start("root", 6)
    yield from platform.probe("plain", marks)
    platform.await_start("stubborn", 3)
    platform.execute("stubborn", "touch /tmp/crash")
    line = "for _ in $(seq 30); do sleep 1; [ $(wc -l </data/stubborn.starts) = 3 ] || break; done; reaches stubborn"
    yield "restart without a policy", platform.ask("plain", line)


def observe(platform: Platform) -> dict[str, str]:
    results = {}
    for step in (first_start, commands, terminal, restarts, deploys, outages):
        for name, output in step(platform):
            results[name] = " ".join(output.split())
            say(f"{type(platform).__name__}: {name}: {results[name]}")
    return results


def faults(docker: Mapping[str, str], node: Mapping[str, str]) -> Iterator[str]:
    section = MANUAL.read_text().split("\n## Differences from Docker\n")[1].split("\n## ")[0]
    rows = [[cell.strip() for cell in line.split("|")] for line in section.splitlines() if line[:2] == "| "]
    listed = {row[1].lower(): (row[2], row[3]) for row in rows[1:]}
    for name, reference in docker.items():
        seen, row = (reference, node[name]), listed.pop(name.lower(), None)
        if not reference or "not found" in reference:
            yield f"{name}: the scenario shows nothing under Docker"
        elif row != (None if reference == node[name] else seen):
            yield f"{name}: Docker and the node gave {seen}, and the manual has {row or 'no row'}"
    yield from (f"{name}: the manual's row has no scenario" for name in listed)


def main() -> None:
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="quil-compare-") as folder, registry(work := Path(folder), REGISTRY_PORT):
        os.environ.update(QUIL_REGISTRY_MIRROR=f"http://127.0.0.1:{REGISTRY_PORT}", XDG_CACHE_HOME=f"{work}/cache")
        publish(work, REGISTRY_PORT)
        compose = Compose(work / "docker")
        try:
            docker = observe(compose)
        finally:
            run(*compose.command("down", "--volumes"))
        with running(app=(), nodes=NODES[:1]) as network:
            node = observe(Node(work / "node", network))
    found = list(faults(docker, node))
    require(not found, "\n".join([f"compare with {MANUAL}", *found]))
    equal = sum(docker[name] == node[name] for name in docker)
    say(f"PASSED: {equal} of {len(docker)} scenarios are equal, and the manual lists the others")


if __name__ == "__main__":
    main()
