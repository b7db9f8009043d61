#!/usr/bin/env python3
"""Rehearses docs/concepts/peer-scores.md: a js-libp2p peer sends wrong proofs to one of two members, which is then
killed and restarted. Needs Node.js and npm. See databases/network.py for the variables.
"""
import argparse
import json
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any

from databases.network import Network, require, running, say, wait_for


def install(folder: Path) -> Path:
    shutil.copytree(Path(__file__).resolve().parents[1] / "tests/Interop", folder)
    subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=folder, check=True)
    return folder / "peer.mjs"


def listed(network: Network, verb: str, node: str = "n1") -> list[dict[str, Any]]:
    time.sleep(1)
    return list(json.loads(network.quil("node", verb, "--node", node, "-o", "json"))["items"])


def work_points(network: Network) -> dict[str, float]:
    return {one["name"] or "stranger": one["parts"][4]["points"] for one in listed(network, "score")}


def rehearse(network: Network, script: Path) -> None:
    wait_for("valid proofs of n2", lambda: work_points(network).get("n2", 0) > 0)
    topic = next(one["topic"] for one in listed(network, "topics") if one["topic"].endswith("/work"))
    observer = listed(network, "peers", "n2")[0]
    address = f"{observer['addresses'][-1].partition('/p2p/')[0]}/p2p/{observer['id']}"
    command = ["node", str(script), "--dial", address, "--topic", topic, "--publish", "3", "--timeout", "600"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as stranger:
        try:
            wait_for("the penalty", lambda: work_points(network).get("stranger", 0) < -500)
            wait_for("its event", lambda: "penalties" in network.quil("journal", "ls", "--node", "n1"))
            print(network.quil("node", "score", "--node", "n1"))
            network.quil("lab", "kill", "n1")
        finally:
            stranger.terminate()
    network.quil("lab", "restart", "n1")
    wait_for("the restart", lambda: network.is_ready("n1"))
    wait_for("valid proofs of n2", lambda: work_points(network).get("n2", 0) > 0)
    require(work_points(network).get("stranger", 0) < -400, "the penalty did not outlast the restart")
    print(network.quil("node", "score", "--explain", "--node", "n1"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peer", type=Path, help="an installed tests/Interop/peer.mjs; by default npm installs it")
    options = parser.parse_args()
    with running(app=(), nodes=["n1", "n2"]) as network:
        rehearse(network, options.peer or install(Path(network.home).parent / "peer"))
    say("passed")


if __name__ == "__main__":
    main()
