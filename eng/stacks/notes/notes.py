"""Stores each posted number as a row, a key and a file. It also streams the time by HTTP, raw TCP and outbound TCP."""
import contextlib
import json
import os
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

UPLOADS = Path("/uploads")


def sql(statement: str) -> list[object]:
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as cursor:
        cursor.execute(statement)
        return [row[0] for row in cursor]


def redis(command: str) -> list[int]:
    """The numbers in the reply."""
    with socket.create_connection(("cache", 6379)) as connection:
        connection.sendall(f"{command}\r\nQUIT\r\n".encode())
        lines = connection.makefile().read().split()
    if lines[0].startswith("-"):
        raise OSError(lines)
    return [int(one) for one in lines if one.isdigit()]


def send_times(connection: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while True:
            connection.sendall(f"time {time.time()}\n".encode())
            time.sleep(0.2)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        number = int(self.rfile.read(int(self.headers["Content-Length"])))
        sql(f"insert into notes values ({number}) returning number")
        redis(f"SET {number} note")
        (UPLOADS / str(number)).write_text(str(number))
        self.answer(number)

    def do_GET(self) -> None:
        match self.path.split("/")[1:]:
            case ["all"]:
                files = [int(one.read_text() or 0) for one in UPLOADS.iterdir()]
                self.answer([sql("select number from notes"), redis("KEYS *"), files])
            case ["times"]:
                self.answer("times")
                send_times(self.connection)
            case ["times", host, port]:
                threading.Thread(target=send_times, args=(socket.create_connection((host, int(port))),)).start()
                self.answer("connected")
            case _:
                self.answer([os.environ["VERSION"], *sql("select pg_postmaster_start_time()::text")])

    def answer(self, value: object) -> None:
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(f"{json.dumps(value)}\n".encode())


with socket.create_server(("", 9000)) as raw:
    threading.Thread(target=ThreadingHTTPServer(("", 8000), Handler).serve_forever).start()
    while True:
        threading.Thread(target=send_times, args=(raw.accept()[0],)).start()
