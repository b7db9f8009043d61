#!/usr/bin/env python3
"""Deploys a project of each package manager, with a registry on loopback. Each locks version 1 of the package `words`.
Then version 2 is published, and the deployed app must still answer with version 1 through every node.

    eng/package-managers.py [pnpm yarn yarn4 uv poetry bundler composer]      see databases/network.py for the variables

It needs those tools, with Poetry 1, and Apache with mod_php.
For yarn4, set YARN4 to bin/yarn.js of the npm package @yarnpkg/cli-dist.
"""
import functools
import hashlib
import http.server
import io
import json
import os
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from databases.network import APPS, BASE_PORT, NODES, PATIENCE, QUIL, port_of, request, require, running, say

REGISTRY_PORT = BASE_PORT + 99
REGISTRY = f"http://127.0.0.1:{REGISTRY_PORT}"
LOCKED, NEWER = "1.0.0", "2.0.0"

NODE_APP = {
    "package.json": json.dumps({"private": True, "dependencies": {"words": "*"}, "scripts": {"serve": "node app.js"}}),
    "app.js": "require('http').createServer((_, out) => out.end(require('words'))).listen(process.env.PORT)",
    ".npmrc": f"registry={REGISTRY}/npm/\nupdate-notifier=false\n",
}
YARN4_SETTINGS = f"""
yarnPath: {os.environ.get("YARN4", "YARN4-is-not-set")}
npmRegistryServer: {REGISTRY}/npm
unsafeHttpWhitelist: [127.0.0.1]
enableTelemetry: false
"""
PYTHON_SERVER = """
import importlib.metadata, os, wsgiref.simple_server
def app(_, start):
    start("200 OK", [])
    return [importlib.metadata.version("words").encode()]
def serve():
    wsgiref.simple_server.make_server("127.0.0.1", int(os.environ["PORT"]), app).serve_forever()
"""
UV_PROJECT = f"""
[project]
name = "shop"
version = "1"
dependencies = ["words"]
[[tool.uv.index]]
url = "{REGISTRY}/simple"
default = true
"""
POETRY_PROJECT = f"""
[tool.poetry]
name = "shop"
version = "1"
description = ""
authors = []
dependencies = {{ python = "^3.9", words = "*" }}
source = [{{ name = "local", url = "{REGISTRY}/simple", default = true }}]
[tool.poetry.scripts]
shop = "shop:serve"
"""
RUBY_SERVER = """
require 'socket'
require 'words'
Socket.tcp_server_loop('127.0.0.1', ENV['PORT']) do |client|
  client.write("HTTP/1.0 200 OK\\r\\n\\r\\n#{WORDS}") if client.gets("\\r\\n\\r\\n")
  client.close
end
"""
COMPOSER_PROJECT = {
    "require": {"drill/words": "*"},
    "repositories": [{"type": "composer", "url": REGISTRY}, {"packagist.org": False}],
    "config": {"secure-http": False},
}


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def run(folder: Path, *command: str) -> None:
    """Each command has empty caches, which could otherwise hide the newer version."""
    with tempfile.TemporaryDirectory() as cache:
        names = ("XDG_CACHE_HOME", "XDG_DATA_HOME", "YARN_CACHE_FOLDER", "BUNDLE_USER_HOME", "GEM_SPEC_CACHE")
        subprocess.run(command, cwd=folder, env=os.environ | dict.fromkeys(names, cache), check=True, timeout=PATIENCE)


def publish_tar(path: Path, files: dict[str, str]) -> str:
    with tarfile.open(path, "w:gz") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(f"package/{name}")
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text.encode()))
    return f"{REGISTRY}/{path.name}"


def publish_npm(registry: Path, version: str) -> None:
    package, tar = {"name": "words", "version": version}, registry / f"words-{version}.tgz"
    url = publish_tar(tar, {"package.json": json.dumps(package), "index.js": f"module.exports = '{version}'"})
    dist = {"tarball": url, "shasum": hashlib.sha1(tar.read_bytes()).hexdigest()}
    index = {"name": "words", "dist-tags": {"latest": version}, "versions": {version: package | {"dist": dist}}}
    write(registry, {"npm/words": json.dumps({**index, "time": {version: "2020-01-01T00:00:00Z"}})})


def publish_wheel(registry: Path, version: str) -> None:
    """The server's listing of the folder is the index."""
    folder, info = registry / "simple/words", f"words-{version}.dist-info"
    folder.mkdir(parents=True, exist_ok=True)
    files = {
        "words.py": PYTHON_SERVER,
        f"{info}/METADATA": f"Metadata-Version: 2.1\nName: words\nVersion: {version}\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        f"{info}/entry_points.txt": "[console_scripts]\nwords = words:serve\n",
    }
    with zipfile.ZipFile(folder / f"words-{version}-py3-none-any.whl", "w") as wheel:
        for name, text in files.items():
            wheel.writestr(name, text)
        wheel.writestr(f"{info}/RECORD", "".join(f"{name},,\n" for name in [*files, f"{info}/RECORD"]))


def publish_gem(registry: Path, version: str) -> None:
    fields = "s.summary = s.author = 'drill'; s.files = ['lib/words.rb']"
    specification = f"Gem::Specification.new('words', '{version}') {{ |s| {fields} }}"
    write(registry / "gems", {"lib/words.rb": f"WORDS = '{version}'", "words.gemspec": specification})
    run(registry / "gems", "gem", "build", "--silent", "words.gemspec")
    run(registry, "gem", "generate_index", "--silent")


def publish_composer(registry: Path, version: str) -> None:
    url = publish_tar(registry / f"words-{version}.tar.gz", {"words.php": f"<?php const WORDS = '{version}';"})
    package = {"name": "drill/words", "version": version, "dist": {"type": "tar", "url": url},
               "autoload": {"files": ["words.php"]}}
    write(registry, {"packages.json": json.dumps({"packages": {"drill/words": {version: package}}})})


class Project(NamedTuple):
    publish: Callable[[Path, str], None]
    lock: str
    files: dict[str, str]


PROJECTS = {
    "pnpm": Project(publish_npm, "pnpm install", NODE_APP | {"Procfile": "web: pnpm run serve"}),
    "yarn": Project(publish_npm, "yarn install", NODE_APP | {
        "Procfile": "web: yarn serve", ".yarnrc": f'registry "{REGISTRY}/npm"\ndisable-self-update-check true\n'}),
    "yarn4": Project(publish_npm, "yarn install", NODE_APP | {
        "Procfile": "web: yarn node app.js", ".yarnrc.yml": YARN4_SETTINGS}),
    "uv": Project(publish_wheel, "uv lock", {"Procfile": "web: uv run words", "pyproject.toml": UV_PROJECT}),
    "poetry": Project(publish_wheel, "poetry lock", {
        "Procfile": "web: shop", "pyproject.toml": POETRY_PROJECT, "src/shop/__init__.py": "from words import serve"}),
    "bundler": Project(publish_gem, "bundle lock", {
        "Procfile": "web: bundle exec ruby app.rb", "app.rb": RUBY_SERVER,
        "Gemfile": f"source '{REGISTRY}'\ngem 'words'"}),
    "composer": Project(publish_composer, "composer update --no-install --no-audit --no-interaction", {
        "composer.json": json.dumps(COMPOSER_PROJECT),
        "public/index.php": "<?php require '../vendor/autoload.php'; echo WORDS;"}),
}


def serves_locked_version(name: str, work: Path, home: str) -> bool:
    project, folder, registry = PROJECTS[name], work / name, work / f"{name}-registry"
    write(folder, project.files)
    registry.mkdir()
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(registry))
    with http.server.ThreadingHTTPServer(("127.0.0.1", REGISTRY_PORT), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            project.publish(registry, LOCKED)
            run(folder, *project.lock.split())
            project.publish(registry, NEWER)
            run(Path.cwd(), *QUIL, "app", "deploy", str(folder), "--public", "--home", home)
        except (OSError, subprocess.SubprocessError) as error:
            say(f"{name}: {error}")
            return False
        finally:
            server.shutdown()
    headers = {"Host": f"{name}.localhost"}
    answers = {request(port_of(node, APPS), "/", None, headers, PATIENCE).decode() for node in NODES}
    say(f"{name} answers {answers}")
    return answers == {LOCKED}


def main(names: list[str]) -> None:
    require(set(names) <= set(PROJECTS), f"the projects are {', '.join(PROJECTS)}")
    # Poetry would look for the registry's password in the user's keyring.
    os.environ["PYTHON_KEYRING_BACKEND"] = "keyring.backends.null.Keyring"
    with tempfile.TemporaryDirectory() as work:
        write(Path(work, "page"), {"index.php": "Hello"})
        with running(app=[f"{work}/page"]) as network:
            failed = [name for name in names if not serves_locked_version(name, Path(work), network.home)]
            require(not failed, ", ".join(failed))


if __name__ == "__main__":
    main(sys.argv[1:] or [name for name in PROJECTS if name != "yarn4" or "YARN4" in os.environ])
