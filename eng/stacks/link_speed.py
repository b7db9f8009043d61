#!/usr/bin/env python3
"""Compares `pgbench -S` through a link with the same through a published port, in turns. Both enter at a member that
does not run the database. It needs an idle machine, and what links.py needs."""
import argparse
import functools
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from images import HERE, publish
from layers import registry
from network import APPS, BASE_PORT, Network, port_of, request, require, running, say, wait_for
from platforms import REGISTRY_PORT

PGBENCH = str(max(Path("/usr/lib/postgresql").glob("*/bin/pgbench")))
PORT = BASE_PORT + 80
SERVER = """require('http').createServer(async (request, response) => {
  const command = Buffer.concat(await Array.fromAsync(request)).toString() || 'true';
  require('child_process').exec(command, (_, output, errors) => response.end(output + errors));
}).listen(process.env.PORT, '127.0.0.1');
"""


def deploy(network: Network, folder: Path, settings: str, *flags: str) -> None:
    folder.mkdir()
    (folder / "server.js").write_text(SERVER)
    (folder / "app.conf").write_text(f'process.web = "node server.js"\n{settings}\n')
    network.quil("app", "deploy", str(folder), "--public", *flags)


def run_in_client(node: str, command: str) -> str:
    """Repeats the request until the instance on that member takes it."""
    def attempt() -> str:
        guarded = f'test "$QUIL_NODE" = {node} && {command}'
        return request(port_of(node, APPS), "/", guarded, {"Host": "client.localhost"}, timeout=120).decode()
    return wait_for(f"the instance on {node}", attempt)


def entry_of(network: Network) -> str:
    """The member that listens on the published port, which only one node of a machine can."""
    [port] = json.loads(network.quil("app", "show", "db", "-o", "json"))["ports"]
    return next((one["node"] for one in port["nodes"] if one["state"] == "listening"), "")


def primary_of(network: Network) -> str:
    items = json.loads(network.quil("app", "ps", "db", "-o", "json"))["items"]
    return next((one["node"] for one in items if one["name"] == "stack.1" and one["state"] == "ready"), "")


def separate(network: Network) -> str:
    """Returns the listening member. If it runs the database too, it is killed, so that both move."""
    for _ in range(6):
        entry = wait_for("the published port", lambda: entry_of(network))
        if wait_for("the database", lambda: primary_of(network)) != entry:
            return entry
        network.kill(entry)
        wait_for("the failover", functools.partial(has_left, network, entry))
        network.restart(entry)
        wait_for(entry, functools.partial(network.is_ready, entry))
    sys.exit("FAILED: the port has always moved with the database")


def has_left(network: Network, node: str) -> bool:
    return primary_of(network) not in ("", node)


def rate_in(output: str) -> float:
    rates = re.findall(r"tps = (\S+)", output)
    require(rates, output)
    return float(rates[0])


def compare(entry: str, url: str, clients: int, rounds: int) -> None:
    command = [PGBENCH, "-n", "-S", "-T", "4", "-c", str(clients)]
    turns = [(rate_in(run_in_client(entry, " ".join([*command, '"$DATABASE_URL"']))),
              rate_in(subprocess.check_output([*command, url], text=True))) for _ in range(1 + rounds)][1:]
    link, port = (statistics.median(side) for side in zip(*turns, strict=True))
    ratios = sorted(ours / other for ours, other in turns)
    say(f"{clients} clients: {link:.0f}/s through the link, and {port:.0f}/s through the port; "
        f"the ratio is {statistics.median(ratios):.2f} ({ratios[0]:.2f} to {ratios[-1]:.2f})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sources", type=Path, required=True, help="PostgreSQL's entry script; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the image")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    store = options.store.resolve()
    publish(["postgres"], options.sources, store, REGISTRY_PORT)
    os.environ["QUIL_REGISTRY_MIRROR"] = f"http://127.0.0.1:{REGISTRY_PORT}"
    with (tempfile.TemporaryDirectory(prefix="quil-links-") as work, registry(store, REGISTRY_PORT),
          running(f"quil.apps.tcp-ports=[{PORT}]", app=()) as network):
        deploy(network, Path(work, "db"), f'tcp {{ {PORT} = "postgres:5432" }}', "--with", "postgres")
        entry = separate(network)
        deploy(network, Path(work, "client"), "process.instances = 3")
        network.quil("app", "link", "add", "client", "db", "--service", "postgres")
        network.quil("app", "restart", "client")
        linked = urlsplit(run_in_client(entry, "printenv DATABASE_URL").strip())
        url = linked._replace(netloc=f"{linked.username}:{linked.password}@127.0.0.1:{PORT}").geturl()
        subprocess.run([PGBENCH, "-i", "-q", url], check=True, capture_output=True)
        for clients in (1, 16):
            compare(entry, url, clients, options.rounds)


if __name__ == "__main__":
    main()
