#!/usr/bin/env python3
"""Makes the sample of a release at level 5. See README.md.

    QUIL=path/to/quil account.py FOLDER
"""
import pathlib
import sys

sys.dont_write_bytecode = True
SAMPLES = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(SAMPLES))
from ThirdRelease import generate as third  # noqa: E402 (needs the path)


def write(home, text):
    home.quil("app", "db", "shell", "guestbook", f"INSERT INTO entries (text) VALUES ('{text}')")
    home.aws("s3").put_object(Bucket="rows", Key=text, Body=text)
    home.expect_object("rows/" + text, text.encode())


def store(home):
    home.quil("app", "deploy", SAMPLES / "../../samples/apps/sqlite")
    third.store(home)
    home.quil("quota", "set", "bucket", "docs", "5GiB")
    write(home, "before")
    words = third.WORK / "words"
    words.touch(0o600)
    words.write_text(home.quil("account", "phrase", "--new"))
    home.quil("account", "rotate", "--yes", "--phrase-file", words)
    home.expected["phrase"] = words.read_text().strip()
    write(home, "after")
    query = {"sql": "SELECT group_concat(text) FROM entries"}
    home.expected["texts"] = [{"path": "apps/guestbook/database/sql", "body": query, "text": "before,after"}]
    home.expect_admin("quotas")
    # It counts the open upload, which a recovery point leaves out.
    del home.expected["admin"][-1]["answer"]["items"][0]["usedBytes"]


if __name__ == "__main__":
    third.main(store)
