#!/usr/bin/env python3
"""Runs a holder with --map-port behind miniupnpd, in network namespaces that have no link to this machine's network.
  protocols  Each of PCP, NAT-PMP and UPnP maps the port, follows a restarted router with a new address, and removes it.
  faults     A router with a private address, one that refuses, one without these protocols, and ports that are taken.
  deal       With the commands of docs/operations/relays.md, the holder gets a deal, and keeps it at a new address.
It needs root, nftables, and the program of Debian's miniupnpd-nftables in the PATH. To get that without its service:
`apt-get download miniupnpd-nftables`, and `dpkg -x`. ../databases/network.py lists the environment variables."""
import argparse
import itertools
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from drill import find, isolate
from founders import blocks_of, read_json
from machines import Computer, ip
from miners import ACCOUNT_STATUS, CODE, CUSTOMER_UP, HOLDER_STATUS, RENT, STORE
from network import PATIENCE, read_proc, require, say, wait_for

(MAP_INIT, HOLDER_RUN), = blocks_of("operations/relays.md", "Map a port")
PARTS = ("protocols", "faults", "deal")
PROTOCOLS = ("PCP", "NAT-PMP", "UPnP")
PORT, LAN = 8670, "192.168.1"

# miniupnpd maps no port of an address that is reserved for documentation. These exist only on the drill's own bridge.
INTERNET = "192.0.1"
NUMBERS = itertools.count(1)

FIREWALL = """
table inet filter {
  chain miniupnpd {}
  chain prerouting_miniupnpd {}
  chain postrouting_miniupnpd {}
  chain forward { type filter hook forward priority 0; policy drop
    iifname lan accept; ct state established,related accept; jump miniupnpd; }
  chain prerouting { type nat hook prerouting priority -100; jump prerouting_miniupnpd; }
  chain postrouting { type nat hook postrouting priority 100; jump postrouting_miniupnpd; oifname eth0 masquerade; }
  chain input { type filter hook input priority 0; ip saddr != 192.168.1.1 udp dport { 1900, 5351 } counter; }
}
"""


class Machine(Computer):
    """It has a network of its own."""

    def __init__(self, work: Path, name: str) -> None:
        super().__init__(work / f"{name}{next(NUMBERS)}")
        self.pid = subprocess.Popen(["unshare", "--net", "sleep", "infinity"]).pid
        wait_for("a namespace", lambda: read_proc(self.pid, "comm") == "sleep\n")
        self.prefix = ["nsenter", f"--net=/proc/{self.pid}/ns/net"]
        self.run("ip link set lo up")


class Online(Machine):
    def __init__(self, work: Path, name: str) -> None:
        super().__init__(work, name)
        ip(f"link add name cable{self.pid} up master internet type veth peer name eth0 netns {self.pid}")
        self.address = self.move()

    def move(self, address: str = "") -> str:
        """The hardware address changes too, or the neighbours' open connections would outlive the old address."""
        self.address = address or f"{INTERNET}.{next(NUMBERS)}"
        self.run(f"ip link set eth0 address 02:00:00:00:00:{next(NUMBERS):02x}")
        self.run(f"ip address flush eth0; ip link set eth0 up; ip address add {self.address}/24 dev eth0")
        return self.address

    def reaches(self, address: str, port: int = PORT) -> bool:
        return self.attempt(f"timeout 3 bash -c ': </dev/tcp/{address}/{port}'")[0] == 0


class Router(Online):
    def __init__(self, work: Path, protocol: str) -> None:
        super().__init__(work, "router")
        self.protocol = protocol
        self.run(f"ip link add name lan up type bridge; ip address add {LAN}.1/24 dev lan")
        self.run("echo 1 >/proc/sys/net/ipv4/ip_forward")

    def boot(self, permitted: str = "1024-65535", answers: bool = True) -> None:
        """It forgets all mappings, and serves UPnP on another port than before."""
        self.run("if [ -e pid ]; then kill -KILL $(cat pid); rm pid; fi")
        wait_for("the end of miniupnpd", lambda: not self.is_listening())
        self.run("nft flush ruleset; nft -f -", typed=FIREWALL)
        if self.protocol == "NAT-PMP":  # The daemon has one switch for both, so PCP is dropped by its version.
            self.run("nft add rule inet filter input udp dport 5351 @th,64,8 2 drop")
        if not answers:
            return
        upnp, others = ("yes", "no") if self.protocol == "UPnP" else ("no", "yes")
        (self.folder / "conf").write_text("\n".join([
            "ext_ifname=eth0", "listening_ip=lan", "ipv6_disable=yes", f"enable_upnp={upnp}", f"enable_natpmp={others}",
            "secure_mode=yes", "uuid=00000000-0000-4000-8000-000000000001", f"minissdpdsocket={self.folder}/none",
            f"allow {permitted} {LAN}.0/24 1024-65535", "deny 0-65535 0.0.0.0/0 0-65535", ""]))
        self.run("miniupnpd -f $PWD/conf -P $PWD/pid >>log 2>&1")
        wait_for("miniupnpd", self.is_listening)

    def is_listening(self) -> bool:
        return bool(self.attempt("ss -Hlun 'sport = 1900 or sport = 5351'")[1])

    def was_asked(self) -> bool:
        return "counter packets 0 " not in self.attempt("nft list chain inet filter input")[1]

    def mappings(self) -> int:
        return self.attempt("nft list chain inet filter prerouting_miniupnpd")[1].count("dnat")


class Home(Machine):
    def __init__(self, work: Path, router: Router) -> None:
        super().__init__(work, "home")
        router.run(f"ip link add name home{self.pid} up master lan type veth peer name eth0 netns {self.pid}")
        self.run(f"ip link set eth0 up; ip address add {LAN}.{next(NUMBERS)}/24 dev eth0; "
                 f"ip route add default via {LAN}.1")
        self.holder: subprocess.Popen[str] | None = None

    def start_holder(self, init: str = "") -> None:
        """By default, it serves an account that never calls."""
        self.run(init or f"quil holder init --account {'ab' * 32} --map-port")
        self.holder = self.start(f"exec {HOLDER_RUN} >>holder.log 2>&1")

    def stop_holder(self, how: int = signal.SIGTERM) -> None:
        assert self.holder
        self.holder.send_signal(how)
        self.holder.communicate(timeout=PATIENCE)

    def status(self) -> dict[str, Any]:
        require(self.holder and self.holder.poll() is None, f"the holder has ended; see {self.folder}/holder.log")
        return read_json(self, HOLDER_STATUS)

    def wait_until_mapped(self, router: Router, port: int = PORT) -> None:
        address = f"/ip4/{router.address}/tcp/{port}"
        wait_for(address, lambda: str(self.status().get("portMapping", {}).get("address")) == address)
        status = self.status()
        require(status["portMapping"]["protocol"] == router.protocol and "problem" not in status, status)
        require(status["addresses"][0].startswith(address), status)
        say(status["portMapping"]["report"])

    def fail_with(self, pattern: str) -> None:
        self.start_holder()
        status = wait_for("the status", self.status)
        say(find(f".*{pattern}.*", status.get("problem", "")))
        require("address" not in status["portMapping"], status)
        self.stop_holder()


def protocols(work: Path) -> None:
    visitor = Online(work, "visitor")
    routers = [Router(work, protocol) for protocol in PROTOCOLS]
    homes = {router: Home(work, router) for router in routers}
    for router, home in homes.items():
        router.boot()
        home.start_holder()
    for router, home in homes.items():
        home.wait_until_mapped(router)
        require(visitor.reaches(router.address), f"{router.protocol} has not opened the port")
        router.move()
        router.boot()
    for router, home in homes.items():
        home.wait_until_mapped(router)
        require(visitor.reaches(router.address), f"{router.protocol} has not opened the port again")
        home.stop_holder(signal.SIGKILL)
        home.start_holder()
    for router, home in homes.items():
        home.wait_until_mapped(router)
        require(router.mappings() == 1, f"{router.protocol} has not taken over the mapping of the killed holder")
        home.stop_holder()
        require(router.mappings() == 0, f"{router.protocol} has not removed the mapping")
        home.run("grep 'no longer forwards' holder.log")


def faults(work: Path) -> None:
    visitor = Online(work, "visitor")
    for protocol in PROTOCOLS:
        router = Router(work, protocol)
        first, second = Home(work, router), Home(work, router)
        router.move("100.64.0.7")
        router.boot()
        first.fail_with("carrier-grade NAT")
        router.move()
        if protocol == "PCP":
            router.boot(answers=False)
            first.fail_with("does not answer")
        router.boot(permitted=f"{PORT}")
        first.start_holder()
        first.wait_until_mapped(router)
        second.fail_with(f"port {PORT} is taken")

        first.stop_holder()
        router.boot()
        for home, port in ((first, PORT), (second, PORT + 1)):
            home.start_holder()
            home.wait_until_mapped(router, port)
        second.stop_holder()
        require(router.mappings() == 1 and visitor.reaches(router.address), "the other holder's mapping is gone")
        first.stop_holder()
        router.boot(permitted="0")
        first.fail_with("refuses")


def pay(founder: Computer, address: str) -> None:
    """It claims more of its earnings until they suffice."""
    line = f"quil token transfer {address} 0.1 --wait --yes || {{ sleep 2; quil token claim --wait; false; }}"
    wait_for(f"a payment to {address}", lambda: founder.attempt(line)[0] == 0)


def deal(work: Path) -> None:
    market, customer, router = Online(work, "market"), Online(work, "customer"), Router(work, "UPnP")
    home = Home(work, router)
    router.boot()
    market.start("""exec quil up --nodes 1 --set 'quil.p2p.listen="0.0.0.0:8336"' >up.log 2>&1""")
    customer.start(f"exec {CUSTOMER_UP} >up.log 2>&1")
    wait_for("final frames", lambda: all(read_json(one, "quil status").get("final", {}).get("number")
                                         for one in (market, customer)))
    market.run("quil market open --bond 1/TiB")
    wait_for("the market's file", lambda: market.attempt("sleep 2; quil market file >market.json")[0] == 0)
    for computer in (home, customer):
        shutil.copy(market.folder / "market.json", computer.folder)

    init = MAP_INIT.replace("2TiB", "1GiB")
    home.start_holder(init.replace("--map-port", ""))
    wait_for("the advice", lambda: "--map-port" in home.status().get("market", {}).get("noDeals", {}).get("text", ""))
    home.run(HOLDER_STATUS)
    require(not router.was_asked(), "a holder has asked the router without --map-port")
    home.stop_holder()
    home.start_holder(init)
    home.wait_until_mapped(router)
    require(router.was_asked(), "the router counts no requests")

    customer.run(RENT)
    for payee in (home.run(HOLDER_STATUS), customer.run(ACCOUNT_STATUS)):
        pay(market, find(r"\bquil1\w{58,}", payee))
    wait_for("the offer", lambda: str(home.status()["market"]["state"]) == "offered")
    customer.run(f"quil storage add n1; {CODE.replace('10/30', '1/2')}; head -c 3000000 /dev/urandom >report.pdf")
    for line in STORE:
        customer.run(line)
    wait_for("the pieces", lambda: sum(int(one["storedBytes"]) for one in home.status()["market"]["deals"]) > 3_000_000)
    home.run(HOLDER_STATUS)

    address = router.move()
    router.boot()
    # No status is asked for meanwhile, since that would make the holder read the market.
    wait_for("the new offer", lambda: f"/{address}/" in market.attempt("sleep 5; quil market offers -o json")[1])
    wait_for("the customer's new address of the holder",
             lambda: f"/{address}/" in customer.attempt("sleep 5; quil storage status -o json")[1])
    wait_for("the customer's call at that address",
             lambda: re.search(r"(?m)^r-\w+ +healthy", customer.attempt("sleep 5; quil storage status")[1]))
    customer.run("quil storage check")
    home.stop_holder()
    require(router.mappings() == 0, "the mapping was not removed")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--parts", nargs="*", choices=PARTS, default=PARTS)
    parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    for tool in ("miniupnpd", "nft"):
        require(shutil.which(tool), f"{tool} is not installed")
    work = isolate(options.work)
    ip("link add name internet up type bridge")
    for part in (protocols, faults, deal):
        if part.__name__ in options.parts:
            part(work)
    say("PASSED")


if __name__ == "__main__":
    main()
