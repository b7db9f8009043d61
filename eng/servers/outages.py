"""The parts of the drill in which servers fall silent: visitors go elsewhere, the operator is told, and logs remain."""
import json
import math
import re
import statistics
import time

from customers import Customers
from machines import Computer, Server
from network import require, say, wait_for
from providers import Providers
from receivers import Inbox, NameServer

PARTS = ("any-member", "short-restart", "dead-reporter", "dead-follower", "cut-off", "no-majority", "drained", "flood",
         "destroyed")
CONFLICT = 5
DNS_SECONDS, TTL_SECONDS, LOST_LOG_SECONDS = 60, 30, 5
APP_LOG_BYTES = 32 << 20
PERIOD_SECONDS, FLOOD_SECONDS = 15, 300
# The scripts of two stacks. The flood comes in every second period, so that both kinds meet the same machine.
CLOCK = "while sleep 1; do echo \"<b>tick</b> $(date +%s)\"; done"
FLOOD = (f"while sleep $(({2 * PERIOD_SECONDS} - $(date +%s) % {2 * PERIOD_SECONDS})); "
         f"do timeout {PERIOD_SECONDS - 2} base64 -w 250 /dev/urandom; done")


class Outages:
    """Needs three servers with the shop, and a running registry."""

    def __init__(self, servers: list[Server], laptop: Computer, providers: Providers, customers: Customers,
                 mirror: str) -> None:
        self.servers, self.laptop, self.providers, self.customers = servers, laptop, providers, customers
        self.mirror = mirror
        self.dns = NameServer(providers, [one.address for one in servers])

    def run(self, parts: list[str]) -> None:
        if "any-member" in parts:
            self.any_member()
        self.set_up()
        for part in (one for one in PARTS[1:] if one in parts):
            getattr(self, part.replace("-", "_"))()
            say(f"{part} passed")

    def set_up(self) -> None:
        enable = "quil dns enable rfc2136 --server ns.example.net"
        require("NOTAUTH" in self.laptop.run(enable, "quil:AAAA", CONFLICT), "a wrong key is not explained")
        self.laptop.run(f"{enable} --name alias.example.org", self.dns.key, CONFLICT)
        self.laptop.run(f"{enable} --name example.org --name '*.example.org' --name mixed.example.org", self.dns.key)
        self.await_records(self.servers)
        self.inbox = Inbox(self.providers, self.laptop)

    def others(self, server: Server) -> list[Server]:
        return [one for one in self.servers if one is not server]

    def reporter(self) -> Server:
        _, address = wait_for("a heartbeat", lambda: self.inbox.beats)[-1]
        return next(one for one in self.servers if one.address == address)

    def is_ready(self, server: Server) -> bool:
        return self.laptop.attempt(f"sleep 1; curl -s -m 5 http://{server.address}/.quil/ready")[1] == "ok\n"

    def await_ready(self) -> None:
        wait_for("all servers to serve", lambda: all(map(self.is_ready, self.servers)))

    def await_records(self, servers: list[Server]) -> None:
        began = time.monotonic()
        self.dns.await_addresses({one.address for one in servers})
        seconds = time.monotonic() - began
        say(f"DNS has {[one.name for one in servers]} after {seconds:.0f} s")
        require(seconds < DNS_SECONDS, "that is too late")

    def bring_back(self, *servers: Server) -> None:
        for server in servers:
            server.reconnect()
        for starting in [server.start("quil server init --yes --quiet") for server in servers]:
            output, _ = starting.communicate()
            require(starting.returncode == 0, output)
        self.await_ready()
        self.await_records(self.servers)

    def call_admin(self, server: Server, path: str, options: str = "") -> str:
        return self.laptop.attempt(f"curl -s -w ' %{{http_code}}' --cacert {self.providers.roots} -b jar -c jar "
                                   f"--resolve example.org:8608:{server.address} {options} "
                                   f"https://example.org:8608/{path}")[1]

    def any_member(self) -> None:
        """There is no hook yet, so a silent server stays in DNS, and comes first in one of three lookups."""
        first, second, third = self.servers
        token = first.run("quil admin-token create links --scope all --quiet").strip()
        link = self.call_admin(first, "api/v1/session/token", f"-X POST --oauth2-bearer {token}")
        login = f"--json '{json.dumps({'token': json.loads(link[:-4])['token']})}'"
        require(self.call_admin(second, "api/v1/session", login).endswith("200"), "the link does not open")
        require(self.call_admin(first, "api/v1/session", login).endswith("401"), "the link opens twice")
        require(self.call_admin(third, "api/v1/apps").endswith("200"), "the session works only on one server")
        for server in self.servers:
            server.drop_packets()
            for _ in self.servers:
                require("shop" in self.laptop.run("quil app ls"), "the app is not listed")
            server.reconnect()
            self.await_ready()
        self.customers.verify(first)
        say("any-member passed")

    def short_restart(self) -> None:
        server, began = self.reporter(), time.monotonic()
        server.restart(pause=10)
        self.await_ready()
        say(f"the restart took {time.monotonic() - began:.0f} s; a minute would rightly be an incident")
        time.sleep(130)
        self.inbox.expect()

    def renew_certificate(self, survivor: Server) -> None:
        show = f"openssl s_client -connect {survivor.address}:443 -servername shop.example.org 2>&1 | openssl x509"
        before = self.laptop.attempt(show)
        self.laptop.run("quil cert renew shop.example.org")
        wait_for("the new certificate", lambda: self.laptop.attempt(show) != before)
        self.customers.verify(survivor)

    def dead_reporter(self) -> None:
        victim = self.reporter()
        victim.kill()
        self.await_records(self.others(victim))
        self.renew_certificate(self.others(victim)[0])
        self.inbox.expect(f"{victim.name} does not answer")
        self.bring_back(victim)
        self.inbox.expect(f"{victim.name} serves again")

    def dead_follower(self) -> None:
        """The mail server is silent at first."""
        victim, rule = self.others(self.reporter())[0], "INPUT -p tcp --dport 587 -j DROP"
        self.providers.run(f"iptables -A {rule}")
        victim.kill()
        self.await_records(self.others(victim))
        wait_for("a failed delivery", lambda: "no answer" in self.laptop.attempt("sleep 15; quil notify ls")[1])
        self.providers.run(f"iptables -D {rule}")
        self.inbox.expect(f"{victim.name} does not answer")
        self.bring_back(victim)
        self.inbox.expect(f"{victim.name} serves again")

    def cut_off(self) -> None:
        """The reporter still reaches BIND and the operator. It cannot know that the others live, so it speaks too."""
        victim = self.reporter()
        victim.drop_packets(*self.others(victim))
        self.await_records(self.others(victim))
        self.inbox.expect(f"{victim.name} does not answer", f"{victim.name} has no majority")
        require(not self.is_ready(victim), "a load balancer would still use it")
        require(victim.address not in self.dns.lookup("example.org"), "it has put itself back")
        victim.reconnect()
        self.await_ready()
        self.await_records(self.servers)
        self.inbox.expect(f"{victim.name} has a majority again", f"{victim.name} serves again")

    def no_majority(self) -> None:
        survivor = self.server_of("shop")
        for server in self.others(survivor):
            server.kill()
        began = time.monotonic()
        self.inbox.expect(f"{survivor.name} has no majority")
        time.sleep(30)
        self.inbox.expect()
        require(self.inbox.beats[-1][0] < began + 5, "the heartbeat goes on")
        survivor.run("quil events ls")
        self.bring_back(*self.others(survivor))
        self.inbox.expect(f"{survivor.name} has a majority again")
        wait_for("the heartbeat", lambda: self.inbox.beats[-1][0] > began + 5)

    def drained(self) -> None:
        server = self.servers[-1]
        draining = server.start("quil server drain")
        self.await_records(self.others(server))
        left = time.monotonic()
        require(draining.wait() == 0, draining.communicate()[0])
        require(time.monotonic() - left > TTL_SECONDS - 5, "the drain has not waited for the TTL")
        require(not self.is_ready(server), "a load balancer would still use it")
        server.run("quil server resume")
        self.await_records(self.servers)

    def deploy(self, name: str, script: str) -> None:
        service = {"image": "busybox", "init": True, "ports": ["8080:8080"],
                   "command": ["sh", "-c", f"httpd -p 8080; {script}".replace("$", "$$")]}
        self.laptop.run(f"mkdir -p {name}; cat >{name}/compose.yaml; {self.mirror} quil app deploy {name}/compose.yaml",
                        typed=json.dumps({"services": {"web": service}}))

    def server_of(self, app: str) -> Server:
        name = re.findall(r"\bn\d\b", self.laptop.run(f"quil app ps {app}"))[0]
        return next(one for one in self.servers if one.name == name)

    def flood(self) -> None:
        self.deploy("flood", FLOOD)
        seconds: tuple[list[float], list[float]] = [], []
        end = time.time() + FLOOD_SECONDS
        while (began := time.time()) < end:
            self.customers.order(self.servers[0])
            seconds[int(began / PERIOD_SECONDS) % 2].append(time.time() - began)
            time.sleep(0.2)
        during, between = (statistics.median(one) for one in seconds)
        say(f"the median write took {1000 * during:.1f} ms in the flood, and {1000 * between:.1f} ms without it")
        token = self.servers[0].run("quil admin-token create metrics --scope read-only --quiet").strip()
        for server in self.servers:
            metrics = self.call_admin(server, "metrics", f"--oauth2-bearer {token}")
            stored = float(re.findall(r"(?m)^quil_stored_log_bytes (\S+)", metrics)[0])
            say(f"{server.name} stores {stored / 2 ** 20:.1f} MiB of logs")
            require(0.8 < stored / APP_LOG_BYTES < 1.02, "that is not the app's limit")
        self.laptop.run("quil app disable flood")
        require(during < 1.1 * between, "the flood slows the shop's writes by over 10 %")

    def destroyed(self) -> None:
        self.deploy("clock", CLOCK)
        victim = self.server_of("clock")
        time.sleep(10)
        destroyed = math.floor(time.time())
        victim.destroy()
        self.await_records(self.others(victim))
        for survivor in self.others(victim):
            lines = survivor.attempt("quil app logs clock --grep TICK")[1]
            last = int(re.findall(rf"{victim.name} .*<b>tick</b> (\d+)", lines)[-1])
            say(f"{survivor.name} has the lines up to {destroyed - last} s before the destruction")
            require(destroyed - last <= LOST_LOG_SECONDS, "too many are lost")
        self.inbox.expect("the app clock lost a server")
        self.laptop.run(f"quil server remove {victim.name} --yes; quil events ls")
        require(f" {victim.name} " in self.laptop.attempt("quil app logs clock --since 1h")[1], "its lines are gone")
