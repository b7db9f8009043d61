"""Makes container images from this machine's Debian packages, and serves them with docker-registry on loopback."""
import contextlib
import gzip
import hashlib
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

OCI = "application/vnd.oci.image"
SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
UNNEEDED = re.compile(r"/usr/share/(doc|man|locale|lintian)/|/bitcode/|/man/|llvmjit")


def run(*command: object, cwd: Path | None = None) -> str:
    return subprocess.run(list(map(str, command)), cwd=cwd, check=True, text=True,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE).stdout


class Layer:
    """A folder that becomes a layer. Setting its owners needs root."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def at(self, path: str) -> Path:
        inside = self.root / path.lstrip("/")
        inside.parent.mkdir(parents=True, exist_ok=True)
        return inside

    def copy(self, path: str) -> None:
        """Copies a file of this machine. A link brings its target."""
        path = str(Path(path).parent.resolve() / Path(path).name)
        if os.path.lexists(self.at(path)):
            return
        if os.path.islink(path):
            self.at(path).symlink_to(os.path.realpath(path))
            self.copy(os.path.realpath(path))
        else:
            shutil.copy2(path, self.at(path))

    def programs(self, names: str) -> None:
        for name in names.split():
            self.copy(shutil.which(name, path="/usr/sbin:/usr/bin") or f"/usr/bin/{name}")

    def installed(self, packages: str, only: str = "") -> None:
        for path in run("dpkg", "-L", *packages.split()).splitlines():
            if os.path.isfile(path) and re.search(only, path) and not UNNEEDED.search(path):
                self.copy(path)

    def downloaded(self, packages: str) -> None:
        """For servers that should not be installed on this machine."""
        with tempfile.TemporaryDirectory() as folder:
            run("apt-get", "download", "-qq", *packages.split(), cwd=Path(folder))
            for package in Path(folder).iterdir():
                run("dpkg", "-x", package, self.root)
        for unneeded in ("lib", "usr/share/doc", "usr/share/man"):
            shutil.rmtree(self.root / unneeded, ignore_errors=True)

    def write(self, path: str, text: str) -> None:
        self.at(path).write_text(text)
        self.at(path).chmod(0o755 if text.startswith("#!") else 0o644)

    def folder(self, path: str, owner: int = 0, mode: int = 0o755) -> None:
        self.at(path).mkdir(exist_ok=True)
        os.chown(self.at(path), owner, owner)
        self.at(path).chmod(mode)

    def users(self, **ids_and_homes: tuple[int, str]) -> None:
        users = {"root": (0, "/root"), "nobody": (65534, "/"), **ids_and_homes}.items()
        self.write("/etc/passwd", "".join(f"{name}:*:{uid}:{uid}::{home}:/bin/bash\n" for name, (uid, home) in users))
        self.write("/etc/group", "".join(f"{name}:x:{uid}:\n" for name, (uid, _) in users))

    def pack(self, archive: Path) -> None:
        """Adds the libraries that its programs need."""
        files = [str(one) for one in self.root.rglob("*") if is_elf(one)]
        own = {"LD_LIBRARY_PATH": ":".join(map(str, self.root.glob("usr/lib/*-linux-gnu")))}
        listed = subprocess.run(["ldd", *files], env=own, capture_output=True, text=True, check=False).stdout
        for library in set(re.findall(r"(/\S+) \(0x", listed)):
            if not library.startswith(str(self.root)):
                self.copy(library)
        self.root.chmod(0o755)
        run("tar", "--numeric-owner", "-I", "gzip -1", "-cf", f"{archive}.part", "-C", self.root, ".")
        os.rename(f"{archive}.part", archive)


def is_elf(path: Path) -> bool:
    if path.is_symlink() or not path.is_file():
        return False
    with path.open("rb") as file:
        return file.read(4) == b"\x7fELF"


def write_layout(folder: Path, layers: Sequence[Path], settings: Mapping[str, object]) -> None:
    def blob(kind: str, content: bytes) -> dict[str, object]:
        digest = hashlib.sha256(content).hexdigest()
        (folder / "blobs/sha256" / digest).write_bytes(content)
        return {"mediaType": f"{OCI}.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

    (folder / "blobs/sha256").mkdir(parents=True, exist_ok=True)
    contents = [one.read_bytes() for one in layers]
    digests = [f"sha256:{hashlib.sha256(gzip.decompress(one)).hexdigest()}" for one in contents]
    config = {"os": "linux", "architecture": run("dpkg", "--print-architecture").strip(), "config": settings,
              "rootfs": {"type": "layers", "diff_ids": digests},
              "history": [{"created": "2020-01-01T00:00:00Z", "created_by": one.name} for one in layers]}
    manifest = {"schemaVersion": 2, "mediaType": f"{OCI}.manifest.v1+json",
                "config": blob("config.v1+json", json.dumps(config).encode()),
                "layers": [blob("layer.v1.tar+gzip", one) for one in contents]}
    index = {"schemaVersion": 2, "manifests": [blob("manifest.v1+json", json.dumps(manifest).encode())]}
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    (folder / "index.json").write_text(json.dumps(index))


@contextlib.contextmanager
def registry(store: Path, port: int) -> Iterator[None]:
    settings = {"version": "0.1", "http": {"addr": f"127.0.0.1:{port}"},
                "storage": {"filesystem": {"rootdirectory": str(store / "registry")}}}
    with tempfile.NamedTemporaryFile() as file:
        Path(file.name).write_text(json.dumps(settings))
        with subprocess.Popen(["docker-registry", "serve", file.name],
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
            try:
                while not is_listening(port):
                    if server.poll() is not None:
                        raise OSError(f"docker-registry cannot serve {store} on port {port}")
                    time.sleep(0.1)
                yield
            finally:
                server.kill()


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
