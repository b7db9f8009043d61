#!/usr/bin/env python3
"""Moves a project with data from Docker to three members and back, with the Compose file and the commands of
docs/start/move-in.md. Start it with `docker.sh move`. images.py says what the images need."""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from images import HERE, publish
from layers import registry
from network import ADMIN, APPS, NODES, PATIENCE, QUIL, Network, port_of, request, require, running, say, wait_for
from platforms import REGISTRY_PORT, Nodes

PAGE = (HERE.parents[1] / "docs/start/move-in.md").read_text()
DOCKER_PORT = 8000
IN_DOCKER, IN_STACK = "docker compose exec -T {}", "quil app run notes --service {} --"
MORE_ROWS = "create table pages as select n, 'Grüße ' || md5(n::text) as body from generate_series(1, 200000) n"
MORE_FILES = "mkdir -m 750 'Ada ü'; cd Ada*; head -c 9000000 /dev/urandom >photo; chmod 600 photo; ln -s photo link"
ALL_ROWS = "select count(*), md5(string_agg(body, '' order by n)), array(table notes order by 1) from pages"
ALL_FILES = "find . -exec stat -c '%N %u:%g %a' {} + | sort; find . -type f -exec sha256sum {} + | sort"


class Move:
    def __init__(self, work: Path, network: Network) -> None:
        self.folder, self.network = work / "notes", network
        self.folder.mkdir()
        (self.folder / "compose.yaml").write_text(re.findall(r"(?s)```yaml\n(.*?)```", PAGE)[0])
        (self.folder / ".env").write_text("DB_PASSWORD=only-for-the-drill\n")
        shutil.copy(HERE / "notes/schema.sql", self.folder)
        self.variables = {**os.environ, "QUIL_HOME": f"{work}/login", "XDG_CACHE_HOME": f"{work}/cache",
                          "QUIL_REGISTRY_MIRROR": f"http://127.0.0.1:{REGISTRY_PORT}", "COMPOSE_PROGRESS": "quiet"}

    def shell(self, line: str, typed: str = "") -> str:
        script = f'quil() {{ command {shlex.join(QUIL)} "$@"; }}; {line}'
        return subprocess.run(["bash", "-ec", script], cwd=self.folder, env=self.variables, input=typed, text=True,
                              stdout=subprocess.PIPE, timeout=PATIENCE, check=True).stdout

    def follow(self, heading: str) -> None:
        section = PAGE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
        for line in "".join(re.findall(r"(?s)```sh\n(.*?)```", section)).splitlines():
            say(f"$ {line}")
            print(self.shell(line), end="", flush=True)

    def use_data(self, place: str, statement: str, script: str) -> str:
        return (self.shell(f"{place.format('db')} psql -U postgres -Atc {shlex.quote(statement)}")
                + self.shell(f"{place.format('app')} sh -ec {shlex.quote(f'cd /uploads; {script}')}"))

    def move(self, heading: str, origin: str, target: str) -> None:
        before = self.use_data(origin, ALL_ROWS, ALL_FILES)
        self.follow(heading)
        after = self.use_data(target, ALL_ROWS, ALL_FILES)
        require(before == after, f"the data was\n{before}\nand is\n{after}")
        say(f"the rows, files, owners and modes are equal:\n{after}")

    def run(self) -> None:
        token = json.loads(self.network.quil("admin-token", "create", "drill", "--scope", "all", "-o", "json"))["token"]
        self.shell(f"quil login http://127.0.0.1:{port_of('n1', ADMIN)}", token)
        self.shell("docker compose up --wait")
        add_notes(DOCKER_PORT, 1, 2, 3)
        self.use_data(IN_DOCKER, MORE_ROWS, MORE_FILES)
        self.move("Move in", IN_DOCKER, IN_STACK)
        for number, node in enumerate(NODES, start=4):
            add_notes(port_of(node, APPS), number)
        self.use_data(IN_STACK, "delete from notes where number = 1", "rm 1")
        self.fail_over()
        self.move("Move out", IN_STACK, IN_DOCKER)
        add_notes(DOCKER_PORT, 7)

    def fail_over(self) -> None:
        before = self.use_data(IN_STACK, ALL_ROWS, ALL_FILES)
        primary = Nodes(self.folder, self.network).primary()
        self.network.kill(primary)
        add_notes(port_of(next(one for one in NODES if one != primary), APPS))
        self.network.quil("lab", "restart", primary)
        wait_for(primary, lambda: self.network.is_ready(primary))
        require(self.use_data(IN_STACK, ALL_ROWS, ALL_FILES) == before, f"data was lost with {primary}")


def add_notes(port: int, *numbers: int) -> None:
    """Waits for the app, which stores each number as a row and as a file."""
    host = {"Host": "notes.localhost"}
    wait_for("the app", lambda: request(port, "/", None, host))
    for number in numbers:
        request(port, "/", str(number), host, PATIENCE)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sources", type=Path, required=True, help="the entry scripts; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the images")
    options = parser.parse_args()
    require(os.environ.get("IN_NAMESPACE"), "start it with `docker.sh move`, since it deletes Docker's volumes")
    store = options.store.resolve()
    publish(["postgres", "redis", "notes1"], options.sources, store, REGISTRY_PORT)
    with tempfile.TemporaryDirectory() as work, registry(store, REGISTRY_PORT), running(app=()) as network:
        Move(Path(work), network).run()
    say("PASSED")


if __name__ == "__main__":
    main()
