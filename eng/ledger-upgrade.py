#!/usr/bin/env python3
"""Rehearses "Upgrade the ledger" of docs/operations/validators.md with real processes. The previous release opens a
market. Its founder and one validator upgrade and vote, while another validator, two holders and the account do not.
Then a validator is moved, and recovers the market alone. It takes about 15 minutes.

    eng/ledger-upgrade.py OLD      the previous release's executable; see databases/network.py for the variables
"""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from databases.network import BASE_PORT, QUIL, request, require, say, together, wait_for


class Party:
    """An operator with a home of its own, and one process."""

    def __init__(self, home: Path, node: str, port: int, program: list[str]) -> None:
        self.home, self.folder, self.port, self.program = home, home / node, BASE_PORT + port, program
        self.process: subprocess.Popen[bytes] | None = None

    def quil(self, *words: object) -> str:
        command = [*self.program, *map(str, words), "--home", str(self.home), "--node", self.folder.name]
        done = subprocess.run([*command, "--timeout", "120"], input="", capture_output=True, text=True, check=False)
        require(done.returncode == 0, f"{' '.join(command)}: {done.stderr}")
        return done.stdout

    def start(self) -> None:
        options = ["--config", str(self.folder / "node.conf"), "--set", "quil.storage.stripe-after=2s"]
        with self.home.with_suffix(".log").open("a") as log:
            self.process = subprocess.Popen([*self.program, "run", *options], stdout=log, stderr=log)
        wait_for(f"{self.home.name} to start", lambda: request(self.port + 1, "/livez"))

    def stop(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()

    def upgrade(self) -> None:
        self.stop()
        self.program = QUIL
        self.start()

    def until(self, what: str, route: str, pick: Callable[[Any], object]) -> Any:
        """The first true value that is picked from a route's answer. A missing field counts as false."""
        def attempt() -> object:
            time.sleep(1)
            headers = {"Authorization": "Bearer " + (self.folder / "admin.token").read_text().strip()}
            try:
                return pick(json.loads(request(self.port + 1, f"/api/v1/{route}", None, headers, 30)))
            except KeyError:
                return None
        return wait_for(f"{what} at {self.home.name}", attempt)

    def seats(self, what: str, pick: Callable[[Any], object]) -> Any:
        return self.until(what, "market/consensus", pick)

    def validator(self, what: str, pick: Callable[[Any], object]) -> Any:
        return self.until(what, "holder", lambda view: pick(view["market"]["validator"]))

    def token(self, field: str) -> Any:
        return self.until(field, "market/token", lambda view: view[field])

    def key(self) -> Any:
        return self.validator("its key", lambda view: view["record"]["key"])


def open_market(founder: Party, account: Party, holders: list[Party]) -> None:
    """The target leaves the founder six of the eight seats, so that it can do without either validator."""
    together(lambda one: one.quil("init", "--nodes", 1, "--base-port", one.port), [founder, account])
    together(Party.start, [founder, account])
    founder.until("a final frame", "market", bool)
    founder.quil("market", "open", "--bond", "100/TiB")
    file = founder.home.with_name("market.json")
    file.write_text(founder.quil("market", "file"))
    offer = ["--market", file, "--size", "1GiB", "--price", 300]
    together(lambda one: one.quil("holder", "init", *offer, "--listen", f"127.0.0.1:{one.port}"), holders)
    together(lambda one: one.quil("validator", "init"), holders[:2])
    together(Party.start, holders)
    founder.quil("token", "claim")
    account.quil("account", "join", file, "--budget", 1)
    together(lambda one: founder.quil("token", "transfer", one.token("address"), 2, "--yes"), [*holders, account])
    account.quil("storage", "code", "2/4")
    account.quil("fs", "mb", "docs")
    (account.home / "before").write_text(os.urandom(1 << 16).hex())
    account.quil("fs", "cp", account.home / "before", "fs://docs/before")
    founder.quil("market", "open-consensus", "--target", 0.32)
    say("the previous release has opened consensus")


def vote(founder: Party, early: Party, late: Party) -> None:
    together(Party.upgrade, [founder, early])
    level = founder.seats("the level", lambda view: view["upgrade"]["level"])
    early.seats("the level", lambda view: view["upgrade"])
    early.quil("market", "upgrade")
    founder.quil("market", "upgrade")
    due = founder.seats("the notice", lambda view: view["upgrade"]["risesAt"])
    say(founder.quil("market", "seats"))
    late.validator("finality during the notice", lambda view: view["ledger"]["final"] >= due - 24)
    founder.seats("the new level", lambda view: view["upgrade"]["level"] == level + 1)
    say(f"level {level + 1} is in force")


def use_previous_release(account: Party, payer: Party) -> None:
    paid = account.until("rent", "storage/status", lambda view: view["market"]["paidUnits"])
    payer.quil("token", "transfer", account.token("address"), 0.2, "--yes")
    account.until("more rent", "storage/status", lambda view: int(view["market"]["paidUnits"]) > int(paid))
    require(account.quil("fs", "cat", "docs/before") == (account.home / "before").read_text(), "the object differs")
    say("holders and the account of the previous release still prove, pay and read")


def catch_up(founder: Party, validator: Party) -> None:
    frame = founder.seats("a final frame", lambda view: view["frame"])
    validator.validator("the chain", lambda view: view["ledger"]["final"] > frame)


def move(validator: Party) -> None:
    say(validator.quil("validator", "move"))
    validator.stop()
    source = validator.folder.rename(validator.home / "source")
    shutil.copytree(source, validator.folder, ignore=shutil.ignore_patterns("*.sock"))
    say(validator.quil("validator", "resume"))
    validator.start()


def seated(founder: Party, validators: list[Party]) -> Party:
    by_key = {one.key(): one for one in validators}
    keys = founder.seats("a validator's seat", lambda view: [one["key"] for one in view["validators"] if one["seats"]])
    return by_key[keys[0]]


def recover(survivor: Party) -> None:
    file = survivor.quil("validator", "recover", survivor.key()[:8], "--in", 16)
    survivor.stop()
    (survivor.folder / "market.json").write_text(file)
    survivor.start()
    survivor.validator("finality", lambda view: view["frame"] > json.loads(file)["recovery"]["from"])
    say("one validator has recovered the market")


def drill(founder: Party, account: Party, holders: list[Party]) -> None:
    open_market(founder, account, holders)
    validators = holders[:2]
    late = seated(founder, validators)
    before = late.key(), late.token("bondUnits")
    vote(founder, validators[1 - validators.index(late)], late)
    say(late.quil("validator", "status"))
    late.upgrade()
    catch_up(founder, late)
    use_previous_release(account, holders[2])
    move(late)
    catch_up(founder, late)
    require((late.key(), late.token("bondUnits")) == before, "the late validator has lost its key or its bond")
    say("the late validator has caught up and moved, with its key and its bond")
    survivor = seated(founder, validators)
    together(Party.stop, {founder, account, *holders} - {survivor})
    recover(survivor)


def main(old: list[str]) -> None:
    require(old, __doc__)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    work = Path(tempfile.mkdtemp(prefix="quil-drill-"))
    say(f"the homes and the logs are in {work}")
    founder, account = Party(work / "founder", "n1", 0, old), Party(work / "account", "n1", 10, old)
    holders = [Party(work / f"holder{number}", "h1", 70 + 2 * number, old) for number in range(4)]
    try:
        drill(founder, account, holders)
    finally:
        together(Party.stop, [founder, account, *holders])
    if not os.environ.get("KEEP"):
        shutil.rmtree(work)
    say("passed")


if __name__ == "__main__":
    main(sys.argv[1:])
