#!/usr/bin/env python3
"""Follows the manual of a public network, on machines that are namespaces of this one. It needs root on Debian, a
system-wide .NET, Pebble, curl, and the packages that `quil server init` would install.
  secure        Four servers found a network with the profile mainnet, and one of them is lost. They need nearly three
                cores, so on a smaller machine add --pulse-squarings or raise PATIENCE.
  mine-and-pay  On the short profile, a miner without coins earns its bond, stores a customer's data and is paid into a
                wallet, which is restored from its words and pays somebody else.
../databases/network.py lists the environment variables."""
import argparse
import sys
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from drill import CONFLICT, find, isolate
from founders import FIRST, PUBLISH, Founders, read_json
from machines import Server
from miners import mine_and_pay
from network import require, say, wait_for

SLOT_SECONDS = 10
SQUARINGS_MIN = 150_000


def pulse_seconds(server: Server, squarings: int, challenge: int) -> float:
    """The processor time of a proof like a pulse's, including the program's start."""
    prove = f"quil vdf prove --profile quilactors-2048 --challenge {challenge:064x} --difficulty {squarings}"
    return sum(map(float, server.run(f"TIMEFORMAT='%U %S'; time {prove} >/dev/null 2>&1").split()))


def final_frame(server: Server) -> int:
    status = read_json(server, "quil status")
    return int(status["final"]["number"]) if status else 0


def secure(work: Path, squarings: int) -> None:
    founders = Founders(work, FIRST[1] + (f" --pulse-squarings {squarings}" if squarings else ""))
    founders.found()
    find("profile mainnet", founders.first.run("quil server init --profile devnet --yes", code=CONFLICT))
    genesis = founders.genesis()
    require(genesis["launch"] == "fair" and genesis["pulseSquarings"] >= SQUARINGS_MIN, f"the genesis is {genesis}")
    seconds = [pulse_seconds(one, genesis["pulseSquarings"], number) for number, one in enumerate(founders.servers)]
    say(f"a pulse of {genesis['pulseSquarings']} squarings takes {min(seconds):.1f} to {max(seconds):.1f} s of a core")
    require(max(seconds) <= SLOT_SECONDS, "a pulse takes longer than a slot")
    founders.open_market()

    founders.servers.pop(0).destroy()
    founders.providers.point_domain_at(founders.first.address)
    lost_at = int(wait_for("the status", lambda: read_json(founders.first, "quil status"))["head"]["number"])
    wait_for("finality without the first server", lambda: final_frame(founders.first) > lost_at)
    founders.require_published_by(founders.first)
    stranger = founders.new_stranger()
    for line in PUBLISH:
        stranger.run(line)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("part", choices=("secure", "mine-and-pay"))
    parser.add_argument("--pulse-squarings", type=int, default=0, help="with secure; by default they are measured")
    parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    work = isolate(options.work)
    if options.part == "secure":
        secure(work, options.pulse_squarings)
    else:
        mine_and_pay(work)
    say("PASSED")


if __name__ == "__main__":
    main()
