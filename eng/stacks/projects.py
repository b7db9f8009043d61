"""How the drill uses each project. A project stores numbers, and tells which ones it has."""
import base64
import json
import shutil
import subprocess
import xmlrpc.client
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

from layers import run
from network import Unavailable, request, require, say, wait_for
from platforms import TCP_PORT, TUNNEL_PORT, Docker, Nodes

PASSWORD = "only-for-the-drill"


class Project:
    images = ""
    flags: tuple[str, ...] = ()
    settings = ""

    def __init__(self, platform: Docker | Nodes) -> None:
        self.platform, self.folder = platform, platform.folder

    @property
    def host(self) -> str:
        return f"{self.folder.name}.localhost:{self.platform.port}"

    def http(self, path: str, body: str | None = None, kind: str = "application/json", **headers: str) -> str:
        headers = {"Host": self.host, "Content-Type": kind, **headers}
        return str(request(self.platform.port, path, body, headers, timeout=120).decode())

    def prepare(self) -> None:
        """Runs after the deploy, while the registry is up."""

    def finish(self) -> None:
        """Runs after the last kill."""


class Store(Project):
    pause = 0.2

    def write(self, number: int) -> None:
        raise NotImplementedError

    def read(self) -> set[int]:
        raise NotImplementedError


class Services(Project):
    images = "postgres redis mariadb nginx s6"

    def prepare(self) -> None:
        answers = wait_for("all services", lambda: self.http("/")).split()
        require(answers == ["postgres", "postgres", "PONG", "MariaDB", "first", "second", "nobody"], answers)


class Notes(Store):
    images = "postgres redis notes1 notes2"
    settings = f'tcp {{ {TCP_PORT} = "app:9000" }}'

    def prepare(self) -> None:
        version, started = json.loads(wait_for("the app", lambda: self.http("/")))
        (self.folder / ".env").write_text("NOTES_VERSION=2\n")
        self.platform.deploy()
        after = json.loads(wait_for("the new version", lambda: self.http("/")))
        require([version, *after] == ["1", "2", started], f"PostgreSQL started at {started}, but now: {after}")
        say("the app has a new image, and PostgreSQL kept running")

    def write(self, number: int) -> None:
        self.http("/", str(number))

    def read(self) -> set[int]:
        rows, keys, files = json.loads(self.http("/all"))
        return set(rows) & set(keys) & set(files)

    def finish(self) -> None:
        if isinstance(self.platform, Nodes):
            with self.platform.forward("db:5432"):
                rows = run("psql", f"postgres://postgres:drill@127.0.0.1:{TUNNEL_PORT}", "-XAtc", "table notes").split()
            require(set(map(int, rows)) >= self.read(), "psql misses rows")
            say(f"psql read {len(rows)} rows through a tunnel")


class Built(Store):
    images = "busybox"

    def prepare(self) -> None:
        wait_for("the first build", lambda: self.http("/").split() == ["hello"])
        with (self.folder / "Dockerfile").open("a") as file:
            file.write("COPY compose.yaml /site/index.html\n")
        self.platform.deploy()
        wait_for("the second build", lambda: self.http("/").startswith("services:"))

    def write(self, number: int) -> None:
        if self.http(f"/cgi-bin/add?{number}") != "added":
            raise Unavailable("the script failed")

    def read(self) -> set[int]:
        return set(map(int, self.http("/all").split()))


class Shop(Store):
    images = "postgres redis"
    flags = ("--with", "postgres", "--with", "redis")

    def write(self, number: int) -> None:
        self.http("/orders", str(number))

    def read(self) -> set[int]:
        return set(json.loads(self.http("/")))


class WordPress(Store):
    """Each number is an upload, which is a row and a file."""
    images = "wordpress mariadb"
    pause = 0.5

    def prepare(self) -> None:
        wait_for("WordPress", lambda: self.http("/wp-admin/install.php"))
        form = urlencode({"weblog_title": "Drill", "user_name": "ann", "admin_email": "ann@example.test",
                          "admin_password": PASSWORD, "admin_password2": PASSWORD})
        page = self.http("/wp-admin/install.php?step=2", form, "application/x-www-form-urlencoded")
        require("Success!" in page, page)
        self.browse("write")

    def call(self, method: str, argument: dict[str, Any]) -> Any:
        answer = self.http("/xmlrpc.php", xmlrpc.client.dumps((1, "ann", PASSWORD, argument), method), "text/xml")
        try:
            return xmlrpc.client.loads(answer)[0][0]
        except xmlrpc.client.Fault as fault:
            raise Unavailable(fault) from fault

    def write(self, number: int) -> None:
        self.call("wp.uploadFile", {"name": f"{number}.txt", "type": "text/plain", "bits": f"{number}\n".encode()})

    def read(self) -> set[int]:
        texts = [self.http(urlsplit(one["link"]).path) for one in self.call("wp.getMediaLibrary", {"number": 99_999})]
        return {int(one) for one in texts if one.strip().isdigit()}

    def finish(self) -> None:
        self.browse("read")

    def browse(self, step: str) -> None:
        script = Path(__file__).resolve().parent / "wordpress/browser.mjs"
        run("node", script, shutil.which("chromium"), f"http://{self.host}", PASSWORD, step)
        say(f"a browser could {step} a comment and an upload")


class Gitea(Store):
    """Odd numbers are commits that are pushed by SSH, and even ones are issues."""
    images = "gitea postgres"
    settings = f'tcp {{ {TCP_PORT} = "gitea:22" }}'
    remote = f"ssh://git@127.0.0.1:{TCP_PORT}/ann/drill.git"

    def api(self, path: str, **fields: str) -> Any:
        login = "Basic " + base64.b64encode(f"ann:{PASSWORD}".encode()).decode()
        return json.loads(self.http(f"/api/v1/{path}", json.dumps(fields) if fields else None, Authorization=login))

    def git(self, arguments: str) -> str:
        # The host key must stay the same.
        ssh = (f"ssh -F none -i {self.folder}/key -o IdentityAgent=none -o BatchMode=yes -o ConnectTimeout=60 "
               f"-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={self.folder}/hosts")
        options = ["-c", f"core.sshCommand={ssh}", "-c", "user.name=Ann", "-c", "user.email=ann@example.test"]
        done = subprocess.run(["git", *options, *arguments.split()], cwd=self.folder, capture_output=True, text=True)
        if done.returncode != 0:
            raise Unavailable(done.stderr)
        return done.stdout

    def prepare(self) -> None:
        wait_for("Gitea", lambda: self.http("/api/healthz"))
        self.platform.execute("gitea", f"gosu git gitea admin user create --username ann --password {PASSWORD} "
                                       "--email ann@example.test --must-change-password=false")
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / "key")
        self.api("user/keys", title="drill", key=(self.folder / "key.pub").read_text())
        self.api("user/repos", name="drill")
        self.git(f"clone {self.remote} work")

    def write(self, number: int) -> None:
        if number % 2 == 0:
            self.api("repos/ann/drill/issues", title=str(number))
            return
        # Each has its own branch, or a later push would restore a lost one.
        self.git(f"-C work commit --allow-empty -m {number}")
        self.git(f"-C work push origin HEAD:refs/heads/n{number}")

    def read(self) -> set[int]:
        shutil.rmtree(self.folder / "copy", ignore_errors=True)
        self.git(f"-c transfer.fsckObjects=true clone --bare {self.remote} copy")
        numbers, page = self.git("-C copy for-each-ref --format=%(subject)").split(), 1
        while issues := self.api(f"repos/ann/drill/issues?page={page}"):
            numbers, page = numbers + [one["title"] for one in issues], page + 1
        return set(map(int, numbers))


PROJECTS: dict[str, type[Project]] = {
    "notes": Notes, "services": Services, "wordpress": WordPress, "gitea": Gitea, "shop": Shop, "built": Built,
}
