"""Debian 12 with systemd and our package, in a QEMU guest without a network."""
import contextlib
import os
import shutil
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

from layers import Layer, run

CHECKOUT = Path(__file__).resolve().parents[2]
# debootstrap does not resolve virtual packages, so this also names the network stack that buildah depends on.
PACKAGES = ("linux-image-cloud-amd64 systemd-sysv dbus udev kmod procps ca-certificates tzdata curl libgmp10 "
            "bubblewrap iproute2 runc tini uidmap docker-registry buildah containernetworking-plugins git "
            "busybox-static zstd")
# An emulated processor is slow at compiling, and at running code that has just been written.
VARIABLES = "DOTNET_TC_CallCountThreshold=FFFF DOTNET_EnableWriteXorExecute=0"
END = "exit status:"
SHELL = """[Service]
ExecStart=/bin/sh -c 'exec <>/dev/ttyS1 >&0 2>&0; stty raw -echo; echo; cat | /bin/sh'
[Install]
WantedBy=multi-user.target
"""


class Guest:
    """A root shell on the second serial port."""

    def __init__(self, line: socket.socket) -> None:
        self.line, self.answers = line, line.makefile(errors="replace")

    def attempt(self, command: str) -> tuple[bool, str]:
        self.line.sendall(f"({command}) </dev/null; printf '\\n{END}%s\\n' $?\n".encode())
        output = ""
        for text in self.answers:
            if text.startswith(END):
                return text == f"{END}0\n", output.strip()
            output += text
        raise OSError("the guest has ended")

    def run(self, command: str) -> str:
        succeeded, output = self.attempt(command)
        if not succeeded:
            raise OSError(f"{command}: {output}")
        return output


def in_root(root: Path, script: str) -> None:
    run("unshare", "--net", "--pid", "--fork", f"--root={root}", "--mount-proc", "env", "-i",
        "PATH=/usr/sbin:/usr/bin", "sh", "-ec", script)


def install(root: Path, build: Path, cache: Path) -> None:
    """Fills a new folder with the system, and with the package of a folder that has the executable."""
    if not cache.exists():
        shutil.rmtree(f"{cache}.part", ignore_errors=True)
        run("debootstrap", "--variant=minbase", f"--include={PACKAGES.replace(' ', ',')}", "bookworm", f"{cache}.part")
        os.rename(f"{cache}.part", cache)
    run("cp", "-a", cache.resolve(), root)
    run("cp", "-a", "dotnet", "host", "shared", Layer(root).at("/usr/share/dotnet/dotnet").parent,
        cwd=Path(shutil.which("dotnet") or "").resolve().parent)
    shutil.copytree(build, root.parent / "release/lib", ignore=shutil.ignore_patterns("win*", "osx*", "*-arm*"))
    run("eng/release/debian.sh", root.parent / "release", "0", "amd64", root / "quil.deb", cwd=CHECKOUT)
    Layer(root).write("/etc/systemd/system/shell.service", SHELL)
    Layer(root).write("/etc/systemd/system.conf.d/emulated.conf", f"[Manager]\nDefaultEnvironment={VARIABLES}\n")
    Layer(root).write("/etc/hosts", f"127.0.0.1 localhost {socket.gethostname()}\n")
    in_root(root, "dpkg -i /quil.deb && systemctl --quiet enable shell")


def accelerators() -> list[str]:
    """Without the processor's support, /dev/kvm may be of a paravirtual kind, on which this kernel never starts."""
    has_support = {"vmx", "svm"} & set(Path("/proc/cpuinfo").read_text().split())
    return [*(("-accel", "kvm") if has_support else ()), "-accel", "tcg"]


@contextlib.contextmanager
def booted(root: Path, patience: float) -> Iterator[Guest]:
    disk, port = root.parent / "disk", root.parent / "serial"
    run("mkfs.ext4", "-q", "-d", root, disk, "20G")
    command = [
        "qemu-system-x86_64", *accelerators(), "-cpu", "Westmere", "-m", "2G", "-nodefaults",
        "-nic", "none", "-display", "none", "-drive", f"file={disk},format=raw,if=virtio,cache=unsafe",
        "-kernel", f"{root}/vmlinuz", "-initrd", f"{root}/initrd.img",
        "-append", "root=/dev/vda rw console=ttyS0 quiet mitigations=off",
        "-serial", f"file:{root.parent}/console.log", "-serial", f"unix:{port}"]
    with socket.create_server(str(port), family=socket.AF_UNIX) as server, subprocess.Popen(command) as machine:
        try:
            server.settimeout(patience)
            with server.accept()[0] as line:
                line.settimeout(patience)
                line.recv(1)
                yield Guest(line)
        finally:
            machine.kill()
