#!/usr/bin/env python3
"""volume_upgrade.py OLD: a volume of the last release, with a branch and an undone restore, goes to this build, back,
and forward for good. Each program takes over after a stop and after a kill, with small writes into stored files in the
log. No file may be stored again. It needs `unshare --mount`, as root. The variables are those of network.py."""
import signal
import sys
import tarfile

from network import QUIL, require, say, wait_for
from volume_home import MIB, PHOTO, KnownFiles, VolumeHome, members

APP, BRANCH, PHOTOS = "photos", "preview", 16
SONG = "/data/songs/first"
NEW, OLD = list(QUIL), sys.argv[1:]


def switch(songs: KnownFiles, program: list[str], how: signal.Signals) -> None:
    home = songs.home
    for offset in 10, MIB + 4090, PHOTO - 50:
        songs.patch(SONG, offset, f"tag of process {home.processes['n1'].pid}")
    QUIL[:] = program
    home.restart("n1", how)
    for app in APP, BRANCH:
        home.check_files(app)
        home.fill(app, 1, 100_000)
    songs.check()
    say(f"{program[0]} has all files after {how.name}")


def stored(home: VolumeHome) -> int:
    return int(home.volumes()[APP]["historyBytes"])


def undo_on_full_disk(home: VolumeHome, position: int) -> None:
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
        songs = KnownFiles(home, APP)
        songs.add(SONG, PHOTO)
        home.quil("app", "volume", "prune", APP)
        home.fill(APP, 2)
        home.shell(APP, "mkdir old; echo kept >old/note")
        position = home.volumes()[APP]["position"]
        home.shell(APP, "rm old/note")
        home.branch(APP, BRANCH)
        undo_on_full_disk(home, position)
        for how in signal.SIGTERM, signal.SIGKILL:
            for program in NEW, OLD:
                switch(songs, program, how)
        switch(songs, NEW, signal.SIGTERM)

        before = stored(home)
        home.insist("upgrade", "finish")
        switch(songs, NEW, signal.SIGKILL)
        home.settle()
        say(f"the history grew from {before} to {stored(home)} bytes")
        require(stored(home) - before < PHOTO, "files were stored again")
        archive = home.work / "old.tar"
        home.quil("app", "volume", "export", APP, archive, "--path", "/data/old", "--at", f"position:{position}")
        with tarfile.open(archive) as tar:
            require("note" in tar.getnames(), "the earlier state is lost")

        # Files that are only in the log are dirty, and would be encrypted too.
        for app in BRANCH, APP:
            home.quil("app", "volume", "prune", app)
        home.shell(APP, "rm -r folder0 songs; echo dirty-marker >dirty")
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
