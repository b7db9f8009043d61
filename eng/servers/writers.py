"""Further clients with the methods of Customers: each stores numbers, and later looks for the acknowledged ones."""
import contextlib
import hashlib
import http.client
import json
import socket
from collections.abc import Iterator
from pathlib import Path

import boto3
from botocore.config import Config
from customers import ANSWER_SECONDS, DOMAIN, Customers
from machines import Server
from miners import UNITS
from network import Unavailable, require

S3_PORT, ADMIN_PORT = 8603, 8608
OBJECT_BYTES = 100_000
PAYMENT_UNITS = UNITS // 100

GUESTBOOK = """
import http.server, os, sqlite3
database = sqlite3.connect(os.environ["DATABASE_PATH"], isolation_level=None)
database.execute("CREATE TABLE IF NOT EXISTS guests (number TEXT)")

class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, *words):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(" ".join(words).encode())

    def do_GET(self):
        self.answer("VERSION", *(number for number, in database.execute("SELECT * FROM guests")))

    def do_POST(self):
        database.execute("INSERT INTO guests VALUES (?)", [self.path[1:]])
        self.answer()

http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
"""


def guestbook(version: str) -> dict[str, str]:
    """The files of an app with a database."""
    return {"Procfile": "web: python3 app.py", "app.py": GUESTBOOK.replace("VERSION", version)}


class Guests(Customers):
    def ask(self, server: Server, method: str, query: str = "") -> list[str]:
        return self.fetch(server, "guestbook", method, f"/{query}").split()


class ApiClients(Customers):
    @contextlib.contextmanager
    def connected(self, server: Server, port: int) -> Iterator[http.client.HTTPConnection]:
        try:
            with contextlib.closing(http.client.HTTPConnection(DOMAIN, port)) as connection:
                connection.auto_open = 0
                plain = socket.create_connection((server.address, port), ANSWER_SECONDS)
                plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
                connection.sock = self.tls.wrap_socket(plain, server_hostname=DOMAIN)
                yield connection
        except (OSError, http.client.HTTPException) as error:
            raise Unavailable(f"{server.address}:{port}: {error!r}") from error


def body_of(connection: http.client.HTTPConnection) -> bytes:
    """Empty for the status 404."""
    response = connection.getresponse()
    body = response.read()
    if response.status not in (200, 404):
        raise http.client.HTTPException(response.status, body)
    return body if response.status == 200 else b""


class Uploaders(ApiClients):
    """Each number is an object in the bucket `uploads`."""

    def __init__(self, roots: Path, key_id: str, secret: str) -> None:
        super().__init__(roots)
        self.origin = f"https://{DOMAIN}:{S3_PORT}"
        self.signer = boto3.client("s3", "us-east-1", endpoint_url=self.origin, aws_access_key_id=key_id,
                                   aws_secret_access_key=secret, config=Config(signature_version="s3v4"))

    def path_of(self, action: str, number: str) -> str:
        url: str = self.signer.generate_presigned_url(action, {"Bucket": "uploads", "Key": number})
        return url.removeprefix(self.origin)

    @staticmethod
    def content_of(number: str) -> bytes:
        return hashlib.shake_128(number.encode()).digest(OBJECT_BYTES)

    def is_stored(self, connection: http.client.HTTPConnection, number: str) -> bool:
        connection.request("GET", self.path_of("get_object", number))
        return body_of(connection) == self.content_of(number)

    def ask(self, server: Server, method: str, query: str = "") -> list[str]:
        with self.connected(server, S3_PORT) as connection:
            if method == "GET":
                return [one for one in list(self.acknowledged) if self.is_stored(connection, one)] or ["none"]
            connection.request("PUT", self.path_of("put_object", query), self.content_of(query))
            if (status := connection.getresponse().status) != 200:
                raise http.client.HTTPException(status)
            return []


class Payers(ApiClients):
    """Each number is a payment of a server's own coins to an address that gets no other."""

    def __init__(self, roots: Path, token: str) -> None:
        super().__init__(roots)
        self.headers = {"Authorization": f"Bearer {token}"}
        self.tried: list[str] = []

    @staticmethod
    def payee_of(number: str) -> str:
        return hashlib.sha256(number.encode()).hexdigest()

    def is_paid(self, connection: http.client.HTTPConnection, number: str) -> bool:
        connection.request("GET", f"/api/v1/token?address={self.payee_of(number)}", headers=self.headers)
        units = int(json.loads(body_of(connection))["units"])
        require(units in (0, PAYMENT_UNITS), f"payment {number} has paid {units} units")
        return units > 0

    def ask(self, server: Server, method: str, query: str = "") -> list[str]:
        if method == "GET":
            with self.connected(server, ADMIN_PORT) as connection:
                return [one for one in list(self.tried) if self.is_paid(connection, one)] or ["none"]
        self.tried.append(query)
        payee = self.payee_of(query)
        code, output = server.attempt(f"quil token transfer {payee} {PAYMENT_UNITS / UNITS} --wait --yes")
        if code != 0:
            raise Unavailable(f"{server.address}: payment {query} ended with {code}: {output.strip()}")
        return []
