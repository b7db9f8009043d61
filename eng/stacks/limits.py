#!/usr/bin/env python3
"""Runs the package's unit under systemd, on a real cgroup v2, and lets services exhaust memory, threads and the
processor. It needs root, debootstrap, qemu-system-x86 and the tools of .ci/run. QUIL must name an executable in its
folder, preferably a precompiled one. Without KVM, it needs a processor to itself."""
import argparse
import shutil
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from guest import CHECKOUT, Guest, booted, in_root, install
from images import HERE, publish
from layers import Layer, run
from network import PATIENCE, QUIL, Unavailable, require, say, wait_for
from platforms import REGISTRY_PORT

UNIT, UNIT_FILE = "quil@n1", "/lib/systemd/system/quil@.service"
CGROUP = f"/sys/fs/cgroup/system.slice/system-quil.slice/{UNIT}.service"
AS_NODE = "runuser -u quil -- env QUIL_HOME=/var/lib/quil QUIL_REGISTRY_MIRROR=http://127.0.0.1:5000 quil"
SITE = "curl -sSf -m 60 -H 'Host: limits.localhost' 127.0.0.1:8606"
SERVICES, THREADS_MAX = 6, 500
RELEASE_WITHOUT_CGROUP = "979c49eb"
DOCKERFILE = """FROM scratch
COPY busybox /
RUN ["/busybox", "sh", "-c", "echo built >/index.html"]
EXPOSE 80
STOPSIGNAL SIGKILL
CMD ["/busybox", "httpd", "-f"]
"""


def prepare(root: Path) -> None:
    publish(["busybox"], HERE, root / "srv/images", REGISTRY_PORT)
    shutil.copytree(HERE / "limits", root / "srv/limits")
    Layer(root).write("/srv/built/Dockerfile", DOCKERFILE)
    shutil.copy(root / "bin/busybox", root / "srv/built")
    Layer(root).write("/etc/docker/registry/config.yml", "version: 0.1\nhttp: {addr: '127.0.0.1:5000'}\n"
                      "storage: {filesystem: {rootdirectory: /srv/images/registry}}\n")
    Layer(root).write(
        "/srv/old.service", run("git", "show", f"{RELEASE_WITHOUT_CGROUP}:eng/release/quil@.service", cwd=CHECKOUT))
    in_root(root, f"{AS_NODE} init --nodes 1; quil-enable-stacks; systemctl --quiet enable {UNIT}")


def until(guest: Guest, what: str, command: str) -> None:
    def attempt() -> bool:
        succeeded, output = guest.attempt(f"{command} || ! sleep 3")
        if not succeeded:
            raise Unavailable(output)
        return True
    wait_for(what, attempt)


def counter(guest: Guest, file: str, name: str) -> int:
    return int(guest.run(f"grep -w {name} {CGROUP}/{file}").split()[1])


def node_id(guest: Guest) -> str:
    return guest.run(f"systemctl show --value --property MainPID {UNIT}")


def boot_and_upgrade(guest: Guest) -> None:
    has_limit = f"grep -x '[0-9]*' {CGROUP}/apps/pids.max"
    until(guest, "the apps' cgroup", has_limit)
    guest.run(f"journalctl -u {UNIT} | grep 'the clock is not synchronised'")
    say("the unit waited for the clock, and started without a time server")
    guest.run(f"cp {UNIT_FILE} /srv/new.service && cp /srv/old.service {UNIT_FILE} && systemctl daemon-reload && "
              f"systemctl restart {UNIT} && ! {has_limit}")
    guest.run(f"cp /srv/new.service {UNIT_FILE} && /var/lib/dpkg/info/quil.postinst configure 0.5.0")
    until(guest, "the apps' cgroup", has_limit)
    say("an upgrade from the unit of 0.5.0 delegated the cgroup")


def deploy(guest: Guest) -> None:
    say(guest.run(f"{AS_NODE} app deploy /srv/limits --public --timeout {PATIENCE}"))
    limits = guest.run(f"{SITE}/limits")
    require(limits == f"{96 << 20}\n50000 100000", f"the service sees the limits {limits}")


def start(guest: Guest, service: str) -> None:
    until(guest, service, f"{SITE}/cgi-bin/start?{service} | grep started")


def starts_of_site(guest: Guest) -> int:
    return len(guest.run(f"{SITE}/starts").split())


def running_groups(guest: Guest) -> set[str]:
    return set(guest.attempt(f"sleep 2; grep -sl 'populated 1' {CGROUP}/apps/*/cgroup.events")[1].split())


def fail_alone(guest: Guest, service: str) -> None:
    wait_for("all services", lambda: len(running_groups(guest)) == SERVICES)
    before, others = running_groups(guest), (starts_of_site(guest), node_id(guest))
    start(guest, service)
    ended = wait_for(f"the end of {service}", lambda: before - running_groups(guest))
    require(len(ended) == 1, f"{service} did not fail alone")
    require((starts_of_site(guest), node_id(guest)) == others, "the site or the node restarted")
    say(f"the service {service} failed alone")


def exhaust(guest: Guest) -> None:
    for service in ("memory", "tmpfs", "machine"):
        kills = counter(guest, "apps/memory.events", "oom_kill")
        fail_alone(guest, service)
        require(counter(guest, "apps/memory.events", "oom_kill") > kills, f"the kernel did not end {service}")
    fail_alone(guest, "threads")
    peak = int(guest.run(f"cat {CGROUP}/apps/pids.peak"))
    require(THREADS_MAX < peak < 1.5 * THREADS_MAX, f"the apps had {peak} threads")
    say(guest.run(f"{AS_NODE} app logs limits --timeout {PATIENCE}"))


def compete(guest: Guest) -> None:
    """A busy loop in the node's cgroup stands for a node that needs all that it can get."""
    start(guest, "processor")
    guest.run(f"timeout 30 sh -c 'echo 0 >{CGROUP}/node/cgroup.procs; while :; do :; done' &")
    before = {one: counter(guest, f"{one}/cpu.stat", "usage_usec") for one in ("node", "apps")}
    time.sleep(15)
    node, apps = (counter(guest, f"{one}/cpu.stat", "usage_usec") - used for one, used in before.items())
    say(f"beside 16 busy processes, the node had {node / (node + apps):.0%} of the processor")
    require(0.4 < node / (node + apps) < 0.6, "that is not half")


def kill_node(guest: Guest) -> None:
    processes = ",".join(guest.run(f"cat {CGROUP}/apps/*/cgroup.procs").split())
    starts = starts_of_site(guest)
    guest.run(f"kill -9 {node_id(guest)}")
    until(guest, "the end of the containers", f"! ps -p {processes}")
    until(guest, "the site", f"[ $({SITE}/starts | wc -l) -gt {starts} ] && ls -d {CGROUP}/apps/*/")
    say("a killed node left no container, and serves again")


def build_on_member(guest: Guest) -> None:
    """Buildah runs inside the unit's restrictions and the apps' cgroup."""
    until(guest, "the node", "curl -sf 127.0.0.1:8601/readyz")
    say(guest.run(f"{AS_NODE} app deploy /srv/built --remote --public --timeout {PATIENCE}"))
    page = guest.run(SITE.replace("limits", "built"))
    require(page == "built", f"the app answers {page}")
    guest.run(f"{AS_NODE} app rm built --timeout {PATIENCE}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cache", type=Path, default=CHECKOUT / "artifacts/guest", help="keeps the Debian system")
    options, build = parser.parse_args(), Path(QUIL[0]).resolve().parent
    require((build / "quil.dll").exists(), "QUIL must name the executable of a build; eng/drills.sh sets it")
    with tempfile.TemporaryDirectory(prefix="quil-limits-") as work:
        root = Path(work, "root")
        install(root, build, options.cache)
        prepare(root)
        with booted(root, PATIENCE) as guest:
            try:
                for step in (boot_and_upgrade, build_on_member, deploy, exhaust, compete, kill_node):
                    step(guest)
            except (OSError, SystemExit):
                say(guest.run(f"journalctl -u {UNIT} -n 60 --no-pager"))
                raise
    say("PASSED")


if __name__ == "__main__":
    main()
