"""Writes DEPENDENCIES.md and licences/ into a release folder, from the metadata of the packages that it contains.
Run it in the checkout that built the folder."""
import json
import re
import shutil
import sys
from pathlib import Path
from xml.etree import ElementTree

NPM_PROJECTS = (Path("src/Host/ui"), Path("src/Sandbox/js"))
NOTICE = re.compile(r"licen[cs]e|copying|notice", re.IGNORECASE)
# Libraries that are compiled into a package, whose metadata does not name them.
EMBEDDED = (("QuickJS-NG", "quickjs-wasi", "MIT", "Fabrice Bellard, Charlie Gordon and contributors"),
            ("Ada", "quickjs-wasi", "MIT", "Yagiz Nizipli and Daniel Lemire"),
            ("Mbed TLS", "quickjs-wasi", "Apache-2.0", "The Mbed TLS Contributors"),
            ("LMDB", "LightningDB", "OLDAP-2.8", "Howard Chu, Symas Corp."),
            ("SQLite", "SQLite3MC.PCLRaw.lib", "public domain", "The SQLite authors"))


def read_json(path):
    return json.loads(Path(path).read_text())


def nuget_packages(release):
    caches = read_json("src/Cli/obj/project.assets.json")["packageFolders"]
    for key, library in read_json(release / "lib/quil.deps.json")["libraries"].items():
        if library["type"] not in ("package", "runtimepack"):
            continue
        name, version = key.removeprefix("runtimepack.").split("/")
        folder = next(path for cache in caches if (path := Path(cache, name.lower(), version)).is_dir())
        metadata = ElementTree.parse(folder / f"{name.lower()}.nuspec").find("{*}metadata")
        name = re.sub(r"\.linux-\w+$", "", name)
        licence = metadata.findtext("{*}license") or metadata.findtext("{*}licenseUrl")
        if metadata.find("{*}license[@type='file']") is not None:
            licence = f"see licences/{name}/{licence}"
        yield name, version, licence, metadata.findtext("{*}copyright") or metadata.findtext("{*}authors"), folder


def npm_packages():
    for project in NPM_PROJECTS:
        for path, entry in read_json(project / "package-lock.json")["packages"].items():
            if path and not entry.get("dev") and (project / path).is_dir():
                package = read_json(project / path / "package.json")
                author = package.get("author", "")
                author = author["name"] if isinstance(author, dict) else re.split("[<(]", author)[0]
                yield package["name"], package["version"], package.get("license"), author, project / path


def main(release):
    lines = ["# Dependencies", "", "The folder `licences` in each archive has the notices that these packages contain.",
             "The text of each licence is at https://spdx.org/licenses.",
             "", "| Package | Version | Licence | Copyright or authors |", "|---|---|---|---|"]
    for name, version, licence, owner, folder in [*sorted(nuget_packages(release)), *sorted(npm_packages())]:
        if not licence:
            sys.exit(f"release: {name} {version} declares no licence")
        lines.append(f"| {name} | {version} | {licence} | {' '.join(owner.split())} |")
        for notice in (path for path in folder.iterdir() if path.is_file() and NOTICE.search(path.name)):
            (target := release / "licences" / name).mkdir(parents=True, exist_ok=True)
            shutil.copyfile(notice, target / notice.name)
    lines += [f"| {name} | in {package} | {licence} | {owner} |" for name, package, licence, owner in EMBEDDED]
    (release / "DEPENDENCIES.md").write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
