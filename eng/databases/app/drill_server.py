"""Runs the SQL statements of a POST on the app's database, and returns the rows of each. For drills only."""
import json
import os
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

database = sqlite3.connect(os.environ["DATABASE_PATH"], isolation_level=None, check_same_thread=False)
database.execute("pragma synchronous = off")
in_use = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_POST(self) -> None:
        statements = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            with in_use, database:
                results = [database.execute(statement).fetchall() for statement in statements]
            status, body = 200, json.dumps({"node": os.environ["QUIL_NODE"], "results": results}).encode()
        except sqlite3.Error as error:
            status, body = 500, str(error).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
