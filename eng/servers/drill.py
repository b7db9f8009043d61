#!/usr/bin/env python3
"""Runs the commands of docs/operations/three-servers.md on servers that are namespaces of this machine. The part `age`
starts from the old home of the last release, and needs x86-64. The others share a new first server with a stack.
It needs root on Debian, a system-wide .NET, Pebble, MinIO, docker-registry, skopeo, BusyBox, and what stacks need.
--outages also needs BIND, dig, iptables and Debian's python3-aiosmtpd.
../databases/network.py lists the environment variables."""
import argparse
import base64
import hashlib
import itertools
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from customers import Customers
from images import publish
from layers import registry
from machines import Computer, Server
from network import QUIL, require, say, wait_for
from outages import PARTS as OUTAGES
from outages import Outages
from providers import ADDRESS, DIRECTORY, DIRECTORY_AN_HOUR_AHEAD, Providers

CHECKOUT = Path(__file__).resolve().parents[2]
PARTS = ("preflight", "tokens", "lose-joining", "lose-joined", "second", "grow", "drain", "restore", "age")
OLD_HOME = CHECKOUT / "tests/Samples/SeventhRelease"
HOME_WITH_LONG_CHAIN = CHECKOUT / "tests/Samples/FifthRelease"
REGISTRY_PORT = 5000
MIRROR = f"QUIL_REGISTRY_MIRROR=http://127.0.0.1:{REGISTRY_PORT}"
COMMANDS_MAX = 12
USAGE, NOT_FOUND, DENIED, CONFLICT = 2, 3, 4, 5

GUIDE = (CHECKOUT / "docs/operations/three-servers.md").read_text()
FIRST, DEPLOY, INVITE, JOIN, BACKUP, RESTORE = (one.splitlines() for one in re.findall(r"(?s)```sh\n(.*?)```", GUIDE))


def find(pattern: str, text: str) -> str:
    found: list[str] = re.findall(pattern, text)
    require(found, f"the output lacks {pattern}")
    return found[0]


def altered(line: str) -> str:
    """Changes the token's secret and corrects its checksum, so that only the network can refuse it."""
    command, _, encoded = line.partition("_")
    token = bytearray(base64.urlsafe_b64decode(encoded + "==")[:-4])
    token[-16] ^= 1
    return f"{command}_{base64.urlsafe_b64encode(token + hashlib.sha256(token).digest()[:4]).decode().rstrip('=')}"


class Drill:
    def __init__(self, work: Path) -> None:
        self.work, self.numbers, self.words = work, itertools.count(1), ""
        self.build = os.environ["QUIL_BUILD"]
        self.providers = Providers(work)
        self.customers = Customers(self.providers.roots)
        self.laptop = Computer(work / "laptop")
        self.laptop.prefix = ["env", f"QUIL_HOME={work}/laptop/.quil"]
        self.laptop.run(f"mkdir -p empty/lib; cd '{CHECKOUT}'; eng/release/debian.sh ~/empty 0 all ~/..")
        self.servers = [self.new_server(FIRST[0])]

    @property
    def first(self) -> Server:
        """The oldest server, to which the domain leads."""
        return self.servers[0]

    def run(self, parts: list[str]) -> None:
        if "preflight" in parts:
            self.preflight()
        if parts != ["age"]:
            self.set_up()
        for part in (one for one in PARTS[1:] if one in parts):
            getattr(self, part.replace("-", "_"))()
            say(f"{part} passed")

    def outages(self, parts: list[str]) -> None:
        self.set_up()
        self.fill_up()
        with registry(self.work / "images", REGISTRY_PORT):
            Outages(self.servers, self.laptop, self.providers, self.customers, MIRROR).run(parts)

    def start_over(self, install: str) -> None:
        for server in self.servers:
            server.destroy()
        self.servers = [self.new_server(install)]
        self.providers.point_domain_at(self.first.address)

    def log_in(self, printed: str) -> None:
        self.laptop.run(find(DEPLOY[0], printed), typed=find(r"days:\s+(\S+)", printed))

    def new_server(self, install: str) -> Server:
        server = Server(self.work, next(self.numbers))
        server.install(install, self.build)
        server.run(f"cat {self.providers.certificate} >>/etc/ssl/certs/ca-certificates.crt")
        return server

    def new_stranger(self) -> Server:
        """A machine with the program, which trusts the drill's CA and has nothing of the founders."""
        stranger = self.new_server(JOIN[0])
        stranger.run(f"cat {self.providers.roots} >>/etc/ssl/certs/ca-certificates.crt")
        return stranger

    def with_ca(self, init: str, directory: str = DIRECTORY) -> str:
        return f"{init} --acme-directory {directory} --acme-ca-file {self.providers.certificate}"

    def preflight(self) -> None:
        self.providers.start_directory_an_hour_ahead()
        self.providers.point_domain_at(ADDRESS)
        wrong = self.first.run("busybox httpd -f -p 443 & trap 'kill $!' EXIT; "
                               f"{self.with_ca(FIRST[1], DIRECTORY_AN_HOUR_AHEAD)} --yes", code=CONFLICT)
        for fault in (rf"dns: \*.example.org leads to {ADDRESS}", "ports: .* 443", "clock: .* behind"):
            find(f"fault +{fault}", wrong)
        self.providers.point_domain_at(self.first.address)
        find("accept the terms", self.first.run(self.with_ca(FIRST[1]), code=USAGE))
        self.first.run("test ! -e /etc/sysctl.d/60-quil.conf -a ! -e /var/lib/quil/keys")
        require(self.providers.orders() == 0, "a certificate was ordered")
        interrupted = self.first.start(f"{self.with_ca(FIRST[1])} --yes")
        wait_for("the node's start", (self.first.folder / "disk/n1/data").exists)
        os.killpg(interrupted.pid, signal.SIGKILL)
        find("no owner was named", self.first.run(f"{self.with_ca(FIRST[1])} --yes | true"))

    def set_up(self) -> None:
        self.providers.point_domain_at(self.first.address)
        printed = self.first.run(f"{self.with_ca(FIRST[1])} --yes")
        self.words = " ".join(re.findall(r"\b\d\d?\. ([a-z]+)", printed))
        self.first.run("quil account phrase", code=CONFLICT)
        self.log_in(printed)
        shutil.copytree(Path(__file__).with_name("shop"), self.laptop.folder / "shop")
        publish(["busybox"], self.work, self.work / "images", REGISTRY_PORT)
        with registry(self.work / "images", REGISTRY_PORT):
            self.laptop.run(f"{MIRROR} {DEPLOY[1]}")
        self.customers.verify(self.first)
        find("cost the majority", self.first.run("quil server drain", code=CONFLICT))

    def invite(self, options: str = "") -> str:
        return find(JOIN[1].replace("TOKEN", r"\S{40,}"), self.laptop.run(f"{INVITE[0]} {options}"))

    def join(self, may_fail: bool = False) -> tuple[Server, str]:
        server, line = self.new_server(JOIN[0]), self.invite()
        with self.customers.ordering(self.servers, may_fail):
            server.run(f"{line} --yes")
        self.customers.verify(server)
        return server, line

    def require_refused(self, *lines: str) -> None:
        stranger = self.new_server(JOIN[0])
        for line in lines:
            stranger.run(f"{line} --yes", code=DENIED)
            stranger.run("test ! -e /var/lib/quil/keys/cluster.key")
        stranger.destroy()

    def tokens(self) -> None:
        expired, valid = self.invite("--expires 1s"), self.invite()
        time.sleep(2)
        self.require_refused(expired, altered(valid))

    def listed(self) -> list[dict[str, object]]:
        code, output = self.first.attempt("quil server ls --quiet -o jsonl")
        require(code == 0, output)
        return [json.loads(line) for line in output.splitlines()]

    def lose_joining(self) -> None:
        second = self.new_server(JOIN[0])
        joining = second.start(f"{self.invite()} --yes")
        wait_for("the second node", lambda: joining.poll() is not None or any(second.folder.glob("disk/n?/quil.sock")))
        wait_for("its request to join", lambda: joining.poll() is not None or len(self.listed()) == 2)
        require(joining.poll() is None, "the join ended before its server was destroyed")
        self.lose(second)

    def lose_joined(self) -> None:
        self.lose(self.join()[0])

    def lose(self, second: Server) -> None:
        """Runs the command that the status prints, if it prints one."""
        second.destroy()
        wait_for("the loss to be noticed", lambda: sum(one["isReachable"] is True for one in self.listed()) == 1)
        _, status = self.first.attempt("quil status")
        say(status)
        if printed := re.search(r"quil server remove \w+", status):
            self.first.run(f"{printed[0]} --yes")
        self.customers.verify(self.first)

    def second(self) -> None:
        if len(self.servers) == 1:
            server, used = self.join()
            self.servers.append(server)
            self.require_refused(used)

    def grow(self) -> None:
        self.second()
        if len(self.servers) == 2:
            self.servers.append(self.join()[0])
        self.laptop.run("quil server ls")

    def drain(self) -> None:
        self.grow()
        for server in self.servers:
            others = [one for one in self.servers if one is not server]
            with self.customers.ordering(others):
                server.run("quil server drain")
                server.run("grep -qx httpd /proc/[0-9]*/comm", code=1)
                others[0].run("quil server drain", code=CONFLICT)
                server.restart()
                find(f"{server.name} .*drained", others[0].run("quil server ls"))
                server.run("quil server resume")
            self.customers.verify(server)

    def restore(self, prefix: str = "/new") -> None:
        self.providers.start_bucket()
        self.laptop.run(BACKUP[0] + prefix)
        self.laptop.run("quil backup now")
        self.start_over(RESTORE[0])
        self.first.run(RESTORE[1].replace("/backups", f"/backups{prefix}"), typed=self.words)
        printed = self.first.run(f"{self.with_ca(RESTORE[2])} --yes")
        find("has its owner", printed)
        self.first.run(RESTORE[3])
        self.log_in(printed)
        self.customers.verify(self.first)

    def age(self) -> None:
        """The founder is replaced at the release's level, and the other two at the highest."""
        self.open_old_home(HOME_WITH_LONG_CHAIN)
        wait_for("the pruning", lambda: self.first.attempt("sleep 3; quil frame get 1")[0] == NOT_FOUND)
        self.fill_up()
        self.replace_first()
        self.laptop.run("quil upgrade finish")
        self.replace_first()
        self.replace_first()
        self.restore("/old")
        self.fill_up()
        self.replace_first()

    def pack(self, build: str, commit: str, version: int) -> None:
        """From now on, servers install a package with this program, and with the scripts and the unit of a commit."""
        self.build = ""
        self.laptop.run(f"mkdir -p package/files; cd package; cp -r '{build}' files/lib; "
                        "find files -path '*/runtimes/*' -prune ! -name linux-x64 -exec rm -r {} +; "
                        f"git -C '{CHECKOUT}' archive {commit} LICENSE eng/release | tar -x; rm ~/../quil_*.deb; "
                        f"eng/release/debian.sh files {version} amd64 ~/..; rm -r ~/package")

    def pack_last_release(self, build: str) -> None:
        self.pack(build, find(r"last_release=(\w+)", (CHECKOUT / "eng/drills.sh").read_text()), 1)

    def upgrade(self, old_build: str, loses_founder: bool) -> None:
        """Three servers of the last release, with a stack, upgrade their packages under writes. If they lose their
        founder before that, its replacement joins them afterwards."""
        new_build = self.build
        self.pack_last_release(old_build)
        self.open_old_home(OLD_HOME)
        self.fill_up()
        if loses_founder:
            self.lose_first()
        self.pack(new_build, "HEAD", 2)
        for server in self.servers:
            with self.customers.ordering(self.servers, may_fail=True):
                server.upgrade()
                for each in self.servers:
                    self.customers.verify(each)
        self.fill_up()
        self.laptop.run("quil upgrade finish")
        self.replace_first()
        find("journal.keep", self.servers[-1].run("quil server settings"))

    def open_old_home(self, sample: Path) -> None:
        self.start_over(FIRST[0])
        self.first.run(f"cat '{sample}'/home.tar.gz.* | tar -xz -C /var/lib/quil --exclude scheduled; "
                       "mv /var/lib/quil/expected.json .")
        expected = json.loads((self.first.folder / "expected.json").read_text())
        self.words, self.customers.acknowledged = expected["phrase"], set(expected["orders"])
        self.log_in(self.first.run(f"{self.with_ca(FIRST[1])} --yes --set 'quil.journal.keep=1 h'"))
        self.customers.verify(self.first)

    def fill_up(self) -> None:
        """A join may overlap the failover that a loss has caused, so writes may fail."""
        while len(self.servers) < 3:
            self.servers.append(self.join(may_fail=True)[0])

    def lose_first(self) -> None:
        lost = self.first
        with self.customers.ordering(self.servers, may_fail=True):
            count = len(self.customers.acknowledged)
            wait_for("some writes", lambda: len(self.customers.acknowledged) > count + 10)
            self.servers.pop(0).destroy()
            self.providers.point_domain_at(self.first.address)
            wait_for("the loss to be noticed", lambda: sum(one["isReachable"] is True for one in self.listed()) == 2)
            self.first.run(f"quil server remove {lost.name} --yes")
        self.customers.verify(self.first)

    def replace_first(self) -> None:
        lost = self.first
        self.lose_first()
        self.fill_up()
        newest = self.servers[-1]
        find("before", newest.run("quil fs cat rows/before"))
        find("before,after", newest.run("quil app db shell guestbook 'SELECT group_concat(text) FROM entries'"))
        newest.run("quil fs check")
        wait_for("redundancy", lambda: "1 may fail" in newest.attempt("sleep 3; quil status")[1])
        newest.run("quil status")
        say(f"{newest.folder.name} has replaced {lost.folder.name}")


def build_of(program: str) -> Path:
    """The folder of an executable, or of the build that a checkout's launcher runs."""
    folder = Path(program).resolve().parent
    return next(folder.glob("src/Cli/bin/Release/*/quil"), folder / "quil").parent


def isolate(given_work: Path | None) -> Path:
    """Runs this script again with --work, in namespaces whose processes all end with it. Only there it returns."""
    if given_work is not None:
        require(os.getpid() == 1, "--work is only for the drill's own namespaces")
        return given_work
    subprocess.run([*QUIL, "version"], check=True, stdout=subprocess.DEVNULL)
    build = build_of(QUIL[-1])
    work = tempfile.mkdtemp(prefix="quil-drill-")
    say(f"the servers' files and logs are in {work}")
    variables = {name: value for name, value in os.environ.items() if not re.match(r"(?i)QUIL_|AWS_|.*_proxy", name)}
    variables |= {"QUIL_BUILD": str(build), "PATH": f"{build}:{os.environ['PATH']}"}
    unshare = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
    done = subprocess.run([*unshare, sys.executable, *sys.argv, "--work", work], env=variables, check=False)
    require(done.returncode == 0, f"see {work}")
    if not os.environ.get("KEEP"):
        shutil.rmtree(work)
    sys.exit()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--parts", nargs="*", choices=PARTS, default=PARTS)
    what.add_argument("--outages", nargs="*", choices=OUTAGES, help="make servers fall silent instead")
    what.add_argument("--upgrade-from", metavar="PROGRAM", help="upgrade servers of the last release instead")
    parser.add_argument("--lose-founder", action="store_true", help="with --upgrade-from: before the upgrade")
    parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    require(options.upgrade_from or not options.lose_founder, "--lose-founder needs --upgrade-from")
    if options.work is None:
        needs_bucket = {"restore", "age"} & {*options.parts}
        tools = ["named", "dig", "iptables"] if options.outages is not None else ["minio"] if needs_bucket else []
        for tool in ["pebble", "pebble-challtestsrv", *tools]:
            require(shutil.which(tool), f"{tool} is not installed")
    work = isolate(options.work)
    commands = len(FIRST + DEPLOY + 2 * (INVITE + JOIN) + BACKUP)
    require(commands <= COMMANDS_MAX, f"the guide has {commands} commands")
    drill = Drill(work)
    if options.upgrade_from:
        drill.upgrade(str(build_of(options.upgrade_from)), options.lose_founder)
    elif options.outages is not None:
        drill.outages(options.outages or list(OUTAGES))
    else:
        drill.run(options.parts)
    say("PASSED")


if __name__ == "__main__":
    main()
