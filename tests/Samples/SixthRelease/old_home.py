#!/usr/bin/env python3
"""Makes the sample of a release at level 7, with a clock that is 100 days behind. See README.md.

    QUIL=path/to/quil old_home.py FOLDER [STAGE]

The stages are init, fill and pack; all run by default.
"""
import hashlib
import io
import pathlib
import sys
import tarfile

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from FifthRelease import old_home as fifth  # noqa: E402 (needs the path)
from FifthRelease.old_home import WORK, ask_shop, home, pack, wait  # noqa: E402

FOLDER = "volumes/orders"
CATALOG = b"".join(b"%7d\n" % (number // 1000) for number in range(200_000))
# The empty lines make the orders an extent of several blocks.
ORDERS = b"first" + b"\n" * 100_000


def init():
    home.init(["faketime", "-f", "-100d"])


def import_files():
    exported, changed = WORK / "exported.tar", WORK / "changed.tar"
    home.quil("app", "volume", "export", "shop", exported)
    with tarfile.open(exported) as old, tarfile.open(changed, "w") as new:
        for entry in old:
            if entry.name != f"{FOLDER}/orders":
                new.addfile(entry, old.extractfile(entry) if entry.isfile() else None)
        for name, content in ("orders", ORDERS), ("catalog", CATALOG):
            entry = old.getmember(f"{FOLDER}/orders").replace(name=f"{FOLDER}/{name}")
            entry.size, entry.pax_headers = len(content), {"SCHILY.xattr.user.kind": name}
            new.addfile(entry, io.BytesIO(content))
    home.quil("app", "volume", "import", "shop", changed, "--path", "/")
    home.expected["files"] = {f"{FOLDER}/catalog": hashlib.sha256(CATALOG).hexdigest()}


def store_history():
    """The prune leaves a snapshot of extents, and the last order a log that changes one of them."""
    import_files()
    wait("the imported shop", lambda: ask_shop() == ["ok", "first"])
    home.quil("app", "volume", "prune", "shop")
    ask_shop("second")
    home.expected["orders"] = ask_shop()[1:]


def fill():
    fifth.fill(store_history)


if __name__ == "__main__":
    for stage in init, fill, pack:
        if sys.argv[2:] in ([], [stage.__name__]):
            stage()
