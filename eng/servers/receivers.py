"""The operator's mailbox, webhook and heartbeat service, and BIND as the domain's name server."""
import email
import hmac
import http.server
import json
import os
import signal
import threading
import time
from pathlib import Path

from machines import Computer
from network import require, say, wait_for
from providers import ADDRESS, Providers

HTTP_PORT = 8080
ZONE = "$TTL 30\n@ SOA ns.example.net. ops.example.net. 1 60 60 600 5\n@ NS ns.example.net.\n"
NAMED = """
include "{folder}/quil.key";
options {{ directory "{folder}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; notify no;
  listen-on {{ {address}; }}; listen-on-v6 {{ none; }}; rrset-order {{ order cyclic; }}; }};
controls {{ }};
zone "example.net" {{ type primary; file "net.zone"; }};
zone "example.org" {{ type primary; file "org.zone"; update-policy {{ grant quil zonesub A AAAA; }}; }};
"""


class NameServer:
    """Takes the place of the providers' DNS. The name `mixed` also has an address that is not the network's."""

    def __init__(self, providers: Providers, addresses: list[str]) -> None:
        self.machine, folder = providers, providers.folder
        records = "".join(f"{name} A {address}\n" for name in "@*" for address in addresses)
        (folder / "org.zone").write_text(f"{ZONE}{records}@ TXT kept\nmixed A {ADDRESS}\nalias CNAME @\n")
        (folder / "net.zone").write_text(f"{ZONE}ns A {ADDRESS}\n* A {ADDRESS}\n")
        (folder / "named.conf").write_text(NAMED.format(folder=folder, address=ADDRESS))
        providers.run("tsig-keygen quil >quil.key")
        self.key = (folder / "quil.key").read_text()
        os.killpg(providers.dns.pid, signal.SIGKILL)
        providers.dns.wait()
        providers.start("named -g -n 1 -c $PWD/named.conf >named.log 2>&1")
        wait_for("BIND", lambda: self.lookup("example.org") == set(addresses))

    def lookup(self, question: str) -> set[str]:
        return set(self.machine.attempt(f"sleep 0.5; dig +short @{ADDRESS} {question}")[1].split())

    def await_addresses(self, addresses: set[str]) -> None:
        wait_for(f"the records {addresses}", lambda: self.lookup("example.org") == addresses)
        require(self.lookup("shop.example.org") == addresses, "the wildcard differs")
        require(self.lookup("mixed.example.org") == {*addresses, ADDRESS}, "another's address has changed")
        require(self.lookup("example.org TXT") == {'"kept"'}, "another record has changed")


class Inbox:
    def __init__(self, providers: Providers, laptop: Computer) -> None:
        self.maildir = providers.folder / "mail/new"
        self.hooks: list[str] = []
        self.beats: list[tuple[float, str]] = []
        self.seen = 0
        providers.start(f"/usr/bin/python3 '{Path(__file__).with_name('mail_server.py')}' {ADDRESS} ops p@ss "
                        ">mail.log 2>&1")
        self.serve_http()
        laptop.run("quil notify add mail --kind smtp --from quil@example.org --to ops@example.org",
                   typed="smtp://ops:p%40ss@mail.example.net")
        url = f"http://hooks.example.net:{HTTP_PORT}/"
        laptop.run("quil notify add pulse --kind heartbeat", typed=url)
        self.key = json.loads(laptop.run("quil notify add hook --kind webhook --quiet -o json", url))["signingKey"]
        wait_for("the mail server", lambda: providers.attempt(f": </dev/tcp/{ADDRESS}/587")[0] == 0)
        laptop.run("quil notify test mail; quil notify test hook")
        self.expect("this is a test")

    def serve_http(self) -> None:
        inbox = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                inbox.beats.append((time.monotonic(), self.client_address[0]))
                self.answer(204)

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"]))
                mac = hmac.new(inbox.key.encode(), f"{self.headers['x-quil-timestamp']}.".encode() + body, "sha256")
                if is_signed := self.headers["x-quil-signature"] == f"sha256={mac.hexdigest()}":
                    inbox.hooks.append(json.loads(body)["text"])
                    say(inbox.hooks[-1])
                self.answer(204 if is_signed else 401)

            def answer(self, status: int) -> None:
                self.send_response_only(status)
                self.end_headers()

        server = http.server.ThreadingHTTPServer((ADDRESS, HTTP_PORT), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def mails(self) -> list[str]:
        files = sorted(self.maildir.iterdir(), key=lambda file: file.stat().st_mtime)
        return [str(email.message_from_bytes(file.read_bytes()).get_payload(decode=True)) for file in files]

    def expect(self, *texts: str) -> None:
        """Requires that the mailbox and the webhook get one new message for each text, and no other."""
        before, self.seen = self.seen, self.seen + len(texts)
        wait_for(f"the messages {texts}", lambda: len(self.hooks) >= self.seen and len(self.mails()) >= self.seen)
        for new in (self.hooks[before:], self.mails()[before:]):
            require(len(new) == len(texts) and all(text in "".join(new) for text in texts), f"not {texts}: {new}")
