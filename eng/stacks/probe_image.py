"""The image of compare.py: this machine's BusyBox, and a file of each kind. It needs the package attr."""
import os
import shutil
from pathlib import Path

from layers import SEARCH_PATH, Layer, run, write_layout

PROJECT = Path(__file__).resolve().parent / "comparison"
APP, MODIFIED = 1000, 1_600_000_000
SETTINGS = {
    "Entrypoint": ["/bin/serve"], "Cmd": ["two words"], "WorkingDir": "/www", "StopSignal": "SIGQUIT",
    "Env": [f"PATH={SEARCH_PATH}", "KEPT=of the image", "OVERRIDDEN=of the image"], "Volumes": {"/declared": {}},
}


def add_programs(layer: Layer) -> None:
    layer.programs("busybox getfattr setfattr setpriv")
    for name in run("busybox", "--list").split():
        layer.at(f"/bin/{name}").symlink_to("/usr/bin/busybox")
    for name in ("lib", "lib64"):
        layer.at(name).symlink_to(f"usr/{name}")
    layer.write("/bin/serve", (PROJECT / "serve.sh").read_text())
    layer.write("/etc/passwd", f"root:x:0:0::/root:/bin/sh\napp:x:{APP}:{APP}::/home/app:/bin/sh\n")
    layer.write("/etc/group", f"root:x:0:\nwheel:x:10:root\nstaff:x:50:app\napp:x:{APP}:\n")
    # BusyBox would give up the id.
    shutil.copy("/usr/bin/id", layer.at("/set-id/id"))
    layer.at("/set-id/id").chmod(0o4755)
    for path in ("/layered/deleted", "/layered/kept", "/layered/emptied/old"):
        layer.write(path, "")


def add_files(layer: Layer) -> None:
    for path in ("/tmp", "/data"):
        layer.folder(path, mode=0o1777)
    layer.folder("/seeded", APP, 0o755)
    for path in ("/www/index.html", "/seeded/file", "/declared/file", "/kinds/file"):
        layer.write(path, "shipped\n")
    for path in ("/layered/.wh.deleted", "/layered/emptied/.wh..wh..opq", "/layered/emptied/new"):
        layer.write(path, "")
    for name, capability in (("grep", "chown"), ("egrep", "net_bind_service")):
        run("setcap", f"cap_{capability}=ep", shutil.copy("/usr/bin/busybox", layer.at(f"/capable/{name}")))
    file = layer.at("/kinds/file")
    os.chown(file, 33, 44)
    os.setxattr(file, "user.origin", b"image")
    os.link(file, layer.at("/kinds/hard"))
    os.mkfifo(layer.at("/kinds/pipe"))
    layer.at("/kinds/link").symlink_to("file")
    layer.folder("/kinds/shared", APP, 0o2770)
    for dated in (file, file.parent):
        os.utime(dated, (MODIFIED, MODIFIED))


def publish(work: Path, port: int) -> None:
    programs, files = Layer(work / "programs"), Layer(work / "files")
    archives = [work / "programs.tar.gz", work / "files.tar.gz"]
    add_programs(programs)
    programs.pack(archives[0])
    add_files(files)
    run("tar", "--numeric-owner", "--xattrs", "--sort=name", "-czf", archives[1], "-C", files.root, ".")
    write_layout(work / "layout", archives, SETTINGS)
    run("skopeo", "--insecure-policy", "copy", "--dest-tls-verify=false", "--dest-no-creds",
        f"oci:{work}/layout", f"docker://127.0.0.1:{port}/library/comparison:1")
