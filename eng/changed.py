#!/usr/bin/env python3
"""Builds, lints and tests what a change concerns, by the subjects of tests/subjects.ini."""
import argparse
import configparser
import json
import os
import subprocess
import sys
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path, PurePosixPath

MAP = "tests/subjects.ini"
NPM_PROJECTS = ["src/Host/ui", "src/Sandbox/js"]


@dataclass
class Plan:
    subjects: set[str] = field(default_factory=set)
    projects: set[str] = field(default_factory=lambda: {"Architecture"})
    tests: set[str] = field(default_factory=lambda: {"Architecture.Tests."})
    unmapped: set[str] = field(default_factory=set)


def git(*arguments: str) -> str:
    done = subprocess.run(["git", "-c", f"safe.directory={Path.cwd()}", *arguments], stdout=subprocess.PIPE, text=True,
                          check=False)
    if done.returncode:
        sys.exit(f"`git {' '.join(arguments)}` failed; BASE must be a commit or a branch of this checkout")
    return done.stdout


def files_since(base: str) -> list[str]:
    """A moved file counts at both of its places."""
    listed = git("diff", "-z", "--name-only", "--no-renames", git("merge-base", base, "HEAD").strip())
    return sorted(set((listed + git("ls-files", "-z", "--others", "--exclude-standard")).split("\0")) - {""})


def covers(pattern: str, folder: PurePosixPath) -> bool:
    names, wanted = [*folder.parts, "."], pattern.split("/")
    return len(wanted) <= len(names) and all(map(fnmatchcase, names, wanted))


def plan_for(files: list[str], subjects: configparser.ConfigParser) -> Plan:
    plan = Plan()
    for path in map(PurePosixPath, files):
        if covers("tests/*.Tests", path.parent):
            plan.projects.add(path.parts[1].removesuffix(".Tests"))
            plan.tests.add(f".{path.stem}" if path.name.endswith("Tests.cs") else ".".join(path.parent.parts[1:3]))
        elif path.suffix != ".md":
            found = {name for name in subjects.sections()
                     if any(covers(pattern, path.parent) for pattern in subjects[name]["folders"].split())}
            plan.subjects |= found
            if not found and Path(path).exists():
                plan.unmapped.add(str(path.parent))
    for name in plan.subjects:
        plan.projects.update(subjects[name]["projects"].split())
        plan.tests.update(subjects[name]["tests"].split())
    return plan


def describe(plan: Plan, subjects: configparser.ConfigParser) -> None:
    rows = subprocess.check_output(["eng/drills.sh", "--list"], text=True).splitlines()
    drills = [name for name, about, *_ in map(str.split, rows) if plan.subjects & set(about.split(","))]
    for title, names in [("Subjects", plan.subjects), ("Test projects", plan.projects),
                         ("Subjects left out", set(subjects.sections()) - plan.subjects),
                         ("Drills left out, for eng/drills.sh", set(drills))]:
        print(f"{title}: {' '.join(sorted(names)) or 'none'}", flush=True)


def run(*command: str) -> None:
    if subprocess.run(command, check=False).returncode:
        print(f"`{' '.join(command[:3])}` failed\n0 passed, 1 failed")
        sys.exit(1)


def lint(files: list[str]) -> None:
    if files:
        run("eng/lint.sh", *files)
    for project in NPM_PROJECTS:
        if any(name.startswith(f"{project}/") for name in files):
            run("npm", "run", "lint", "--silent", "--prefix", project)


def build(projects: set[str]) -> None:
    """A solution filter builds the projects that they share only once."""
    paths = [f"tests/{name}.Tests/QuilActors.{name}.Tests.csproj" for name in sorted(projects)]
    selection = Path("artifacts/changed.slnf")
    selection.parent.mkdir(exist_ok=True)
    selection.write_text(json.dumps({"solution": {"path": "../QuilActors.sln", "projects": paths}}))
    run("dotnet", "build", str(selection), "-c", "Release", "-v", "q", "-clp:NoSummary", "-p:RunAnalyzers=false")


def main() -> int:
    parser = argparse.ArgumentParser(prog="./quil test --changed", description=__doc__, allow_abbrev=False)
    parser.add_argument("base", nargs="?", default="HEAD", metavar="BASE", help="by default, the uncommitted changes")
    parser.add_argument("--list", action="store_true", help="only print what would run")
    options = parser.parse_args()
    os.chdir(Path(__file__).resolve().parent.parent)
    subjects = configparser.ConfigParser()
    subjects.read_string(Path(MAP).read_text())
    files = files_since(options.base)
    if not files:
        sys.exit(f"nothing has changed since {options.base}; name an earlier commit, as in `--changed HEAD~1`")
    plan = plan_for(files, subjects)
    if plan.unmapped:
        sys.exit(f"these folders belong to no subject; add them to {MAP}: {' '.join(sorted(plan.unmapped))}")
    describe(plan, subjects)
    if options.list:
        return 0
    build(plan.projects)
    lint([name for name in files if Path(name).is_file()])
    selection = "|".join(f"FullyQualifiedName~{part}" for part in sorted(plan.tests))
    return subprocess.run(["bash", "eng/run-tests.sh", "--fast", "--projects", " ".join(plan.projects), "--filter",
                           selection], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
