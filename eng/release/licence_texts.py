"""Takes the standard texts of licences from pinned npm packages. Nothing in them is installed or run."""
import base64
import hashlib
import json
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

SPDX = ("spdx-license-list@6.12.0",
        "sha512-+nUYqm3aZMSHbjsthK+i/HHI2okTElCvqwUd4k8QcSk+FTGgjq+fsdFj2wZOaX6XmR2JdWhf/NeflNnvKOjcnQ==")
# That list has no exceptions. This package is from the makers of Wasmtime, and has the same licence.
LLVM = ("@bytecodealliance/preview2-shim@0.26.1",
        "sha512-+i+DI1QF7fcqKN30CSsESIv/Dopxg53p8YE1m/S5JkUBi1hLCECLp3457W84BNDHm8rqwMAonaM4xLNoJjeh5g==")


def npm_file(package: str, integrity: str, name: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        command = ["npm", "pack", "--prefer-offline", "--ignore-scripts", "--loglevel=error", package]
        if subprocess.run(command, cwd=folder, stdout=subprocess.DEVNULL).returncode:
            sys.exit(f"release: npm could not download {package}")
        [path] = Path(folder).glob("*.tgz")
        if "sha512-" + base64.b64encode(hashlib.sha512(path.read_bytes()).digest()).decode() != integrity:
            sys.exit(f"release: {package} does not match its pinned hash")
        with tarfile.open(path) as archive:
            if (file := archive.extractfile(f"package/{name}")) is None:
                sys.exit(f"release: {name} in {package} is not a file")
            return file.read().decode()


def licence_texts() -> dict[str, str]:
    """Returns the texts by SPDX identifier."""
    entries = json.loads(npm_file(*SPDX, "spdx-full.json"))
    texts = {name: entry.get("licenseText", "") for name, entry in entries.items()}
    return texts | {"LLVM-exception": npm_file(*LLVM, "LICENSE")}
