#!/usr/bin/env python3
"""Runs each test of the public WASI test suite for preview 1 as a job on one node. It fails unless exactly those tests
fail that need something which docs/guides/apps/jobs.md lists as not supported.

    git clone --depth 1 --branch prod/testsuite-base https://github.com/WebAssembly/wasi-testsuite SUITE
    eng/wasi-suite.py SUITE      see databases/network.py for the variables
"""
import base64
import json
import sys
from pathlib import Path
from typing import Any

from databases.network import ADMIN, PATIENCE, Network, Unavailable, port_of, request, require, running, say, wait_for

UNSUPPORTED = {
    "environment variables": ["environ_get-multiple-variables", "environ_sizes_get-multiple-variables"],
    "links": ["nofollow_errors", "path_exists", "path_link", "path_symlink_trailing_slashes", "readlink",
              "symlink_create", "symlink_filestat"],
    "running without a root folder": ["sock_shutdown-invalid_fd"],
    "dropping rights": ["truncation_rights"],
}


class Suite:
    def __init__(self, network: Network) -> None:
        self.network = network
        self.token = Path(network.home, "n1/admin.token").read_text().strip()
        self.roots: dict[Path, str] = {}
        network.quil("fs", "mb", "suite")
        network.quil("fs", "cp", __file__, "fs://suite/input")

    def call(self, path: str, body: object = None) -> Any:
        headers = {"Authorization": f"Bearer {self.token}", "x-quil-csrf": "1"}
        content = json.dumps(body).encode() if body else None
        return json.loads(request(port_of("n1", ADMIN), f"/api/v1/{path}", content, headers, PATIENCE))

    def upload(self, root: Path) -> str:
        if root not in self.roots:
            self.roots[root] = f"suite/root-{len(self.roots)}/"
            for file in filter(Path.is_file, root.rglob("*")):
                self.network.quil("fs", "cp", str(file), f"fs://{self.roots[root]}{file.relative_to(root)}")
        return self.roots[root]

    def run(self, module: Path, settings: dict[str, Any]) -> Any:
        """Returns the job once it has ended."""
        started = self.call("jobs", {
            "name": module.name,
            "module": base64.b64encode(module.read_bytes()).decode(),
            "arguments": settings.get("args", []),
            "with": [f"{self.upload(module.parent / settings['root'])}=/"] if "root" in settings else [],
            "over": "suite/input",
            "out": f"suite/out/{module.stem}/",
        })
        return wait_for(module.name, lambda: "ended" in (job := self.call(f"jobs/{started['id']}")) and job)

    def failure_of(self, module: Path) -> str | None:
        manifest = module.with_suffix(".json")
        settings = json.loads(manifest.read_text()) if manifest.exists() else {}
        try:
            job = self.run(module, settings)
        except Unavailable as refusal:
            return str(refusal)
        code = settings.get("exit_code", 0)
        if job.get("error") != (f"ExitError: the program exited with status {code}" if code else None):
            logs = [failure["log"] for failure in job["command"].get("failures", [])]
            return "".join(logs) or job.get("error", "it succeeded")
        if "stdout" not in settings:
            return None
        output = self.network.quil("fs", "cat", f"fs://{job['out']}input/stdout")
        return None if output == settings["stdout"] else f"it printed {output!r}"


def main() -> None:
    require(len(sys.argv) == 2, __doc__)
    modules = sorted(Path(sys.argv[1]).glob("tests/*/testsuite/wasm32-wasip1/*.wasm"))
    require(modules, f"{sys.argv[1]} has no compiled tests\n{__doc__}")
    expected = {test: feature for feature, tests in UNSUPPORTED.items() for test in tests}
    failed = set()
    with running(app=(), nodes=["n1"]) as network:
        suite = Suite(network)
        for module in modules:
            if failure := suite.failure_of(module):
                failed.add(module.stem)
                say(f"{module.stem} ({expected.get(module.stem, 'UNEXPECTED')}): {' '.join(failure.split())}")
    say(f"{len(modules) - len(failed)} of {len(modules)} tests passed")
    require(failed == set(expected), f"unexpected results of {sorted(failed ^ set(expected))}")


if __name__ == "__main__":
    main()
