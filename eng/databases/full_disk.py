#!/usr/bin/env python3
"""A database's history fills the disk of three nodes. After `quil app db prune`, the app must write again.
The undo of a restore and a member's catch-up must work on a full disk too.

It needs root, for a tmpfs in a mount namespace of its own:  unshare --mount eng/databases/full_disk.py
"""
import contextlib
import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator

from network import QUIL, Network, Unavailable, require, running, say, sql, wait_for

MIB = 2**20
RESERVE = 128 * MIB
REWRITE = "insert or replace into t values (1, randomblob(2000000))"


def has_space(network: Network) -> bool:
    try:
        sql("n1", REWRITE)
    except Unavailable as refusal:
        say(f"refused: {refusal}")
        return "no space" not in network.quil("app", "logs", "drill")
    return True


def history_bytes(network: Network) -> int:
    return int(json.loads(network.quil("app", "db", "show", "drill", "-o", "json"))["historyBytes"])


@contextlib.contextmanager
def within_reserve(disk: str, taken_bytes: int = 16 * MIB) -> Iterator[None]:
    with tempfile.TemporaryFile(dir=disk) as other:
        os.posix_fallocate(other.fileno(), 0, max(1, shutil.disk_usage(disk).free - RESERVE + taken_bytes))
        yield


def undo_within_reserve(network: Network, disk: str) -> None:
    restored = json.loads(network.quil("app", "db", "restore", "drill", "--at", "position:0", "-o", "json"))
    with within_reserve(disk):
        network.quil("app", "db", "restore", "drill", "--at", f"position:{restored['undoPosition']}")
        require(sql("n2", "select count(*) from t")[1] == [[[2]]], "the undo has not brought the rows back")


def catch_up_within_reserve(network: Network, disk: str) -> None:
    """n1 serves the commands. When the disk fills, it can be the member that has refused the last blocks."""
    network.kill("n1")
    wait_for("a write", lambda: sql("n2", REWRITE))
    with within_reserve(disk, taken_bytes=MIB):
        network.quil("lab", "restart", "n1")
        collect = [*QUIL, "fs", "gc", "--home", network.home]
        wait_for("n1 to catch up", lambda: subprocess.run(collect, capture_output=True, check=False).returncode == 0)


def export_within_reserve(network: Network, disk: str) -> None:
    exported = f"{disk}/rescued.db"
    with within_reserve(disk):
        network.quil("app", "db", "export", "drill", exported)
        restore = [*QUIL, "app", "db", "restore", "drill", "--at", "position:8", "--home", network.home]
        refusal = subprocess.run(restore, capture_output=True, text=True, check=False).stderr
        require("prune --before" in refusal, f"a restore on a full disk names no remedy: {refusal}")
    require(os.path.getsize(exported) > 2_000_000, "the export from a full disk is incomplete")
    os.remove(exported)


def drill(network: Network, disk: str) -> None:
    sql("n1", "create table t (id integer primary key, v)", "insert into t values (2, 'kept')", REWRITE)
    undo_within_reserve(network, disk)
    catch_up_within_reserve(network, disk)
    with open(f"{disk}/other", "wb") as other:
        os.posix_fallocate(other.fileno(), 0, shutil.disk_usage(disk).free - RESERVE - 160 * MIB)
    require(not all(has_space(network) for _ in range(100)), "the disk did not fill")
    require(history_bytes(network) > 20 * MIB, "the size of the history is not shown")

    export_within_reserve(network, disk)
    say(network.quil("app", "db", "prune", "drill"))

    require(history_bytes(network) < 3 * MIB, "more than one snapshot is left")
    for _ in range(8):
        wait_for("a write", lambda: sql("n2", REWRITE))
    network.quil("app", "db", "export", "drill", f"{disk}/exported.db")
    require(sql("n3", "select v from t where id = 2")[1] == [[["kept"]]], "a row is lost")


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="quil-disk-") as disk:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=600m", "tmpfs", disk], check=True)
        tempfile.tempdir = disk
        try:
            with running() as network:
                drill(network, disk)
        finally:
            subprocess.run(["umount", "--lazy", disk], check=True)
    say("PASSED")


if __name__ == "__main__":
    main()
