#!/usr/bin/env python3
"""Deploys with only Git and a browser, to the servers of drill.py. Beyond what that needs: git, buildah, npm, Chromium,
Debian's python3-aiosmtpd, and a folder with the program `gitea` and a clone of docker-library's `postgres`. With KEEP,
the browser's pictures stay in the work folder."""
import argparse
import hmac
import json
import os
import shlex
import shutil
import statistics
import sys
import time
from functools import cached_property
from pathlib import Path
from typing import Any

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("databases", "stacks")]

from drill import CHECKOUT, REGISTRY_PORT, Drill, find, isolate
from git_host import GITEA, PASSWORD, REGISTRY, USER, Gitea, start_registry
from images import publish
from machines import Computer, Server
from network import require, say, wait_for
from providers import ADDRESS, DIRECTORY
from receivers import Inbox

PARTS = ("kinds", "logins", "turns", "speed", "limits", "rights", "webhooks", "browser", "previews", "large-preview",
         "lose-builder")
SETTINGS = (f'builds.outbound=["{GITEA}", "{REGISTRY}"]', f'builds.registry-mirror="{REGISTRY}"',
            "builds.memory=600MiB", "builds.disk=400MiB", f'apps.outbound=["{REGISTRY}"]')
PACKAGE = '{"scripts": {"start": "node server.js", "build": "sh build.sh"}}'
DOCKERFILE = """FROM busybox AS pages
COPY page /
RUN mkdir /www && cp /page /www/index.html && chown -R 500:500 /www
FROM busybox
COPY --from=pages /www /www
USER 500
RUN test "$(id -u)" = 500
EXPOSE 80
CMD ["httpd", "-f", "-p", "80", "-h", "/www"]
"""
COMPOSE = 'services: {web: {build: ., ports: ["80:80"], init: true}, idle: {image: busybox, command: sleep 9999}}'
DATABASE = """services:
  db:
    image: postgres:15
    environment: [POSTGRES_PASSWORD=$SERVICE_PASSWORD_DB]
    volumes: ["db:/var/lib/postgresql/data"]
  web:
    image: postgres:15
    init: true
    ports: ["80:80"]
    environment: [PGPASSWORD=$SERVICE_PASSWORD_DB, PGHOST=db, PGUSER=postgres, "PAY=${PAY:-none}"]
    volumes: ["./cgi-bin:/www/cgi-bin:ro"]
    command: sh -c 'until psql -c "create table if not exists TABLE ()"; do sleep 1; done; exec httpd -f -h /www'
"""
REPORT = f"""#!/bin/sh
echo
echo $(psql -Atc "select tablename from pg_tables where schemaname = 'public' order by 1") pay=$PAY \\
  $(timeout 20 wget -qO /dev/null {REGISTRY}/v2/ && echo open || echo closed)
"""
FILES = """services:
  web: {image: busybox, init: true, ports: ["80:80"], command: httpd -f -h /www,
        volumes: ["files:/files", "./cgi-bin:/www/cgi-bin:ro"]}
"""
GREETER = """services:
  web: {image: busybox, init: true, environment: ["KEY=${KEY:-default}"],
        command: "sh -c 'echo $$KEY TEXT >/tmp/index.html; exec httpd -f -h /tmp'"}
"""
FILE_MIB = 32
FILE_SCRIPT = f"""#!/bin/sh
file=/files/$QUERY_STRING
[ $REQUEST_METHOD = GET ] || dd if=/dev/urandom of=$file bs=1M count={FILE_MIB} conv=fsync
echo
md5sum $file
"""


def server_saying(text: str) -> dict[str, str]:
    script = f"require('http').createServer((_, out) => out.end('{text}')).listen(process.env.PORT)"
    return {"package.json": PACKAGE, "server.js": script, "build.sh": ""}


def commit(computer: Computer, app: str, files: dict[str, str]) -> None:
    for name, text in files.items():
        path = computer.folder / app / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
    computer.run(f"cd {app}; [ -e .git ] || git init -qb main; git add .; "
                 "git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m '<b>$(reboot)</b>'")


class GitDrill(Drill):
    """Its client has only Git."""
    token: str
    client: Server

    def log_in(self, printed: str) -> None:
        super().log_in(printed)
        self.token = find(r"days:\s+(\S+)", printed)

    def add_client(self) -> None:
        self.client = Server(self.work, 50)
        self.client.run(f"ip route add prohibit {ADDRESS}; echo {self.first.address} example.org >>/etc/hosts")
        os.environ["GIT_SSL_CAINFO"] = str(self.providers.roots)

    def push_line(self, app: str, options: str = "") -> str:
        return f"git -C {app} push {options} https://me:{self.token}@example.org/.quil/git/{app} main"

    def push(self, app: str, files: dict[str, str], options: str = "", code: int = 0) -> str:
        commit(self.client, app, files)
        return self.client.run(self.push_line(app, options), code=code)


class PushDrill(GitDrill):
    def __init__(self, work: Path, sources: Path, servers: int) -> None:
        super().__init__(work)
        self.sources = sources
        self.set_up()
        while len(self.servers) < servers:
            self.servers.append(self.join(may_fail=True)[0])
        self.registry = start_registry(self.providers, work / "images")
        self.add_client()
        self.push("node", server_saying("one"), "-o public")

    @cached_property
    def gitea(self) -> Gitea:
        return Gitea(self.providers, self.sources / "gitea")

    def with_ca(self, init: str, directory: str = DIRECTORY) -> str:
        return super().with_ca(init, directory) + "".join(f" --set 'quil.{one}'" for one in SETTINGS)

    def curl(self, arguments: str) -> str:
        return self.laptop.attempt(f"curl -s --cacert {self.providers.roots} {arguments}")[1].strip()

    def api(self, path: str) -> dict[str, Any]:
        return dict(json.loads(self.curl(f"--oauth2-bearer {self.token} https://example.org:8608/api/v1/{path}")))

    def builds(self, app: str) -> list[dict[str, Any]]:
        time.sleep(1)
        return list(self.api(f"apps/{app}/builds").get("items", []))

    def await_build(self, app: str, number: int) -> None:
        wait_for("the build", lambda: len(self.builds(app)) >= number)
        self.laptop.run(f"quil app builds log {app} {number}")

    def expect(self, app: str, text: str, rest: str = "") -> None:
        answer = wait_for(f"the certificate of {app}", lambda: self.curl(f"https://{app}.example.org/{rest}"))
        require(text in answer, f"{app} answers {answer} instead of {text}")

    def kinds(self) -> None:
        self.push("image", {"Dockerfile": DOCKERFILE, "page": "built"}, "-o public")
        self.push("stack", {"Dockerfile": DOCKERFILE, "page": "composed", "compose.yaml": COMPOSE}, "-o public")
        inbox = Inbox(self.providers, self.laptop)
        find("Using cache", self.push("image", {"Dockerfile": DOCKERFILE + "RUN false\n"}, code=1))
        find("SyntaxError", self.push("node", {"server.js": "}"}, code=1))
        for app, text in (("node", "one"), ("image", "built"), ("stack", "composed")):
            self.expect(app, text)
        self.push("node", server_saying("one"))
        wait_for("the notification", lambda: "of the app image failed" in "".join(inbox.hooks))

    def restart_registry(self, needs_login: bool) -> None:
        self.registry.kill()
        self.registry.wait()
        self.registry = start_registry(self.providers, self.work / "images", needs_login)

    def logins(self) -> None:
        """One service is pulled, and Buildah pulls the base of the other."""
        files = {"Dockerfile": DOCKERFILE, "page": "private", "compose.yaml": COMPOSE}
        pulled = {"compose.yaml": COMPOSE.replace("build: .", "image: busybox")}
        self.restart_registry(needs_login=True)
        try:
            find("quil app source APP --login", self.push("private", pulled, code=1))
            self.laptop.run(f"echo {USER}:{PASSWORD} | quil app source private --login {ADDRESS}:{REGISTRY_PORT}")
            require(PASSWORD not in self.push("private", files, "-o public"), "the log shows the password")
            self.expect("private", "private")
        finally:
            self.restart_registry(needs_login=False)

    def turns(self) -> None:
        """Pushes take over a stack that was deployed locally, with its flags and its uncommitted variables."""
        commit(self.laptop, "turns", {"prod.yaml": GREETER, "prod.env": "KEY=kept"})
        self.laptop.run(f"cd turns; QUIL_REGISTRY_MIRROR={REGISTRY} quil app deploy prod.yaml --env-file prod.env "
                        "--web web:80 --public; echo OTHER=1 >other.env; quil app source turns --env-file other.env")
        find("would change KEY", self.push("turns", {"prod.yaml": GREETER}, code=1))
        self.laptop.run("quil app source turns --env-file turns/prod.env")
        for text in ("first", "second"):
            self.push("turns", {"prod.yaml": GREETER.replace("TEXT", text)})
            self.expect("turns", f"kept {text}")
        self.laptop.run(f"QUIL_REGISTRY_MIRROR={REGISTRY} quil app deploy turns/prod.yaml")
        self.expect("turns", "kept TEXT")

    def speed(self) -> None:
        pushed, local = [], []
        for number in range(5):
            commit(self.client, "node", server_saying(f"pushed {number}"))
            commit(self.laptop, "node", server_saying(f"local {number}"))
            began = time.monotonic()
            self.client.run(self.push_line("node"))
            self.expect("node", f"pushed {number}")
            between = time.monotonic()
            self.laptop.run("quil app deploy node")
            self.expect("node", f"local {number}")
            pushed.append(between - began)
            local.append(time.monotonic() - between)
        say(f"a push takes {statistics.median(pushed):.1f} s, and a local deploy {statistics.median(local):.1f} s")

    def limits(self) -> None:
        with self.customers.ordering(self.servers):
            for step, cause in (("node -e 'kept = Buffer.alloc(7e8, 1); setTimeout(Date, 1e6)'", "quil.builds.memory"),
                                ("fallocate -l 300M a; fallocate -l 300M ~/b; sleep 999", "quil.builds.disk"),
                                ("for n in $(seq 1100); do sleep 999 & done; wait", "processes and threads")):
                find(cause, self.push("node", {"build.sh": step}, code=1))
            self.client.run("git init -qb main large; git -C large config core.compression 0; "
                            "head -c 300M /dev/zero >large/file")
            find("413", self.push("large", {}, code=1))
            self.client.run("rm -r large")

    def rights(self) -> None:
        step = f"""set -ex
            test ! -e /var/lib/quil -a ! -e /etc/quil -a ! -e ~/mark
            touch ~/mark
            if mount -o remount,bind,rw /usr || unshare --cgroup true || env | grep -i authorization; then exit 1; fi
            for path in apps apps/shop/compose apps/node/source; do
              curl -s --oauth2-bearer {self.token} 127.0.0.1:8599/api/v1/$path | grep 'only deploy its own'
            done
            deploy='/usr/lib/quil/quil app deploy --no-build --name image --endpoint http://127.0.0.1:8599'
            $deploy 2>&1 | grep 'variables are handed out only once'
            env -u QUIL_BUILD_VARIABLES $deploy 2>&1 | grep 'may not deploy'"""
        for app in ("node", "other"):
            self.push(app, server_saying("one") | {"build.sh": step})
        held = self.push("other", {"build.sh": "", "app.conf": 'http.hosts = ["www.shop.test"]'}, code=1)
        self.laptop.run(find("`(quil app approve .*)`", held))

    def connect(self, app: str, files: dict[str, str], flags: str = "") -> dict[str, str]:
        self.gitea.post("user/repos", name=app, private=True)
        self.push_to_gitea(app, files)
        printed = self.laptop.run(f"quil app connect {app} {GITEA}/{USER}/{app}.git --flag public {flags}",
                                  typed=self.gitea.token)
        self.await_build(app, 1)
        return {"url": find(r"webhook +(http\S+)", printed), "secret": find(r"secret +(\w+)", printed)}

    def add_hook(self, app: str, hook: dict[str, str]) -> None:
        self.gitea.post(f"repos/{USER}/{app}/hooks", type="gitea", active=True,
                        events=["push", "delete", "pull_request"], config={**hook, "content_type": "json"})

    def deliver(self, hook: dict[str, str], header: str) -> str:
        return self.curl(f"-o /dev/null -w %{{http_code}} -d body -H {shlex.quote(header)} {hook['url']}")

    def push_to_gitea(self, app: str, files: dict[str, str], branch: str = "main") -> None:
        commit(self.laptop, app, files)
        self.laptop.run(f"git -C {app} push -q {Gitea.remote(app)} HEAD:refs/heads/{branch}")

    @cached_property
    def unused_hook(self) -> dict[str, str]:
        """Of a repository with a commit that only the periodic listing finds. Other parts can run until then."""
        step = "test ! -e .git -a ! -e /tmp/git && ! grep -sai 'authorization:' /proc/[0-9]*/environ | grep ."
        hook = self.connect("hooked", server_saying("one") | {"build.sh": step})
        self.push_to_gitea("hooked", server_saying("without a webhook"))
        for header in ("X-Hub-Signature-256: sha256=00", "X-Gitea-Signature: 00", "X-Gitlab-Token: 00", "Other: 1"):
            require(self.deliver(hook, header) == "403", f"{header} was accepted")
        time.sleep(5)
        require(len(self.builds("hooked")) == 1, "a refused webhook has started a build")
        return hook

    def webhooks(self) -> None:
        hook = self.unused_hook
        self.await_build("hooked", 2)
        self.expect("hooked", "without a webhook")
        self.add_hook("hooked", hook)
        self.laptop.run("quil app previews hooked on")
        self.gitea.post(f"repos/{USER}/hooked/forks", organization=self.gitea.post("orgs", username="others")["name"])
        self.gitea.post("repos/others/hooked/contents/file", content="", new_branch="theirs")
        self.gitea.post(f"repos/{USER}/hooked/pulls", head="others:theirs", base="main", title="from a fork")
        signature = f"X-Hub-Signature-256: sha256={hmac.digest(hook['secret'].encode(), b'body', 'sha256').hex()}"
        for header in (signature, signature, f"X-Gitlab-Token: {hook['secret']}"):
            require(self.deliver(hook, header) == "202", "a valid webhook was refused")
        time.sleep(10)
        require(len(self.builds("hooked")) == 2 and not self.api("apps/hooked/source")["branches"], "it was built")
        for number in range(5):
            self.push_to_gitea("hooked", server_saying(f"quick {number}"))
        last = self.laptop.run("git -C hooked rev-parse HEAD").strip()
        wait_for("the last commit", lambda: str(self.builds("hooked")[0]["commit"]) == last)
        self.laptop.run("quil app builds log hooked; quil app builds ls hooked")
        self.expect("hooked", "quick 4")

    def previews(self) -> None:
        publish(["postgres"], self.sources, self.work / "images", REGISTRY_PORT)
        self.laptop.run("echo PAY=live >pay.env; quil app source data --env-file pay.env")
        hook = self.connect("data", {"compose.yaml": DATABASE.replace("TABLE", "a"), "cgi-bin/report": REPORT},
                            "--flag web=web:80")
        self.add_hook("data", hook)
        printed = self.laptop.run("quil app previews data on --data-from data --share SERVICE_PASSWORD_DB")
        password = find(r"preview password +(\w+)", printed)
        for number, tables in ((1, "a b"), (2, "a b c")):
            self.push_to_gitea("data", {"compose.yaml": DATABASE.replace("TABLE", tables[-1])}, "fix")
            preview = wait_for("the preview", lambda: str(self.api("apps/data/source")["branches"].get("fix", "")))
            self.await_build(preview, number)
            self.expect(preview, "PasswordNeeded")
            self.expect(preview, f"{tables} pay=none closed", f"cgi-bin/report -u me:{password}")
        self.expect("data", "a pay=live open", "cgi-bin/report")
        self.gitea.process.kill()
        self.deliver(hook, f"X-Gitlab-Token: {hook['secret']}")
        say(wait_for("the failed listing", lambda: self.api("apps/data/source").get("problem")))
        self.expect(preview, "a b c", f"cgi-bin/report -u me:{password}")

    def stored_mib(self) -> int:
        """On all servers, once it has stopped changing."""
        sizes = [0]
        while len(sizes) == 1 or abs(sizes[-1] - sizes[-2]) > 4:
            time.sleep(30)
            totals = (one.attempt("du -smx disk 2>/dev/null")[1] for one in self.servers)
            sizes.append(sum(int(total.split()[0]) for total in totals))
        return sizes[-1]

    def large_preview(self, mib: int = 2048) -> None:
        self.push("files", {"compose.yaml": FILES, "cgi-bin/file": FILE_SCRIPT, "app.conf": "limits.volume = 4GiB"},
                  "-o public")
        self.expect("files", "404")
        sums = [find(r"\w{32} ", self.curl(f"-d '' https://files.example.org/cgi-bin/file?{number}"))
                for number in range(mib // FILE_MIB)]
        password = find(r"preview password +(\w+)", self.laptop.run("quil app previews files on --data-from files"))
        before = self.stored_mib()
        preview = find(r"files-fix-\w+", self.client.run(f"{self.push_line('files')}:refs/heads/fix"))
        added = self.stored_mib() - before
        say(f"a preview of {mib} MiB has added {added} MiB ({added / mib:.1%}) to the {before} MiB on all disks")
        for number in (0, len(sums) - 1):
            self.expect(preview, sums[number], f"cgi-bin/file?{number} -u me:{password}")
        require(added < mib / 20, "that is not under 5 %")

    def browser(self) -> None:
        self.gitea.post("user/repos", name="linked", private=True)
        self.push_to_gitea("linked", server_saying("linked"))
        self.laptop.run(f"REPOSITORY='{GITEA}/{USER}/linked.git {self.gitea.token}' "
                        f"node {CHECKOUT}/tests/Host.Tests/Ui/deploy.mjs {CHECKOUT}/src/Host/ui/node_modules/"
                        f"playwright-core {shutil.which('chromium')} https://example.org:8608 . {self.token}")
        self.expect("linked", "linked")

    def lose_builder(self) -> None:
        before = len(self.api("apps/node")["versions"])
        commit(self.client, "node", server_saying("survived") | {"build.sh": "sleep 10"})
        self.client.start(self.push_line("node"))
        build = wait_for("the build", lambda: [one for one in self.builds("node") if one["state"] == "running"])[0]
        builder = next(one for one in self.servers if one.name == build["node"])
        builder.kill()
        self.providers.point_domain_at(next(one for one in self.servers if one is not builder).address)
        self.await_build("node", build["number"])
        self.expect("node", "survived")
        builder.reconnect()
        builder.run("quil server init --yes --quiet")
        require(len(self.api("apps/node")["versions"]) == before + 1, "the build did not add exactly one version")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sources", type=Path)
    parser.add_argument("--parts", nargs="*", choices=PARTS, default=PARTS)
    parser.add_argument("--servers", type=int, choices=(1, 3), default=3)
    parser.add_argument("--work", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    work = isolate(options.work)
    drill, failed = PushDrill(work, options.sources.resolve(), options.servers), []
    if "webhooks" in options.parts:
        say(f"nothing calls {drill.unused_hook['url']} for now")
    for part in (one for one in PARTS if one in options.parts):
        try:
            getattr(drill, part.replace("-", "_"))()
            say(f"{part} passed")
        except SystemExit as failure:
            say(failure)
            failed.append(part)
    require(not failed, ", ".join(failed))
    say("PASSED")


if __name__ == "__main__":
    main()
