"""A minimal asynchronous S3 client. An SDK would take more processor time than the members that it loads."""
import asyncio
import base64
import functools
import hashlib
import hmac
import re
import time
from collections.abc import Iterable
from dataclasses import dataclass

from network import PATIENCE, Unavailable, require

SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date"


@dataclass(frozen=True)
class Credentials:
    key_id: str
    secret: str


@functools.cache
def signing_key(secret: str, scope: str) -> bytes:
    return functools.reduce(
        lambda key, part: hmac.digest(key, part.encode(), "sha256"), scope.split("/"), b"AWS4" + secret.encode())


class Client:
    """One connection. It repeats a request that the server could not answer, and ends the drill at any other error."""

    def __init__(self, port: int, credentials: Credentials) -> None:
        self.port, self.credentials = port, credentials
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None
        self.failures: list[str] = []

    async def request(self, method: str, path: str, body: bytes = b"", query: str = "") -> bytes:
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                async with asyncio.timeout(PATIENCE):
                    return await self._exchange(method, path, body, query)
            except (OSError, EOFError, Unavailable) as error:
                require(time.monotonic() < deadline, f"{method} {path}: {error!r}")
                self.failures.append(repr(error))
                self.close()
                await asyncio.sleep(1)

    async def delete(self, bucket: str, keys: Iterable[str]) -> None:
        objects = "".join(f"<Object><Key>{key}</Key></Object>" for key in keys)
        body = f"<Delete><Quiet>true</Quiet>{objects}</Delete>".encode()
        await self.request("POST", f"/{bucket}", body, "delete=")

    def close(self) -> None:
        if self.streams:
            self.streams[1].close()
        self.streams = None

    async def _exchange(self, method: str, path: str, body: bytes, query: str) -> bytes:
        self.streams = self.streams or await asyncio.open_connection("127.0.0.1", self.port)
        reader, writer = self.streams
        writer.write(self._head(method, path, body, query) + body)
        head = await reader.readuntil(b"\r\n\r\n")
        status, length = int(head[9:12]), re.search(rb"(?i)\ncontent-length: (\d+)", head)
        require(length or status == 204, f"{method} {path}: a response without a length")
        content = await reader.readexactly(int(length[1])) if length else b""
        is_partly_failed = method == "POST" and status == 200 and b"<Error>" in content
        if status >= 500 or is_partly_failed:
            raise Unavailable(f"{status} {content[:400]!r}")
        require(status < 300, f"{method} {path}: {status} {content[:400]!r}")
        return content

    def _head(self, method: str, path: str, body: bytes, query: str) -> bytes:
        date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope, payload = f"{date[:8]}/us-east-1/s3/aws4_request", "UNSIGNED-PAYLOAD"
        headers = [f"host:127.0.0.1:{self.port}", f"x-amz-content-sha256:{payload}", f"x-amz-date:{date}"]
        canonical = "\n".join([method, path, query, *headers, "", SIGNED_HEADERS, payload])
        signed = "\n".join(["AWS4-HMAC-SHA256", date, scope, hashlib.sha256(canonical.encode()).hexdigest()])
        signature = hmac.digest(signing_key(self.credentials.secret, scope), signed.encode(), "sha256").hex()
        headers += [
            f"authorization:AWS4-HMAC-SHA256 Credential={self.credentials.key_id}/{scope},"
            f"SignedHeaders={SIGNED_HEADERS},Signature={signature}",
            f"content-length:{len(body)}",
            f"content-md5:{base64.b64encode(hashlib.md5(body).digest()).decode()}",
        ]
        target = f"{path}?{query}" if query else path
        return "\r\n".join([f"{method} {target} HTTP/1.1", *headers, "", ""]).encode()
