#!/usr/bin/env python3
"""Makes the sample of a release at level 6, with a clock that is 100 days behind. See README.md.

    QUIL=path/to/quil old_home.py FOLDER [STAGE]

The stages are grow, fill and pack; all run by default.
"""
import gzip
import io
import json
import os
import pathlib
import select
import shutil
import subprocess
import sys
import tarfile
import time
import urllib.request

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parents[2] / "eng/stacks")]
import layers  # noqa: E402 (needs the path)
from FourthRelease import account as fourth  # noqa: E402
from ThirdRelease.generate import WORK, second, wait  # noqa: E402

FRAMES = 1500
REGISTRY_PORT = second.PORT + 90
COMPOSE = """services:
  web: { image: shop, init: true, ports: [ "8080:8080" ], volumes: [ "orders:/data" ] }
volumes: { orders: {} }
"""
home = second.Home("home", 1)


def grow():
    home.init(["faketime", "-f", "-100d"])
    with home.running(["faketime", "-f", "-100d x12"]):
        wait("the frames", lambda: home.api("frames/head")["number"] > FRAMES)


def deploy_shop():
    layer = layers.Layer(WORK / "layer")
    layers.run("gcc", "-Os", "-static", "-nostdlib", "-fno-stack-protector", "-s", "-o", layer.at("/shop"),
               HERE / "shop.c")
    layer.pack(WORK / "layer.tgz")
    layers.write_layout(WORK / "image", [WORK / "layer.tgz"], {"Cmd": ["/shop"]})
    (WORK / "shop").mkdir()
    (WORK / "shop/compose.yaml").write_text(COMPOSE)
    os.environ.update(QUIL_REGISTRY_MIRROR=f"http://127.0.0.1:{REGISTRY_PORT}", XDG_CACHE_HOME=str(WORK / "cache"))
    with layers.registry(WORK, REGISTRY_PORT):
        layers.run("skopeo", "--insecure-policy", "copy", "--dest-tls-verify=false", "--dest-no-creds",
                   f"oci:{WORK}/image", f"docker://127.0.0.1:{REGISTRY_PORT}/library/shop")
        home.quil("app", "deploy", WORK / "shop/compose.yaml", "--public")


def ask_shop(order=""):
    request = urllib.request.Request(f"http://127.0.0.1:{second.PORT + 6}/?{order}", b"" if order else None,
                                     {"Host": "shop.localhost"})
    return second.HTTP.open(request, timeout=120).read().decode().split()


def store_history():
    """The restore leaves a snapshot, and the last order a log after it."""
    position = json.loads(home.quil("app", "volume", "show", "shop", "-o", "json"))["position"]
    ask_shop("undone")
    home.quil("app", "volume", "restore", "shop", "--at", f"position:{position}")
    wait("the restored shop", lambda: ask_shop() == ["ok", "first"])
    ask_shop("second")
    home.expected["orders"] = ask_shop()[1:]


def store_backup():
    """The schedule ends, so that no copy of the home writes to its folder."""
    (WORK / "scheduled").mkdir()
    home.quil("backup", "schedule", WORK / "scheduled")
    wait("the backup", lambda: "last" in json.loads(home.quil("backup", "status", "-o", "json")))
    home.quil("backup", "unschedule")
    shutil.move(WORK / "scheduled", home.path)


def fill(history=store_history):
    if "FAKETIME" not in os.environ:  # The clients sign with the node's time.
        subprocess.check_call(["faketime", "--exclude-monotonic", "-f", "-99d", sys.executable, *sys.argv[:2], "fill"],
                              env=os.environ | {"FAKETIME_FORCE_MONOTONIC_FIX": "0", "NO_FAKE_STAT": "1"})
        return
    time.sleep = lambda seconds: select.select([], [], [], seconds)  # Python's own fails under faketime 0.9.10.
    with open(home.path / "n1/node.conf", "a") as settings:
        settings.write("quil.apps.processes = on\n")
    with home.running():
        deploy_shop()
        wait("the shop", ask_shop)
        ask_shop("first")
        fourth.store(home)
        history()
        token = home.quil("admin-token", "create", "owner", "--scope", "all", "--expires", "90d", "-o", "json")
        home.expected["token"] = json.loads(token)["token"]
        store_backup()
        home.expected["head"] = home.api("frames/head")["number"]
        home.save()


def pack():
    """Leaves out the settings, which have this run's ports, and the apps' folder, which a node builds again."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for path in sorted(home.path.rglob("*")):
            name = str(path.relative_to(home.path))
            if (path.is_file() and path.suffix not in (".conf", ".token", ".lock") and path.name != "node.log"
                    and not name.startswith("n1/data/apps/processes/")):
                data, entry = path.read_bytes(), tarfile.TarInfo(name)
                assert bytes(WORK) not in data, f"{path} contains a path of this machine"
                entry.size, entry.mode, entry.mtime = len(data), 0o600, int(path.stat().st_mtime)
                tar.addfile(entry, io.BytesIO(data))
    packed = gzip.compress(archive.getvalue())
    for index, start in enumerate(range(0, len(packed), second.PART_BYTES)):
        (WORK / f"home.tar.gz.{index:02}").write_bytes(packed[start:start + second.PART_BYTES])


if __name__ == "__main__":
    for stage in grow, fill, pack:
        if sys.argv[2:] in ([], [stage.__name__]):
            stage()
