"""Stores the number in each POST, and answers every request with PostgreSQL's version and all numbers."""
import contextlib
import http.server
import json
import os

import psycopg2


def query(statement: str, *values: object) -> list[int]:
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as link, link, link.cursor() as cursor:
        cursor.execute(statement, values)
        return [link.server_version // 10_000, *(row[0] for row in cursor)]


class Ledger(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(query("SELECT number FROM entries"))

    def do_POST(self) -> None:
        number = int(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(query("INSERT INTO entries VALUES (%s) RETURNING number", number))

    def answer(self, numbers: list[int]) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(numbers).encode())


version, *refused = query("CREATE TABLE IF NOT EXISTS entries (number int PRIMARY KEY);"
                          "CREATE TABLE IF NOT EXISTS refused (version int); SELECT version FROM refused")
if version in refused:
    raise SystemExit(f"this app does not run on PostgreSQL {version}")
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Ledger).serve_forever()
