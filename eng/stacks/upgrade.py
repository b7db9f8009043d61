#!/usr/bin/env python3
"""The last release deploys a stack with PostgreSQL. This version deploys it again, the release takes the home back, and
this version finishes the upgrade. Each looks for all acknowledged writes. It needs what drill.py needs."""
import argparse
import os
import shutil
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from disruptions import Writer
from images import HERE, publish
from layers import registry
from network import NODES, QUIL, running, say, wait_for
from platforms import REGISTRY_PORT, Nodes
from projects import Notes


def deploy_and_write(notes: Notes, writer: Writer, version: int) -> None:
    if writer.acknowledged:
        say(writer.verify())
    (notes.folder / ".env").write_text(f"NOTES_VERSION={version}\n")
    notes.platform.deploy()
    wait_for("the new version", lambda: notes.http("/").startswith(f'["{version}"'))
    with writer.writing():
        writer.wait_for_writes()
    say(writer.verify())


def take_turns(work: Path, old: list[str], new: list[str]) -> None:
    folder = Path(shutil.copytree(HERE / "notes", work / "notes"))
    writer = None
    for turn, program in enumerate((old, new, old, new, new)):
        QUIL[:] = program
        say(f"starting {program[-1]}")
        with running(app=(), nodes=NODES[:1], home=f"{work}/home") as network:
            notes = Notes(Nodes(folder, network))
            writer = writer or Writer(notes)
            if turn == 3:
                say(network.quil("upgrade", "finish"))
            deploy_and_write(notes, writer, version=1 + turn % 2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the executable of the last release")
    parser.add_argument("--sources", type=Path, required=True, help="the entry scripts; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the images")
    options = parser.parse_args()
    store = options.store.resolve()
    publish(Notes.images.split(), options.sources, store, REGISTRY_PORT)
    os.environ["QUIL_REGISTRY_MIRROR"] = f"http://127.0.0.1:{REGISTRY_PORT}"
    with tempfile.TemporaryDirectory(prefix="quil-stacks-") as work, registry(store, REGISTRY_PORT):
        take_turns(Path(work), [options.old], list(QUIL))
    say("PASSED")


if __name__ == "__main__":
    main()
