#!/usr/bin/env python3
"""rescue.py OLD: release 0.6.0 builds a write on a flipped bit, so that no replay reaches its checksum. This build
must rescue the volume with all acknowledged files: in place, again after an undo, and from both kinds of backup.
The variables are those of network.py."""
import json
import shutil
import signal
import sys
from pathlib import Path

from network import QUIL, require, running, say, wait_for
from volume_home import MIB, KnownFiles, VolumeHome, flip_bit, members

APP, DAMAGED, UNTOUCHED = "shop", "/data/db/rows", "/data/db/schema"
NEW, OLD = list(QUIL), sys.argv[1:]


def damage(files: KnownFiles) -> None:
    home = files.home
    home.deploy(APP)
    files.add(UNTOUCHED, 100_000)
    files.add(DAMAGED, MIB)
    home.quil("app", "volume", "prune", APP)
    flip_bit(home.content_files("n1")[home.inodes(APP, DAMAGED)[DAMAGED]], 9000)
    files.patch(DAMAGED, 8200, "a new row")
    for number in range(7):
        files.add(f"/data/orders/{number}", 100 + 50_000 * number)


def back_up(home: VolumeHome) -> list[list[object]]:
    """Returns the arguments that restore each backup."""
    scheduled, words = home.work / "scheduled", home.work / "words"
    words.touch(0o600)
    words.write_text(json.loads(home.quil("account", "phrase", "-o", "json"))["phrase"])
    home.quil("backup", "create", home.backup)
    scheduled.mkdir()
    home.insist("backup", "schedule", scheduled, "--every", "31d")
    home.insist("backup", "now")
    home.quil("backup", "unschedule")
    return [[home.backup], [scheduled, "--phrase-file", words]]


def wait_for_failure(home: VolumeHome) -> None:
    def find_problem() -> str:
        problem = str(home.volumes().get(APP, {}).get("problem"))
        return problem if "VolumeDamaged" in problem else ""

    say(problem := wait_for("the app to fail", find_problem))
    require("quil app volume rescue" in problem, "the message does not advise the rescue")


def rescue(files: KnownFiles) -> int:
    """Returns the position that undoes it."""
    wait_for_failure(files.home)
    result = json.loads(files.home.quil("app", "volume", "rescue", APP, "-o", "json"))
    say(result)
    doubtful = result["doubtfulFiles"]
    require(DAMAGED in doubtful and UNTOUCHED not in doubtful, f"the files in doubt are {doubtful}")
    files.home.primary(APP)
    files.check()
    return int(result["undoPosition"])


def rescue_backup(files: KnownFiles, arguments: list[object]) -> None:
    home = files.home
    shutil.rmtree(home.folder)
    home.quil("backup", "restore", *arguments)
    with running(app=(), nodes=home.nodes, home=str(home.folder)) as network:
        home.processes["n1"] = network.up
        rescue(files)
    say(f"the home from {Path(str(arguments[0])).name} has all files")


def main() -> None:
    require(OLD, "name the executable of 0.6.0")
    QUIL[:] = OLD
    with members(1) as home:
        files = KnownFiles(home, APP)
        damage(files)
        backups = back_up(home)
        QUIL[:] = NEW
        home.restart("n1", signal.SIGKILL)
        undo = rescue(files)
        # The app cannot start on that state, which the command reports.
        undone = home.attempt("app", "volume", "restore", APP, "--at", f"position:{undo}")
        say(f"the undo ended with {undone.returncode}: {undone.stdout}{undone.stderr}")
        rescue(files)
        home.call(APP, "files", "append", "after the rescue")
        home.restart("n1", signal.SIGKILL)
        require(home.shell(APP, "cat lines") == "after the rescue", "a write after the rescue is lost")
        files.check()
        home.end("n1", signal.SIGTERM)
        for arguments in backups:
            rescue_backup(files, arguments)
    say("PASSED")


if __name__ == "__main__":
    main()
