#!/usr/bin/env python3
"""Real clients use the apps' ports of two members with a host: grpc-js with streams, and Socket.IO by polling on three
instances. Then a browser's view of domains, compression and outages is checked. It needs Node.js and npm.

    eng/proxy.py      see databases/network.py for the variables
"""
import contextlib
import gzip
import http.client
import shutil
import subprocess
from email.message import Message
from pathlib import Path

from databases.network import APPS, HERE, PATIENCE, Network, port_of, require, running, say, wait_for

NODES = ("n1", "n2")
TLS = APPS + 1


class Drill:
    def __init__(self, network: Network) -> None:
        self.network, self.quil = network, network.quil
        self.folder = Path(network.home).parent / "project"
        shutil.copytree(HERE.parents[1] / "tests/Interop/proxy", self.folder)
        subprocess.run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--silent"],
                       cwd=self.folder, check=True)

    def deploy(self, name: str, server: str, settings: str, *flags: str) -> None:
        (self.folder / "app.conf").write_text(f'name = {name}\nprocess.web = "node {server}"\n{settings}\n')
        self.quil("app", "deploy", str(self.folder), "--public", *flags)

    def start(self, *arguments: object) -> subprocess.Popen[str]:
        return subprocess.Popen(["node", *map(str, arguments)], cwd=self.folder, stdout=subprocess.PIPE, text=True)

    def calls(self, app: str) -> str:
        """Returns the name of the machine that runs the app."""
        authority = f"{self.network.home}/keys/tls-ca.pem"
        output_of(self.start("grpc-client.mjs", "calls", f"{app}.localhost", port_of("n1", TLS), authority))
        return [output_of(self.start("grpc-client.mjs", "calls", f"{app}.localhost", port_of(node, APPS)))
                for node in NODES][0]

    def grpc(self) -> None:
        self.deploy("plain", "grpc-server.mjs", "")
        with contextlib.ExitStack() as cleanup:
            pauses = [self.start("grpc-client.mjs", "pause", "plain.localhost", port_of(node, APPS)) for node in NODES]
            for pause in pauses:
                cleanup.callback(pause.kill)
            say(f"gRPC works through each member, with the app on {self.calls('plain')}")
            self.deploy("stored", "grpc-server.mjs", 'database = on\nprocess.health = "/grpc.health.v1.Health/Check"',
                        "--pool", "web")
            say(f"so it does with a database on {self.calls('stored')}")
            held = self.start("grpc-client.mjs", "hold", "stored.localhost", port_of("n2", APPS))
            cleanup.callback(held.kill)
            require(held.stdout and held.stdout.readline() == "open\n", "the stream did not open")
            self.quil("app", "restart", "stored")
            require((status := output_of(held)) == "UNAVAILABLE", f"a restart ended a stream with {status}")
            for pause in pauses:
                output_of(pause)
        say("a restart ends a stream with UNAVAILABLE, and a pause of 65 s ends none")

    def polling(self) -> None:
        for affinity, cookies in (("off", "cookies"), ("cookie", "cookies"), ("address", "none")):
            self.deploy("chat", "polling-server.mjs", f"process.instances = 3\nhttp.affinity = {affinity}")
            ports = [port_of(node, APPS) for node in NODES]
            failed, reached = output_of(self.start("polling-client.mjs", cookies, "chat.localhost", *ports)).split()
            say(f"affinity {affinity}: {failed} of 30 polling clients failed, the others reached {reached} instances")
            require(failed != "0" if affinity == "off" else (failed, reached) == ("0", "3"), "that is unexpected")

    def browser(self) -> None:
        self.quil("app", "domain", "add", "chat", "*.chat.example")
        self.quil("app", "domain", "add", "chat", "www.chat.example", "--redirect-to", "chat.example")
        status, headers, body = visit("ann.chat.example")
        require(status == 200 and gzip.decompress(body) == b"<p>hi" * 50_000, f"the wildcard gives {status}")
        status, headers, body = visit("www.chat.example")
        require((status, headers["Location"]) == (308, "http://chat.example/a?b"), f"the redirect gives {status}")

        for page in ("maintenance", "error"):
            (self.folder / "page.html").write_text(f"<p>{page} é", encoding="utf-8")
            self.quil("app", "page", "set", "chat", page, str(self.folder / "page.html"))
        self.quil("app", "maintenance", "on", "chat")
        require(visit("chat.localhost")[::2] == (503, "<p>maintenance é".encode()), "no maintenance page")
        self.quil("app", "maintenance", "off", "chat")
        require(visit("chat.localhost")[0] == 200, "maintenance mode has not ended")
        self.quil("app", "scale", "chat", "web=0")
        wait_for("the error page", lambda: visit("chat.localhost")[::2] == (503, "<p>error é".encode()))
        say("the wildcard, the redirect, compression and both pages work")


def output_of(client: subprocess.Popen[str]) -> str:
    try:
        output = client.communicate(timeout=PATIENCE)[0]
    finally:
        client.kill()
    require(client.returncode == 0, f"{client.args!r} has failed")
    return output.strip()


def visit(host: str) -> tuple[int, Message, bytes]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port_of("n2", APPS), timeout=PATIENCE)) as browser:
        browser.request("GET", "/a?b", headers={"Host": host, "Accept": "text/html", "Accept-Encoding": "gzip"})
        response = browser.getresponse()
        return response.status, response.headers, response.read()


if __name__ == "__main__":
    with running(app=(), nodes=NODES, flags=("--hosts", "1", "--tls")) as started:
        drill = Drill(started)
        drill.grpc()
        drill.polling()
        drill.browser()
    say("PASSED")
