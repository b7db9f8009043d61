#!/usr/bin/env python3
"""Three servers with the last release's package have a stack, a pushed app with a database, a bucket, and a market with
two holders and a customer. They follow docs/operations/upgrades.md one at a time, under writes and payments, and must
keep all that they have acknowledged. Then they add a host, a private space and a wallet.
It needs what drill.py needs, git, boto3 and iptables. ../databases/network.py lists the environment variables."""
import argparse
import contextlib
import json
import os
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from customers import DOMAIN, Customers
from drill import FIRST, build_of, find, isolate
from founders import blocks_of, read_json
from hosts import MOVE, HostDrill
from machines import Server
from miners import HISTORY, SEND, UNITS, Miner, new_wallet, store_data, units_of
from network import require, say, together, wait_for
from push import GitDrill
from writers import S3_PORT, Guests, Payers, Uploaders, guestbook

(OPEN, WRITE_FILE), *_ = blocks_of("operations/market.md", "Open a market")
(ENABLE,), ANN, (BOB_JOIN, BOB_READ), *_ = blocks_of("guides/messaging/private.md", "Start a chat")


def runs_stack(machine: Server) -> bool:
    return machine.attempt("grep -qsx httpd /proc/[0-9]*/comm")[0] == 0


class ReleaseUpgrade(GitDrill):
    customer: Server

    def __init__(self, work: Path, old_build: Path) -> None:
        super().__init__(work)
        self.old_build, self.new_build = str(old_build), self.build
        self.writers: dict[str, Customers] = {"the stack": self.customers}
        self.holders: list[Miner] = []

    def use_on_laptop(self, build: str) -> None:
        self.laptop.prefix.append(f"PATH={build}:{os.environ['PATH']}")

    def start_last_release(self) -> None:
        self.pack_last_release(self.old_build)
        self.use_on_laptop(self.old_build)
        self.start_over(FIRST[0])
        self.set_up()
        self.fill_up()

    def add_app_and_bucket(self) -> None:
        self.add_client()
        self.push("guestbook", guestbook("first"), "-o public -o database")
        self.laptop.run("quil fs mb uploads")
        key = read_json(self.laptop, "quil access create uploader --allow 's3:*' "
                                     "--on arn:aws:s3:::uploads --on 'arn:aws:s3:::uploads/*'")
        self.writers["the pushed app"] = Guests(self.providers.roots)
        self.writers["S3"] = Uploaders(self.providers.roots, key["accessKeyId"], key["secretAccessKey"])

    def open_market(self) -> None:
        """The customer and the holders stay with the last release."""
        together(lambda one: one.run(f"{OPEN} --yes; quil token claim --wait"), self.servers)
        self.first.run(WRITE_FILE)
        file = str(self.first.folder / "market.json")
        self.holders = [Miner(self, file=file) for _ in self.servers[1:]]
        together(lambda pair: self.pay_bond(*pair), zip(self.servers[1:], self.holders, strict=True))
        self.customer = store_data(self, file)
        self.writers["the ledger"] = Payers(self.providers.roots, self.token)

    @staticmethod
    def pay_bond(payer: Server, holder: Miner) -> None:
        payer.run(f"quil token transfer {holder.wait_until('its address', 'neededUnits')['address']} 10 --wait --yes")
        holder.wait_until("the bond", "bondUnits")

    def verify(self, servers: list[Server]) -> None:
        for name, writer in self.writers.items():
            say(f"checking {name}")
            together(writer.verify, servers)

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """Through all servers, including one that restarts, so requests may fail."""
        with contextlib.ExitStack() as stack:
            for writer in self.writers.values():
                stack.enter_context(writer.ordering(self.servers, may_fail=True))
            yield

    def upgrade_servers(self) -> None:
        self.verify(self.servers)
        before = read_json(self.laptop, "quil upgrade")["level"]
        self.pack(self.new_build, "HEAD", 2)
        self.use_on_laptop(self.new_build)
        with self.writing():
            for server in self.servers:
                server.upgrade()
                self.verify([server])
                server.run("quil upgrade")
            together(lambda one: one.run("quil upgrade finish"), self.servers)
            self.verify([self.first])
        levels = read_json(self.laptop, "quil upgrade")
        require(before < levels["level"] == levels["highest"], f"the level was {before}, and now: {levels}")
        self.verify(self.servers)

    def push_again(self) -> None:
        self.push("guestbook", guestbook("second"))
        require("second" in self.writers["the pushed app"].ask(self.first, "GET"), "the first version still serves")

    def use_market(self) -> None:
        self.customer.run("quil fs cat docs/report.pdf | cmp - report.pdf")
        together(self.await_more_rent, self.holders)

    @staticmethod
    def await_more_rent(holder: Miner) -> None:
        def rent() -> int:
            return int(holder.wait_until("the rent", "rentUnits")["rentUnits"])
        before = rent()
        wait_for("more rent", lambda: rent() > before)

    def add_host(self) -> None:
        host, = HostDrill(self, self.work / "images", hosts=1).hosts.values()
        with self.customers.ordering(self.servers, may_fail=True):
            self.laptop.run(MOVE[0].replace("visits", "shop").replace("members", "web"))
        wait_for("the stack to run only on the host", lambda: [*filter(runs_stack, [*self.servers, host])] == [host])
        together(self.customers.verify, self.servers)

    def add_private_space(self) -> None:
        self.laptop.run(ENABLE)
        ann, bob = self.new_stranger(), self.new_stranger()
        _, _, link, _ = [ann.run(f"{line} --quiet".replace(f"s3.{DOMAIN}", f"{DOMAIN}:{S3_PORT}")) for line in ANN]
        bob.run(BOB_JOIN, typed=link)
        find("ann.*hello", bob.run(BOB_READ.removesuffix(" -f")))
        bob.run("quil private send club welcome")
        texts = [json.loads(line)["text"] for line in ann.run("quil private export club --quiet").splitlines()]
        require(texts == ["hello", "welcome"], f"the chat has {texts}")

    def add_wallet(self) -> None:
        wallet, address, _ = new_wallet(self)
        payee, payee_address, _ = new_wallet(self)
        self.first.run(f"quil token transfer {address} 2 --wait")
        wait_for("the coins", lambda: units_of(wallet) == 2 * UNITS)
        wallet.run(SEND.replace("ADDRESS", payee_address))
        wait_for("the payment", lambda: (units_of(wallet), units_of(payee)) == (UNITS // 2, 3 * UNITS // 2))
        wallet.run(HISTORY)

    def rehearse(self) -> None:
        for step in (self.start_last_release, self.add_app_and_bucket, self.open_market, self.upgrade_servers,
                     self.push_again, self.use_market, self.add_host, self.add_private_space, self.add_wallet):
            step()
            say(f"{step.__name__} passed")
        self.verify(self.servers)
        for name, writer in self.writers.items():
            say(f"{name} has all {len(writer.acknowledged)} acknowledged writes")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the last release's executable")
    parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    for tool in ("pebble", "pebble-challtestsrv", "git", "iptables"):
        require(shutil.which(tool), f"{tool} is not installed")
    ReleaseUpgrade(isolate(options.work), build_of(options.old)).rehearse()
    say("PASSED")


if __name__ == "__main__":
    main()
