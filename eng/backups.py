#!/usr/bin/env python3
"""Rehearses docs/operations/recovery.md#scheduled-backups with one node, an app with a volume, and MinIO on loopback.
The node is destroyed after a rotation, and the words restore it from the bucket. It needs boto3 and /dev/fuse.

    eng/backups.py      MINIO=minio  MEBIBYTES=20 (in the volume); see databases/network.py for the other variables
"""
import contextlib
import json
import os
import secrets
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
from databases.network import (
    ADMIN,
    BASE_PORT,
    QUIL,
    VOLUME_APP,
    Network,
    port_of,
    post,
    request,
    require,
    running,
    say,
    wait_for,
)

MEBIBYTES = int(os.environ.get("MEBIBYTES", 20))
PORT, REGION, BUCKET, PREFIX = BASE_PORT + 90, "eu-west-7", "backups", "my site+ü"
TARGET = f"http://127.0.0.1:{PORT}/{BUCKET}/{PREFIX}"
KEY, SECRET = "drill-key-id", secrets.token_hex(16) + "/+="
USAGE, CONFLICT, UNAVAILABLE, INTEGRITY = 2, 5, 6, 8


@contextlib.contextmanager
def minio(work: Path) -> Iterator[Any]:
    """Gives a client of the running server."""
    settings = {"MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_SITE_REGION": REGION,
                "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "HOME": str(work)}
    command = [os.environ.get("MINIO", "minio"), "server", "--quiet", "--address", f"127.0.0.1:{PORT}", f"{work}/minio"]
    with subprocess.Popen(command, env=os.environ | settings, stdout=subprocess.DEVNULL) as server:
        try:
            wait_for("MinIO", lambda: request(PORT, "/minio/health/cluster") is not None)
            yield boto3.client("s3", endpoint_url=f"http://127.0.0.1:{PORT}", region_name=REGION,
                               aws_access_key_id=KEY, aws_secret_access_key=SECRET)
        finally:
            server.kill()


def backup(home: str | Path, *arguments: str, words: str = "", secret: str = SECRET, code: int = 0) -> Any:
    """Runs a verb of `quil backup`, and returns its JSON or its error."""
    credentials = {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": secret, "AWS_SESSION_TOKEN": ""}
    done = subprocess.run([*QUIL, "backup", *arguments, "--home", str(home), "-o", "json"], input=words,
                          env=os.environ | credentials, capture_output=True, text=True)
    text = done.stdout + done.stderr
    require(done.returncode == code, f"backup {arguments} exited with {done.returncode}: {text}")
    require(secret not in text and KEY not in text, f"backup {arguments} printed credentials")
    return text if code else json.loads(done.stdout)


def files(*call: object) -> str:
    return str(wait_for("the app", lambda: post("n1", [("files", *call)]))[1][0])


def await_warning(level: int) -> None:
    line = f'quil_health{{check="backup"}} {level}'.encode()
    wait_for(line.decode(), lambda: line in request(port_of("n1", ADMIN), "/metrics"))


def check_increments(home: str, s3: Any) -> None:
    require("create the bucket" in backup(home, "schedule", TARGET, code=USAGE), "a missing bucket is not named")
    s3.create_bucket(Bucket=BUCKET)
    refusal = backup(home, "schedule", TARGET, secret="mistyped", code=USAGE)
    require("check the access key" in refusal, f"a wrong secret is not named: {refusal}")
    backup(home, "schedule", TARGET, "--keep", "4")
    backup(home, "now")
    files("fill", "change", MEBIBYTES, (1 << 20) // 100)
    last = backup(home, "now")["last"]
    say(f"after a change of 1 %, a backup of {last['bytes']} bytes wrote {last['writtenBytes']}")
    require(last["writtenBytes"] <= (MEBIBYTES << 20) // 10, "that is more than 10 %")


def check_repair(home: str, s3: Any, words: str) -> str:
    """Returns the id of the repaired backup."""
    pack = max(s3.list_objects_v2(Bucket=BUCKET)["Contents"], key=lambda one: int(one["Size"]))["Key"]
    content = bytearray(s3.get_object(Bucket=BUCKET, Key=pack)["Body"].read())
    content[-100] ^= 1
    s3.put_object(Bucket=BUCKET, Key=pack, Body=content)
    backup(home, "verify", TARGET, words=words, code=INTEGRITY)
    # Other files push the packs to the second page of a listing.
    for number in range(1000):
        s3.put_object(Bucket=BUCKET, Key=f"{pack.rpartition('/')[0]}/-{number}")
    last = backup(home, "now")["last"]
    require(last["damagedPacks"] == 1, f"not exactly the damaged pack was replaced: {last}")
    say("a damaged pack was replaced")
    return str(last["id"])


def rotate(network: Network, work: Path) -> str:
    words = network.quil("account", "phrase", "--new")
    (work / "words").write_text(words)
    network.quil("account", "rotate", "--yes", "--phrase-file", f"{work}/words")
    return words


def check_restored(home: str, work: Path, words: str, digests: dict[str, str]) -> None:
    backup(home, "resume")
    require({folder: files("digest", folder) for folder in digests} == digests, "the restored volume differs")
    require(files("fill", "later", 3, 1000) == files("digest", "later"), "the restored volume takes no writes")
    say(f"the restored node has the volume, takes writes, and made backup {backup(home, 'now')['last']['id']}")
    backup(home, "schedule", f"{work}/folder", "--keep", "1")
    backup(home, "now")
    last = backup(home, "now")["last"]["id"]
    require([one["id"] for one in backup(home, "ls")["items"]] == [last], "retention kept others")
    backup(home, "unschedule")
    backup(work / "from-folder", "restore", f"{work}/folder", words=words)
    say("a folder works too")


def main(work: Path) -> None:
    with running(app=VOLUME_APP, nodes=["n1"]) as network:
        digests = {"first": files("fill", "first", MEBIBYTES, 1 << 20)}
        first_words = network.quil("account", "phrase")
        with minio(work) as s3:
            check_increments(network.home, s3)
            older = check_repair(network.home, s3, first_words)
            words = rotate(network, work)
            digests["rotated"] = files("fill", "rotated", 10, 1000)
            backup(network.home, "now")
            await_warning(0)
        say(f"without MinIO: {backup(network.home, 'now', code=UNAVAILABLE)}")
        await_warning(1)
        for file in filter(Path.is_file, Path(network.home).parent.rglob("*.log")):
            require(SECRET.encode() not in file.read_bytes(), f"{file} has the secret")
    with minio(work):
        home = f"{work}/restored"
        backup(home, "restore", TARGET, words=first_words, code=CONFLICT)
        say(f"the bucket has {[one['id'] for one in backup(home, 'ls', TARGET, words=words)['items']]}")
        restored = backup(work / "older", "restore", TARGET, "--backup", older, words=words)
        require(restored["id"] == older, "another backup was restored")
        backup(home, "restore", TARGET, words=words)
        with running(app=(), nodes=["n1"], home=home):
            check_restored(home, work, words, digests)
    say("passed")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="quil-backups-") as temporary:
        main(Path(temporary))
