"""The app of ../links.py. It keeps its connections, and repeats no statement, so that the drill sees each one that
breaks. The variable BUILD numbers its migration, and FLAW names the part that fails."""
import contextlib
import os
import queue
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import psycopg2

BUILD, FLAW = int(os.environ.get("BUILD", 0)), os.environ.get("FLAW")
IDLE: queue.LifoQueue[Any] = queue.LifoQueue()


def query(statement: str, *values: object) -> list[int]:
    try:
        connection = IDLE.get_nowait()
    except queue.Empty:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        connection.autocommit = True
    with connection.cursor() as cursor:
        cursor.execute(statement, values)
        rows = [row[0] for row in cursor] if cursor.description else []
    IDLE.put(connection)
    return rows


class Handler(BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        self.respond(500 if FLAW == "answer" else 200, "")

    def do_GET(self) -> None:
        self.execute("SELECT id FROM orders" + (" WHERE NOT is_done" if self.path == "/open" else ""))

    def do_POST(self) -> None:
        number = int(self.rfile.read(int(self.headers["Content-Length"])))
        self.execute("INSERT INTO orders (id) VALUES (%s) RETURNING id", number)

    def execute(self, statement: str, *values: object) -> None:
        try:
            self.respond(200, str(query(statement, *values)))
        except psycopg2.Error as error:
            self.respond(500, str(error))

    def respond(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 128


if sys.argv[1] == FLAW:
    sys.exit(f"{FLAW} is broken")
if sys.argv[1] == "migrate":
    query("CREATE TABLE IF NOT EXISTS orders (id int PRIMARY KEY, is_done bool DEFAULT false)")
    query(f"ALTER TABLE orders ADD COLUMN note_{BUILD} text")
    time.sleep(2)
elif sys.argv[1] == "serve":
    Server(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
else:
    while True:
        with contextlib.suppress(psycopg2.Error):
            query("UPDATE orders SET is_done = true WHERE NOT is_done")
        time.sleep(1)
