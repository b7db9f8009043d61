#!/usr/bin/env python3
"""Rehearses docs/operations/compute.md with real processes. Four holders validate a market whose founder is gone, and
run flite and yosys for an account while one of them and the steward are killed. Needs root, bubblewrap, Node.js, npm,
clang with wasi-libc, and an otherwise idle machine: no vote may be late. See databases/network.py for the variables.
"""
import argparse
import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from databases.network import (
    PATIENCE,
    QUIL,
    Network,
    Unavailable,
    descendants,
    read_proc,
    require,
    running,
    say,
    wait_for,
)

ENG = Path(__file__).resolve().parent
HOLDERS = ("h1", "h2", "h3", "h4")
ON_MARKET = ("--on", "market", "--reveal", "--budget", "1")
EXCESSES = {"loop": "OutOfFuel", "flood": "OutputTooLarge", "memory": "OutOfMemory"}


@dataclass
class Program:
    name: str
    module: Path
    arguments: list[str]
    inputs: dict[str, str]


def third_party(packages: Path, count: int) -> list[Program]:
    texts = {f"{i}": f"This is text number {i}." for i in range(count)}
    circuits = {f"{i}": f"module m(input [7:0] a, output [7:0] y); assign y = a + {i}; endmodule" for i in range(count)}
    synthesis = "read_verilog /in/object; proc; opt; write_json /out/result"
    return [Program("flite", next(packages.rglob("flite.wasm")), ["-f", "/in/object", "-o", "/out/result"], texts),
            Program("yosys", next(packages.rglob("yosys.core.wasm")), ["-q", "-p", synthesis], circuits)]


def install(folder: Path) -> Path:
    shutil.copytree(ENG.parent / "bench/QuilActors.Bench/Compute/programs", folder)
    subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=folder, check=True)
    return folder


class Drill:
    def __init__(self, network: Network) -> None:
        self.network, self.account = network, Network(f"{network.home}/a1", network.up)
        self.home = Path(network.home)
        self.work = self.home.parent
        self.cost = 0

    def call(self, node: str, route: str, body: bytes | None = None) -> bytes:
        folder = self.home / (f"{node}/n1" if node.startswith("a") else node)
        try:
            with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
                connection.sock = socket.socket(socket.AF_UNIX)
                connection.sock.settimeout(PATIENCE)
                connection.sock.connect(str(folder / "quil.sock"))
                connection.request("GET" if body is None else "PUT", f"/api/v1/{route}", body)
                response = connection.getresponse()
                content = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Unavailable(repr(error)) from error
        if response.status >= 300:
            raise Unavailable(f"{route}: {response.status} {content.decode()}")
        return content

    def get(self, node: str, route: str) -> dict[str, Any]:
        return dict(json.loads(wait_for(f"{route} at {node}", lambda: self.call(node, route))))

    def until(self, what: str, holds: Callable[[], object]) -> None:
        """Polls less often than wait_for, because many of these routes read the market."""
        def attempt() -> object:
            time.sleep(1)
            return holds()
        wait_for(what, attempt)

    def upload(self, program: Program) -> None:
        self.account.quil("fs", "mb", program.name)
        for key, text in program.inputs.items():
            self.call("a1", f"objects/{program.name}/in/{key}", text.encode())

    def start(self, program: Program, out: str, *options: str) -> str:
        command = [*QUIL, "app", "job", "run", str(program.module), "--home", self.account.home, "--detach",
                   "-o", "json", "--over", f"{program.name}/in/", "--out", f"{program.name}/{out}/", *options]
        return f"jobs/{json.loads(subprocess.check_output([*command, '--', *program.arguments]))['id']}"

    def finish(self, route: str, state: str = "Succeeded") -> dict[str, Any]:
        self.until(f"the end of {route}", lambda: "ended" in self.get("a1", route))
        job = self.get("a1", route)
        require(job["state"] == state, f"unexpected end: {job}")
        if market := job.get("market"):
            print(self.account.quil("app", "job", "show", job["id"]), flush=True)
            require(0 < int(market["costUnits"]) <= int(market["budgetUnits"]), "the cost is not within the budget")
            require(market["checks"] > 0 and market["mismatches"] == 0, "honest workers were not confirmed")
            self.cost += int(market["costUnits"])
        return job

    def run_under_node(self, program: Program) -> None:
        roots = [self.work / program.name / key for key in program.inputs]
        for root in roots:
            for name in ("in", "out", "tmp"):
                (root / name).mkdir(parents=True)
            (root / "in/object").write_text(program.inputs[root.name])
        arguments = json.dumps([program.module.stem, *program.arguments])
        node = ["node", "--no-warnings"]
        subprocess.run([*node, ENG / "compute/each.mjs", program.module, arguments, *roots], check=True)

    def compare(self, program: Program, out: str) -> None:
        for key in program.inputs:
            stored = self.call("a1", f"objects/{program.name}/{out}/{key}/result")
            require(stored == (self.work / program.name / key / "out/result").read_bytes(),
                    f"{program.name} on the {out} differs from node:wasi for object {key}")

    def run_on_members(self, program: Program) -> int:
        self.upload(program)
        self.run_under_node(program)
        fuel = int(self.finish(self.start(program, "members"))["command"]["fuel"])
        self.compare(program, "members")
        say(f"{program.name}: {len(program.inputs)} objects on the member equal node:wasi, with {fuel} fuel")
        return fuel

    def run_on_market(self, program: Program, fuel: int, kills: bool) -> None:
        route = self.start(program, "market", *ON_MARKET)
        if kills:
            self.kill_during(route, len(program.inputs) // 5)
        self.finish(route)
        self.compare(program, "market")
        # A job's own sum lacks a task whose member died between storing and reporting it.
        records = f"objects/{program.name}/market/.quil-tasks/records/{{}}.json"
        used = sum(self.get("a1", records.format(key))["Fuel"] for key in program.inputs)
        require(used == fuel, f"the holders used {used} fuel, and the member {fuel}")
        say(f"{program.name}: the holders gave the same bytes and fuel")

    def kill_during(self, route: str, results: int) -> None:
        wait_for("some results", lambda: int(self.get("a1", route)["mapped"]) >= results)
        busy = wait_for("a task", lambda: [name for name in HOLDERS if self.get(name, "holder")["worker"]["running"]])
        victims, job = [self.network.pid_of(busy[0]), self.account.pid_of("n1")], self.get("a1", route)
        for pid in victims:
            os.kill(pid, signal.SIGKILL)
        require("ended" not in job, "the job ended before the kill; use more objects")
        say(f"killed {busy[0]} and the steward after {job['mapped']} results")
        for node in ("a1", busy[0]):
            self.network.quil("lab", "restart", node)

    def exceed_limits(self) -> None:
        program = Program("excess", self.work / "excess.wasm", [], {name: name for name in EXCESSES})
        subprocess.run(["clang", "--target=wasm32-wasi", "-o", program.module, ENG / "compute/excess.c"], check=True)
        self.upload(program)
        route = self.start(program, "market", *ON_MARKET, "--copies", "2", "--fuel", "5e9", "--memory", "64MiB")
        errors = {one["key"]: one["error"].split(":")[0] for one in self.finish(route, "Failed")["command"]["failures"]}
        require(errors == {f"in/{name}": error for name, error in EXCESSES.items()}, f"unexpected errors: {errors}")

    def votes(self) -> tuple[int, int]:
        """Those cast and those missed, by all validators."""
        records = [self.get(name, "holder")["market"]["validator"]["record"] for name in HOLDERS]
        return sum(one["votes"]["count"] for one in records), sum(one["missedVotes"] for one in records)

    def check_duties(self, before: tuple[int, int]) -> None:
        during = self.votes()
        self.until("the next votes to be counted", lambda: self.votes()[0] > during[0])
        cast, missed = (now - earlier for now, earlier in zip(self.votes(), before, strict=True))
        say(f"while they computed, the validators cast {cast} votes and missed {missed}")
        periods = [deal["lastPeriod"] for name in HOLDERS for deal in self.get(name, "holder")["market"]["deals"]
                   if "lastPeriod" in deal]
        require(missed == 0 and periods and not any(one["hasFailed"] for one in periods), "a vote or proof was missed")

    def check_isolation(self) -> None:
        runners = [(name, pid) for name in HOLDERS for pid, words in descendants(self.network.pid_of(name)).items()
                   if "bwrap" not in words[0] and any(word.startswith("isolated-run/") for word in words)]
        require(runners, "no holder has a runner")
        for name, pid in runners:
            root = Path(f"/proc/{pid}/root")
            require((root / "data").is_dir() and not Path(f"{root}{self.home}").exists(), f"{name}'s runner has a home")
            require(len(read_proc(pid, "net/route").splitlines()) == 1
                    and os.readlink(f"/proc/{pid}/ns/net") != os.readlink("/proc/self/ns/net"), "a runner is online")
            require(not read_proc(pid, "autogroup").endswith("nice 0\n"), "a runner has the priority of its holder")
        say(f"{len(runners)} runners see neither node.key nor a network")

    def check_books(self) -> None:
        def earned(kind: str) -> int:
            return sum(int(self.get(name, "holder")["market"][kind]) for name in HOLDERS)

        def total(nodes: tuple[str, ...], field: str) -> int:
            return sum(int(self.get(node, "market/token")[field]) for node in nodes)

        self.until(f"the workers to redeem {self.cost} units", lambda: earned("workUnits") == self.cost)
        self.until("paid reads", lambda: earned("readUnits") > 0)
        self.until("debits to equal credits",
                   lambda: total(("a1", "a2"), "vouchersPaidUnits") == total(HOLDERS, "vouchersEarnedUnits"))
        say(f"the holders have redeemed {self.cost} units for tasks and {earned('readUnits')} for reads")
        print(self.network.quil("earn", "explain", "--node", "h1"))

    def run(self, programs: list[Program], cache: Path | None) -> None:
        self.until("the handover to be set up", lambda: "take the seats" in (self.work / "up.log").read_text())
        for name in HOLDERS:
            require("worker" in (view := self.get(name, "holder")), f"{name}: {view.get('problem')}")
        fuels = [self.run_on_members(program) for program in programs]
        for name in HOLDERS:
            for file in cache.glob("*.quilcode") if cache else []:
                shutil.copy(file, self.home / name / "data/worker/code")
        self.until("the handover", lambda: self.get("a1", "market/consensus")["founderSeats"] == 0)
        self.network.quil("lab", "kill", "n1")
        say("the founder is gone")
        before = self.votes()
        self.exceed_limits()
        self.run_on_market(programs[1], fuels[1], kills=False)
        self.check_isolation()
        self.check_duties(before)
        self.run_on_market(programs[0], fuels[0], kills=True)
        self.check_books()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--objects", type=int, default=50)
    parser.add_argument("--packages", type=Path, help="a folder with both programs; by default npm installs them")
    parser.add_argument("--cache", type=Path, help="the member's compiled code, to spare each worker minutes of work")
    options = parser.parse_args()
    flags = ["--market", "--validators", str(len(HOLDERS)), "--cores", "1"]
    settings = ["quil.storage.stripe-after=5s", "quil.files.gc.grace=1s"]
    with running(*settings, app=(), nodes=["n1"], flags=flags) as network:
        drill = Drill(network)
        drill.run(third_party(options.packages or install(drill.work / "packages"), options.objects), options.cache)
    say("passed")


if __name__ == "__main__":
    main()
