#!/usr/bin/env python3
"""volume_upgrade.py OLD: a volume of 0.5.0 with a branch and a link goes to this build, back, and forward for good.
Its files must not be stored again. It needs `unshare --mount`, as root. The variables are those of network.py."""
import signal
import sys
import tarfile

from network import QUIL, require, say, wait_for
from volume_home import MIB, PHOTO, VolumeHome, members

APP, BRANCH, PHOTOS = "photos", "preview", 16
NEW, OLD = list(QUIL), sys.argv[1:]


def switch(home: VolumeHome, program: list[str]) -> None:
    QUIL[:] = program
    home.restart("n1")
    for app in APP, BRANCH:
        home.check_files(app)
        home.fill(app, 1, 100_000)
    say(f"{program[0]} has all files")


def stored(home: VolumeHome) -> int:
    return int(home.volumes()[APP]["historyBytes"])


def undo_on_full_disk(home: VolumeHome, position: int) -> None:
    """That leaves a link in the history."""
    head = home.volumes()[APP]["position"]
    home.quil("app", "volume", "restore", APP, "--at", f"position:{position}")
    before = stored(home)
    with home.full_disks():
        home.quil("app", "volume", "restore", APP, "--at", f"position:{head}")
        require(stored(home) - before < PHOTO, "the undo has stored a snapshot")


def main() -> None:
    QUIL[:] = OLD
    with members(1, disk_bytes=1024 * MIB) as home:
        home.deploy(APP)
        home.fill(APP, PHOTOS)
        home.quil("app", "volume", "prune", APP)
        home.fill(APP, 2)
        home.shell(APP, "mkdir old; echo kept >old/note")
        position = home.volumes()[APP]["position"]
        home.shell(APP, "rm old/note")
        home.branch(APP, BRANCH)
        undo_on_full_disk(home, position)
        for program in NEW, OLD, NEW:
            switch(home, program)

        before = stored(home)
        home.insist("upgrade", "finish")
        wait_for("a snapshot with a manifest", lambda: stored(home) > before)
        home.settle()
        say(f"the history grew from {before} to {stored(home)} bytes")
        require(stored(home) - before < PHOTO, "files were stored again")
        archive = home.work / "old.tar"
        home.quil("app", "volume", "export", APP, archive, "--path", "/data/old", "--at", f"position:{position}")
        with tarfile.open(archive) as tar:
            require("note" in tar.getnames(), "the earlier state is lost")

        home.shell(APP, "rm -r folder0; echo dirty-marker >dirty")
        home.end("n1", signal.SIGTERM)
        left = [one for one in (home.data / "apps/volumes").rglob("*") if one.is_file()]
        require([one.name for one in left] == ["encrypted"] * 2, f"the stopped node has {left}")
        require(all(one.stat().st_size < PHOTO and b"dirty-marker" not in one.read_bytes() for one in left), left)
        home.start_all()
        require(home.shell(APP, "cat dirty") == "dirty-marker", "a write is lost")
        del home.digests[APP]["folder0"]
        for app in BRANCH, APP:
            home.quil("app", "volume", "prune", app)
        home.restart("n1", signal.SIGKILL)
        for app in BRANCH, APP:
            home.check_files(app)
        wait_for("the end of the crashed copies", lambda: not list(home.data.glob("apps/volumes/*/replaced")))
    say("PASSED")


if __name__ == "__main__":
    main()
