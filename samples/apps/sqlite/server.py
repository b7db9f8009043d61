"""A guestbook: POST adds an entry, and GET lists the latest. It needs only Python's standard library."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from database import connect

ENTRY_BYTES_MAX = 1000


class Guestbook(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        with connect() as db:
            rows = db.execute("SELECT id, text FROM entries ORDER BY id DESC LIMIT 100").fetchall()
        self.reply(200, "\n".join(f"{number}. {text}" for number, text in reversed(rows)) or "No entries yet")

    def do_POST(self) -> None:
        length = self.headers.get("content-length", "")
        if not length.isdecimal() or not 0 < int(length) <= ENTRY_BYTES_MAX:
            return self.reply(400, f"An entry has 1 to {ENTRY_BYTES_MAX} bytes")
        text = self.rfile.read(int(length)).decode(errors="replace")
        with connect() as db:
            number = db.execute("INSERT INTO entries (text) VALUES (?)", [text]).lastrowid
        # The node holds this response until the row is on a majority's disks.
        self.reply(201, f"Saved entry {number}")

    def reply(self, status: int, text: str) -> None:
        body = f"{text}\n".encode()
        self.send_response(status)
        self.send_header("content-type", "text/plain; charset=utf-8")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", 3000))), Guestbook).serve_forever()
