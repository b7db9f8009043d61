#!/usr/bin/env python3
"""Makes the sample of a release at level 8, with a clock that is 100 days behind. See README.md.

    QUIL=path/to/quil old_home.py FOLDER [STAGE]

The stages are init, fill and pack; all run by default.
"""
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from FifthRelease import old_home as fifth  # noqa: E402 (needs the path)
from FifthRelease.old_home import WORK, home, pack  # noqa: E402
from SixthRelease import old_home as sixth  # noqa: E402
from SixthRelease.old_home import init  # noqa: E402


def store_history():
    (WORK / "shop.env").write_text("API_KEY=only-for-this-sample\n")
    home.quil("app", "source", "shop", "--env-file", WORK / "shop.env")
    sixth.store_history()


def fill():
    fifth.fill(store_history)


if __name__ == "__main__":
    for stage in init, fill, pack:
        if sys.argv[2:] in ([], [stage.__name__]):
            stage()
