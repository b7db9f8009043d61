#!/usr/bin/env python3
"""Makes the sample of a release's open market. See README.md.

    QUIL='dotnet path/to/quil.dll' market.py FOLDER
"""
import json
import os
import pathlib
import shlex
import subprocess
import sys
import tarfile
import time

QUIL = shlex.split(os.environ["QUIL"])
WORK = pathlib.Path(sys.argv[1]).resolve()
HOME = WORK / "market"
HOLDERS = ["h1", "h2"]


def quil(*words, home=HOME):
    return subprocess.check_output([*QUIL, *words, "--home", home, "--timeout", "300"], stdin=subprocess.DEVNULL)


def read(*words):
    return json.loads(quil(*words, "-o", "json"))


def wait(condition):
    for _ in range(60):
        if condition():
            return
        time.sleep(10)
    raise TimeoutError


def fill():
    wait((HOME / "a2/n1/funded").exists)
    text = "".join(f"{number}\n" for number in range(20_000))
    (WORK / "numbers").write_text(text)
    quil("fs", "mb", "kept", home=HOME / "a1")
    quil("fs", "cp", WORK / "numbers", "fs://kept/numbers", home=HOME / "a1")
    wait(lambda: all(int(read("earn", "now", "--node", name)["rentUnits"]) for name in HOLDERS))
    return {"market": read("market", "status"), "coins": read("token", "coins"),
            "holders": {name: read("earn", "now", "--node", name) for name in HOLDERS}}


def pack():
    with tarfile.open(WORK / "market.tar.gz", "w:gz") as tar:
        for path in sorted(HOME.rglob("*")):
            if path.is_file() and path.name != "node.log" and path.suffix not in (".token", ".lock"):
                assert bytes(WORK) not in path.read_bytes(), f"{path} contains a path of this machine"
                entry = tarfile.TarInfo(str(path.relative_to(HOME)))
                entry.size, entry.mode, entry.mtime = path.stat().st_size, 0o600, int(path.stat().st_mtime)
                with path.open("rb") as file:
                    tar.addfile(entry, file)


def main():
    with subprocess.Popen([*QUIL, "up", "--market", "--nodes", "1", "--holders", str(len(HOLDERS)), "--home", HOME,
                           "--base-port", "16400", "--set", "quil.storage.stripe-after=2s"],
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as up:
        try:
            (HOME / "expected.json").write_text(json.dumps(fill(), indent=1))
        finally:
            up.terminate()
    pack()


if __name__ == "__main__":
    main()
