"""Runs the calls of a POST, each [program, method, arguments...], and returns their results. A program starts at its
first call. For drills only."""
import functools
import hashlib
import json
import os
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from programs import ERRORS, KINDS

STARTING = {name: threading.Lock() for name in (*KINDS, "files")}
RUN_ID = os.urandom(8).hex()


class Files:
    """Folders of incompressible files. `fill` and `digest` return the hash of a folder's content."""

    def fill(self, folder: str, count: int, size: int) -> str:
        digest = hashlib.sha256()
        Path("/data", folder).mkdir(exist_ok=True)
        for number in range(count):
            digest.update(content := os.urandom(size))
            Path("/data", folder, f"{number:06}").write_bytes(content)
        return digest.hexdigest()

    def digest(self, folder: str) -> str:
        return hashlib.sha256(b"".join(map(Path.read_bytes, sorted(Path("/data", folder).iterdir())))).hexdigest()

    def derive(self, path: str, size: int) -> None:
        """Writes a file whose content follows from its path."""
        Path(path).parent.mkdir(exist_ok=True)
        Path(path).write_bytes(hashlib.shake_128(path.encode()).digest(size))

    def patch(self, path: str, offset: int, text: str) -> None:
        with open(path, "r+b", 0) as file:
            os.pwrite(file.fileno(), text.encode(), offset)

    def reread(self, path: str) -> str:
        """The hash of a file as the volume has it, and not the page cache."""
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            return hashlib.sha256(file.read()).hexdigest()

    def shell(self, script: str) -> tuple[int, str]:
        return subprocess.getstatusoutput(f"cd /data; {script}")

    def append(self, line: str) -> None:
        with open("/data/lines", "a") as lines:
            print(line, file=lines)

    def run_id(self) -> str:
        return RUN_ID


@functools.cache
def started(name: str) -> object:
    return Files() if name == "files" else KINDS[name]()


def call(name: str, method: str, *arguments: object) -> object:
    with STARTING[name]:
        program = started(name)
    return getattr(program, method)(*arguments)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_POST(self) -> None:
        calls = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            results = [call(*one) for one in calls]
            status, body = 200, json.dumps({"node": os.environ["QUIL_NODE"], "results": results}).encode()
        except (*ERRORS, OSError) as error:
            status, body = 500, repr(error).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
