"""Gitea and a registry, beside the other providers of a drill."""
import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import Any

from network import require
from providers import ADDRESS, Providers

GITEA, REGISTRY = f"http://{ADDRESS}:3000", f"http://{ADDRESS}:5000"
USER, PASSWORD = "team", "only-for-the-drill"
AS_NOBODY = "setpriv --reuid=nobody --regid=nogroup --clear-groups env USER=nobody HOME=$PWD/gitea"
SETTINGS = f"""
RUN_USER = nobody
[server]
HTTP_ADDR = {ADDRESS}
ROOT_URL = {GITEA}
OFFLINE_MODE = true
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = example.org
[cron.update_checker]
ENABLED = false
"""


def start_registry(providers: Providers, store: Path, needs_login: bool = False) -> subprocess.Popen[str]:
    settings: dict[str, Any] = {"version": "0.1", "http": {"addr": REGISTRY.removeprefix("http://")},
                                "storage": {"filesystem": {"rootdirectory": str(store / "registry")}}}
    if needs_login:
        providers.run(f"perl -e 'print q({USER}:), crypt(q({PASSWORD}), q($2b$04$) . q(e) x 22)' >users")
        settings["auth"] = {"htpasswd": {"realm": "drill", "path": "users"}}
    (providers.folder / "registry.json").write_text(json.dumps(settings))
    return providers.start("exec docker-registry serve registry.json >registry.log 2>&1")


class Gitea:
    def __init__(self, providers: Providers, program: Path) -> None:
        self.providers = providers
        home = providers.folder / "gitea"
        (home / "custom/conf").mkdir(parents=True)
        (home / "custom/conf/app.ini").write_text(SETTINGS)
        shutil.copy(program, home / "gitea")
        os.chmod(providers.folder.parent, 0o711)
        providers.run("chown -R nobody gitea")
        self.process = providers.start(f"exec {AS_NOBODY} gitea/gitea web >gitea.log 2>&1")
        providers.fetch(f"{GITEA}/api/v1/version")
        providers.run(f"{AS_NOBODY} gitea/gitea admin user create --admin --username {USER} --password {PASSWORD} "
                      "--email team@example.org --must-change-password=false >/dev/null")
        self.token: str = self.post(f"users/{USER}/tokens", name="read", scopes=["read:repository"])["sha1"]

    def post(self, path: str, **body: object) -> dict[str, Any]:
        code, output = self.providers.attempt(f"curl -s --fail-with-body -u {USER}:{PASSWORD} "
                                              f"--json {shlex.quote(json.dumps(body))} {GITEA}/api/v1/{path}")
        require(code == 0, output)
        return dict(json.loads(output))

    @staticmethod
    def remote(name: str) -> str:
        return f"{GITEA.replace('//', f'//{USER}:{PASSWORD}@')}/{USER}/{name}.git"
