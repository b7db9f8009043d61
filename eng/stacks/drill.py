#!/usr/bin/env python3
"""Deploys Compose files, and Django with --with, from a registry on loopback. It then stops the registry, kills the
primary during writes, and looks for every acknowledged one. images.py says what the images need, and
../databases/network.py lists the environment variables."""
import argparse
import contextlib
import json
import os
import pwd
import shutil
import socket
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from disruptions import SINK_NAME, Writer, kill_primary, partition_primary
from images import HERE, publish
from layers import registry
from network import NODES, require, running, say
from platforms import REGISTRY_PORT, SINK_PORT, TCP_PORT, WEB_PORT, Docker, Nodes
from projects import PROJECTS, Notes, Project, Store


def exercise(project: Project, store: Path, kills: int) -> None:
    platform = project.platform
    shutil.copytree(HERE / project.folder.name, project.folder)
    if project.settings:
        (project.folder / "app.conf").write_text(project.settings)
    with registry(store, REGISTRY_PORT):
        platform.deploy(*project.flags)
        say(f"deployed {project.folder.name}")
        project.prepare()
    if isinstance(project, Store):
        writer = Writer(project)
        with writer.writing():
            writer.wait_for_writes()
        say(writer.verify())
        if isinstance(platform, Nodes) and kills > 0:
            if isinstance(project, Notes):
                partition_primary(platform, project, writer)
            for number in range(1, kills + 1):
                say(f"{number}. {kill_primary(platform, writer)}")
    project.finish()


def passes(project: Project, store: Path, kills: int) -> bool:
    try:
        exercise(project, store, kills)
        say(f"{project.folder.name} passed")
        return True
    except (Exception, SystemExit) as failure:
        if failure.args == ("terminated",):
            raise
        traceback.print_exc()
        with contextlib.suppress(subprocess.CalledProcessError):
            say(project.platform.logs())
        return False
    finally:
        with contextlib.suppress(subprocess.CalledProcessError):
            project.platform.remove()


def become(name: str) -> None:
    user = pwd.getpwnam(name)
    os.initgroups(name, user.pw_gid)
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    os.environ.update(USER=name, LOGNAME=name, HOME=user.pw_dir)


def use_buildah(settings: Path) -> None:
    """It pulls only from the drill's registry."""
    settings.write_text(
        f'[[registry]]\nprefix = "docker.io"\nlocation = "127.0.0.1:{REGISTRY_PORT}"\ninsecure = true\n')
    os.environ.update(QUIL_BUILDER="buildah", BUILDAH_ISOLATION="chroot", CONTAINERS_REGISTRIES_CONF=str(settings))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--projects", nargs="+", choices=PROJECTS, default=list(PROJECTS))
    parser.add_argument("--sources", type=Path, required=True, help="the entry scripts and Gitea; see images.py")
    parser.add_argument("--store", type=Path, default=HERE.parents[1] / "artifacts/images", help="keeps the images")
    parser.add_argument("--kills", type=int, default=1, help="for each project; with 0, there is only one node")
    parser.add_argument("--user", help="runs the nodes; needs subordinate ids, and must be able to read the checkout")
    parser.add_argument("--docker", action="store_true", help="run the Compose files with Docker; see docker.sh")
    parser.add_argument("--only-images", action="store_true", help="make the projects' images, and run nothing")
    options = parser.parse_args()
    store = options.store.resolve()
    names = [one for one in options.projects if not options.docker or (HERE / one / "compose.yaml").exists()]
    publish([key for one in names for key in PROJECTS[one].images.split()], options.sources, store, REGISTRY_PORT)
    if options.only_images:
        return
    # Resolving a name imports a codec, which the other user may be unable to read.
    sinks = [f"tcp://{host}:{SINK_PORT}" for host in (SINK_NAME, socket.gethostbyname(SINK_NAME))]
    if options.user:
        become(options.user)
    os.environ.update(
        QUIL_REGISTRY_MIRROR=f"http://127.0.0.1:{REGISTRY_PORT}", WEB_PORT=str(WEB_PORT), SSH_PORT=str(TCP_PORT))
    outbound = f"quil.apps.outbound={json.dumps(sinks)}"
    with contextlib.ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="quil-stacks-")))
        use_buildah(work / "registries.conf")
        network = None if options.docker else stack.enter_context(
            running(outbound, app=(), nodes=NODES if options.kills else NODES[:1]))
        projects = [PROJECTS[one](Nodes(work / one, network) if network else Docker(work / one)) for one in names]
        failed = [one.folder.name for one in projects if not passes(one, store, options.kills)]
        require(not failed, ", ".join(failed))
    say("PASSED")


if __name__ == "__main__":
    main()
