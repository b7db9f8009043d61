#!/usr/bin/env python3
"""Runs the Windows archive of a release under Wine, as the client of one node. It needs root, Debian's wine and wine64,
buildah, docker-registry, skopeo, BusyBox, and what stacks need. ../databases/network.py lists the environment
variables."""
import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from images import publish
from layers import registry
from network import ADMIN, APPS, NODES, PATIENCE, Network, port_of, request, require, running, say, wait_for
from platforms import REGISTRY_PORT

USAGE, DENIED, CONFLICT = 2, 4, 5
MIRROR = f"http://127.0.0.1:{REGISTRY_PORT}"
GREETING = "Grüße, 世界"
COMPOSE = """name: shop
services:
  web:
    image: busybox
    init: true
    command:
      - sh
      - -c
      - |
        echo "started with $$GREETING"
        exec httpd -f -vv -p 80 -h /site
    ports: ["8080:80"]
    environment:
      GREETING: ${GREETING}
    volumes:
      - ./site:/site:ro
      - /srv/shop:/data
      - /etc/localtime:/etc/localtime:ro
"""
SCRIPT = '#!/bin/sh\necho\nprintf x >>/data/visits\necho "$GREETING $(cat /data/visits /built)"\n'


class Windows:
    def __init__(self, work: Path, archive: Path) -> None:
        drive = work / "wine/drive_c"
        self.variables = {"PATH": os.environ["PATH"], "HOME": str(work), "LANG": "C.UTF-8", "WINEDEBUG": "-all",
                          "WINEPREFIX": str(drive.parent), "WINEPATH": r"C:\helpers", "DOCKER_CONFIG": r"C:\helpers",
                          "QUIL_REGISTRY_MIRROR": MIRROR}
        # Wine would otherwise offer to download Mono and Gecko.
        subprocess.run(["wineboot", "--init"], env={**self.variables, "WINEDLLOVERRIDES": "mscoree,mshtml="},
                       check=True)
        shutil.unpack_archive(archive, drive)
        self.command = ["wine", str(next(drive.glob("quil-*/bin/quil.exe")))]
        self.drive, self.project = drive, drive / "My Projects/shop"
        self.project.mkdir(parents=True)

    def save(self, name: str, text: str, newline: str = "\r\n") -> None:
        (self.project / name).parent.mkdir(parents=True, exist_ok=True)
        (self.project / name).write_text(text, "utf-8", newline=newline)

    def start(self, output: Path, *words: str) -> subprocess.Popen[bytes]:
        """Wine's own services inherit the output, and would keep a pipe open."""
        say(f"> quil.exe {' '.join(words)}")
        with output.open("wb") as file:
            return subprocess.Popen([*self.command, *words], cwd=self.project, env=self.variables,
                                    stdin=subprocess.PIPE, stdout=file, stderr=file)

    def quil(self, *words: str, typed: str = "", code: int = 0, prints: str = "") -> str:
        output = self.drive / "output.txt"
        process = self.start(output, *words)
        process.communicate(typed.encode(), PATIENCE)
        print(text := output.read_text("utf-8"), end="", flush=True)
        require(process.returncode == code, f"the exit code is {process.returncode} instead of {code}")
        require(prints in text, f"the output lacks '{prints}'")
        return text.replace("\r\n", "\n")

    def shut_down(self) -> None:
        """Ends only the processes of this prefix."""
        subprocess.run(["wineserver", "--kill"], env=self.variables, check=False)
        subprocess.run(["wineserver", "--wait"], env=self.variables, check=False)


def visit(expected: str) -> None:
    answer = request(port_of("n1", APPS), "/cgi-bin/visit", None, {"Host": "shop.localhost"}, PATIENCE).decode()
    require(answer == f"{GREETING} {expected}\n", f"the app answered {answer!r}")


def log_in(windows: Windows, network: Network) -> None:
    token = json.loads(network.quil("admin-token", "create", "wine", "--scope", "all", "-o", "json"))["token"]
    # Under Wine 8, a TLS handshake ends with SEC_E_UNSUPPORTED_FUNCTION.
    windows.quil("login", f"http://127.0.0.1:{port_of('n1', ADMIN)}", typed=f"{token}\r\n")
    require(any(windows.drive.glob("users/*/.quil/contexts.json")), "the login is not in the user's profile")
    windows.quil("server", "join", "TOKEN", code=CONFLICT, prints="needs Linux")


def deploy_pulled(windows: Windows) -> None:
    windows.save(".env", f"\ufeffGREETING={GREETING}\n")
    windows.save("compose.yaml", COMPOSE.replace("/srv/shop", "/etc"))
    windows.quil("app", "deploy", "--dry-run", code=USAGE, prints="a system path")
    windows.save("compose.yaml", COMPOSE)
    windows.save("site/cgi-bin/visit", SCRIPT)
    windows.quil("app", "deploy", "--dry-run", prints="visit has Windows line endings")
    windows.save("site/cgi-bin/visit", SCRIPT, newline="\n")
    windows.quil("app", "deploy", r"C:\My Projects\shop\compose.yaml", "--public", prints="time zone is ignored")
    visit("x")


def follow_log(windows: Windows) -> None:
    log = windows.drive / "followed.txt"
    follower = windows.start(log, "app", "logs", "shop", "--follow")
    wait_for("the earlier lines", lambda: f"started with {GREETING}".encode() in log.read_bytes())
    visit("xx")
    wait_for("the new line", lambda: log.read_bytes().count(b"url:/cgi-bin/visit") == 2)
    follower.kill()
    follower.communicate()


def copy_files(windows: Windows) -> None:
    content, folder = bytes(range(256)) * 10_000, windows.project.parent
    (folder / "Größe.bin").write_bytes(content)
    windows.quil("fs", "mb", "files")
    windows.quil("fs", "cp", r"C:\My Projects\Größe.bin", "fs://files/", prints="fs://files/Größe.bin")
    windows.quil("fs", "cp", "fs://files/Größe.bin", "C:\\")
    require((windows.drive / "Größe.bin").read_bytes() == content, "the copy differs")
    windows.quil("fs", "cp", r"fs://files/..\outside", ".", code=USAGE, prints="valid file name")
    windows.quil("app", "volume", "export", "shop", r"..\data.tgz", "--path", "/host/srv/shop")
    windows.quil("app", "volume", "import", "shop", r"..\data.tgz", "--path", "/host/srv/shop")
    windows.quil("app", "run", "shop", "--", "cat", "/data/visits", "-", typed=GREETING, prints=f"xx{GREETING}")


def ask_credential_helper(windows: Windows) -> None:
    """A registry that refuses everyone records the logins that it gets."""
    logins: list[str | None] = []

    class Refusing(BaseHTTPRequestHandler):
        def do_HEAD(self) -> None:
            logins.append(self.headers["Authorization"])
            self.send_response_only(401)
            self.send_header("WWW-Authenticate", 'Basic realm="drill"')
            self.end_headers()

        do_GET = do_HEAD

    windows.save("../../helpers/docker-credential-drill.cmd", '@set /p host=\n@echo {"Username":"a","Secret":"b"}\n')
    windows.save("../../helpers/config.json", '{"credsStore": "drill"}')
    with ThreadingHTTPServer(("127.0.0.1", 0), Refusing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        windows.quil("app", "deploy", "--image", f"127.0.0.1:{server.server_port}/private", code=DENIED)
        server.shutdown()
    require("Basic YTpi" in logins, f"the registry got {logins}")


def deploy_built(windows: Windows) -> None:
    windows.save("Dockerfile", "FROM busybox\nRUN echo \\\n  ' built' >/built\n")
    windows.save("compose.yaml", COMPOSE.replace("image: busybox", "build: ."))
    windows.quil("app", "deploy", prints="uploading the source")
    visit("xxx built")


def use_wallet(windows: Windows, network: Network) -> None:
    """The wallet is a light client, so this also runs the peer protocol and the check of a delay proof."""
    network.quil("market", "open", "--bond", "100/TiB")
    windows.save("market.json", network.quil("market", "file"))
    windows.quil("wallet", "new", "--market", "market.json")
    windows.save("words.txt", windows.quil("wallet", "phrase", "--quiet"))
    network.quil("token", "claim", "--wait")
    network.quil("token", "transfer", windows.quil("wallet", "address").strip(), "3", "--wait")
    wait_for("the coin", lambda: "3.0000 QUIL" in windows.quil("wallet", "balance"))
    windows.quil("wallet", "send", "7" * 64, "1", "--yes", prints="final")
    windows.quil("wallet", "restore", "--market", "market.json", "--phrase-file", "words.txt", "--name", "copy")
    windows.quil("wallet", "history", "--name", "copy", prints="2.0000 QUIL")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", nargs="?", type=Path, help="the folder of eng/release.sh; by default it is built")
    release = parser.parse_args().release
    require(shutil.which("wine"), "wine is not installed")
    builds = (f'quil.builds.outbound=["{MIRROR}"]', f'quil.builds.registry-mirror="{MIRROR}"')
    with tempfile.TemporaryDirectory(prefix="quil-wine-") as folder:
        work = Path(folder)
        if release is None:
            release = work / "release"
            subprocess.run(["env", "PLATFORMS=win-x64", Path(__file__).parents[1] / "release.sh", release], check=True)
        publish(["busybox"], work, work / "images", REGISTRY_PORT)
        windows = Windows(work, next(release.glob("quil-*-win-x64.zip")))
        try:
            with registry(work / "images", REGISTRY_PORT), running(*builds, app=(), nodes=NODES[:1]) as network:
                log_in(windows, network)
                for part in (deploy_pulled, follow_log, copy_files, ask_credential_helper, deploy_built):
                    part(windows)
                use_wallet(windows, network)
        finally:
            windows.shut_down()
    say("PASSED")


if __name__ == "__main__":
    main()
