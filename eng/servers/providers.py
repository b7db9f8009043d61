"""Stand-ins for the DNS, the CA and the S3 provider, on a bridge that has no route to anything else."""
import email.utils
import http.server
import json
import os
import ssl
import subprocess
import threading
import time
from pathlib import Path

from machines import Computer, address_of, ip
from network import Unavailable, request, wait_for

ADDRESS = address_of(100)
DNS_CONTROL_PORT = 8055
DIRECTORY = "https://ca.example.net:14000/dir"
DIRECTORY_AN_HOUR_AHEAD = "https://ca.example.net:14001/dir"
BUCKET_KEY = {"AWS_ACCESS_KEY_ID": "drill", "AWS_SECRET_ACCESS_KEY": "only-for-the-drill"}


class DirectoryAnHourAhead(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = b'{"newOrder": ""}'
        self.send_response_only(200)
        self.send_header("Date", email.utils.formatdate(time.time() + 3600, usegmt=True))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Providers(Computer):
    """They end with the drill's PID namespace."""

    def __init__(self, work: Path) -> None:
        super().__init__(work / "providers")
        self.certificate, self.roots = self.folder / "public.crt", self.folder / "roots.pem"
        ip("link set lo up", "link add name lan address 02:00:00:00:00:01 up type bridge",
           f"address add {ADDRESS}/24 dev lan")
        self.start_dns(work / "resolv.conf")
        self.start_ca()

    def start_dns(self, settings: Path) -> None:
        settings.write_text(f"nameserver {ADDRESS}\n")
        subprocess.run(["mount", "--bind", settings, "/etc/resolv.conf"], check=True)
        self.dns = self.start(f"pebble-challtestsrv -dns01 {ADDRESS}:53 -management 127.0.0.1:{DNS_CONTROL_PORT} "
                              "-defaultIPv6= -http01= -https01= -tlsalpn01= >dns.log 2>&1")
        wait_for("the DNS", lambda: self.point_domain_at(ADDRESS))
        for host in ("ca.example.net", "s3.example.net", "mail.example.net", "hooks.example.net"):
            request(DNS_CONTROL_PORT, "/add-a", json.dumps({"host": host, "addresses": [ADDRESS]}).encode())

    def point_domain_at(self, address: str) -> bool:
        try:
            request(DNS_CONTROL_PORT, "/set-default-ipv4", json.dumps({"ip": address}).encode())
        except Unavailable:
            return False
        return True

    def start_ca(self) -> None:
        self.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout private.key "
                 "-out public.crt -subj /CN=providers -addext 'subjectAltName=DNS:*.example.net' 2>/dev/null")
        settings = {"listenAddress": f"{ADDRESS}:14000", "managementListenAddress": f"{ADDRESS}:15000",
                    "certificate": "public.crt", "privateKey": "private.key", "httpPort": 80}
        (self.folder / "pebble.json").write_text(json.dumps({"pebble": settings}))
        self.start(f"PEBBLE_VA_NOSLEEP=1 pebble -strict -config pebble.json -dnsserver {ADDRESS}:53 >pebble.log 2>&1")
        self.fetch("-o roots.pem https://ca.example.net:15000/roots/0")
        os.environ["SSL_CERT_FILE"] = str(self.roots)
        self.run("cat public.crt >>roots.pem")

    def start_directory_an_hour_ahead(self) -> None:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, self.folder / "private.key")
        server = http.server.HTTPServer((ADDRESS, 14001), DirectoryAnHourAhead)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def start_bucket(self) -> None:
        if (self.folder / "objects").exists():
            return
        user, password = BUCKET_KEY.values()
        os.environ.update(BUCKET_KEY)
        self.run("mkdir -p objects/backups tls; cp public.crt private.key tls")
        self.start(f"MINIO_ROOT_USER={user} MINIO_ROOT_PASSWORD={password} MINIO_UPDATE=off MINIO_BROWSER=off "
                   f"minio server --address {ADDRESS}:443 --certs-dir tls objects >minio.log 2>&1")
        self.fetch("https://s3.example.net/minio/health/cluster")

    def fetch(self, arguments: str) -> None:
        self.run(f"curl -s --fail --retry 120 --retry-delay 1 --retry-all-errors --cacert public.crt {arguments}")

    def orders(self) -> int:
        return (self.folder / "pebble.log").read_text().count("Added order")
