#!/usr/bin/env python3
"""Makes the samples of a release. See README.md.

    QUIL='dotnet path/to/quil.dll' generate.py FOLDER [STAGE...]

The stages are grow, join, fill, postgres and pack; all run by default. FOLDER/out gets the result.
"""
import base64
import contextlib
import datetime
import glob
import hashlib
import io
import json
import os
import pathlib
import re
import shlex
import signal
import socket
import struct
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.error
import urllib.request

os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
import boto3
from botocore.config import Config

QUIL = shlex.split(os.environ["QUIL"])
WORK = pathlib.Path(sys.argv[1]).resolve()
PORT = 23600
SNAPSHOT_FRAME = 1024 + 128
PART_BYTES = 1_000_000
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def b64(data):
    return base64.b64encode(data).decode()


def noise(name, size):
    return hashlib.shake_256(name.encode()).digest(size)


def policy(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


def wait(what, condition):
    print("waiting for", what, flush=True)
    failure = None
    for _ in range(900):
        try:
            if condition():
                return
        except OSError as error:
            failure = error
        time.sleep(1)
    raise TimeoutError(f"{what}: {failure}")


class Home:
    """A local network, and the answers that later versions must give for it."""

    def __init__(self, name, nodes):
        self.path, self.nodes = WORK / name, range(1, nodes + 1)
        self.expected = {"s3": [], "admin": [], "table": []}

    def quil(self, *words):
        return subprocess.check_output([*QUIL, *words, "--home", self.path, "--timeout", "300"],
                                       stdin=subprocess.DEVNULL, text=True)

    def init(self, wrapper=()):
        subprocess.check_call([*wrapper, *QUIL, "init", "--nodes", str(len(self.nodes)), "--home", self.path,
                               "--base-port", str(PORT)])

    @contextlib.contextmanager
    def running(self, wrapper=()):
        # The wrapper may exit before its node, so the end of the output pipe tells when the node has stopped.
        processes = [subprocess.Popen(
            [*wrapper, *QUIL, "run", "--allow-write", "--config", self.path / f"n{node}/node.conf"],
            stdout=subprocess.PIPE, start_new_session=True) for node in self.nodes]
        try:
            wait("the nodes", lambda: all(self.request(node, "/readyz") for node in self.nodes))
            yield
        finally:
            for process in processes:
                os.killpg(process.pid, signal.SIGTERM)
            for process in processes:
                process.communicate()

    def request(self, node, path, body=None, kind="application/json"):
        token = (self.path / f"n{node}/admin.token").read_text().strip()
        try:
            return HTTP.open(urllib.request.Request(f"http://127.0.0.1:{PORT + 10 * node - 9}{path}", body, {
                "Authorization": "Bearer " + token, "Content-Type": kind}), timeout=120).read()
        except urllib.error.HTTPError as error:
            raise OSError(f"{path}: {error.code} {error.read()}") from None

    def api(self, path, body=None, node=1):
        return json.loads(self.request(node, "/api/v1/" + path, None if body is None else json.dumps(body).encode()))

    def call(self, operation, **arguments):
        return self.api("os/" + operation, arguments)

    def aws(self, service, key=None, node=1):
        key = key or list(self.root())
        return boto3.client(service, "us-east-1", endpoint_url=f"http://127.0.0.1:{PORT + 10 * node - 10}",
                            aws_access_key_id=key[0], aws_secret_access_key=key[1],
                            config=Config(proxies={}, signature_version="s3v4" if service == "s3" else "v4"))

    def root(self):
        key = {name.lower(): value for name, value in json.loads((self.path / "keys/access.json").read_text()).items()}
        return key["accesskeyid"], key["secretaccesskey"]

    def expect_admin(self, path, body=None, node=1, only=None):
        answer = self.api(path, body, node)
        self.expected["admin"].append({"node": node, "path": path, "body": body,
                                       "answer": {name: answer[name] for name in only or answer}})

    def expect_table(self, operation, **arguments):
        self.expected["table"].append(
            {"operation": operation, "input": arguments, "answer": self.call(operation, **arguments)})

    def expect_object(self, target, body, key=None):
        self.expected["s3"].append({"target": target, "key": key, "sha256": body and hashlib.sha256(body).hexdigest()})

    def save(self):
        # Listings show internal notes among the metadata; later versions need not.
        expected = json.loads(json.dumps(self.expected), object_hook=lambda fields: {
            name: value for name, value in fields.items() if not name.startswith(":x-quil-")})
        (self.path / "expected.json").write_text(json.dumps(expected, indent=1))


def store_users(home):
    home.arn = home.call("iam/CreateUser", UserName="Ada")["User"]["Arn"]
    home.call("iam/PutUserPolicy", UserName="Ada", PolicyName="work", PolicyDocument=policy(
        {"Effect": "Allow", "Action": ["iot:*", "sqs:SendMessage", "scheduler:*"], "Resource": "*"}))
    key = home.call("iam/CreateAccessKey", UserName="Ada")["AccessKey"]
    home.user = [key["AccessKeyId"], key["SecretAccessKey"]]
    home.expect_table("iam/DescribeUsers")
    home.expect_table("iam/GetUser", UserName="Ada")
    home.expect_table("iam/GetUserPolicy", UserName="Ada", PolicyName="work")


def store_keys(home):
    key, message = {"KeyId": "alias/data"}, b64(b"message")
    home.call("kms/CreateKey", AliasName="alias/data", Tags=[{"TagKey": "team", "TagValue": "a"}], Policy=policy(
        {"Effect": "Allow", "Principal": {"AWS": home.arn}, "Action": "kms:DescribeKey", "Resource": "*"}))
    for _ in range(2):
        blob = home.call("kms/Encrypt", **key, Plaintext=message, EncryptionContext={"a": "b"})["CiphertextBlob"]
        home.expect_admin("os/kms/Decrypt", {"CiphertextBlob": blob, "EncryptionContext": {"a": "b"}})
        home.call("kms/RotateKeyOnDemand", **key)
    home.call("kms/EnableKeyRotation", **key)
    home.call("kms/CreateGrant", **key, GranteePrincipal=home.arn, RetiringPrincipal=home.arn, Operations=["Decrypt"])
    for spec, algorithm in ("RSA_2048", "RSASSA_PSS_SHA_256"), ("ECC_NIST_P256", "ECDSA_SHA_256"):
        home.call("kms/CreateKey", AliasName="alias/" + spec, KeySpec=spec, KeyUsage="SIGN_VERIFY")
        signed = {"KeyId": "alias/" + spec, "Message": message, "SigningAlgorithm": algorithm}
        home.expect_admin("os/kms/Verify", {**signed, "Signature": home.call("kms/Sign", **signed)["Signature"]})
    home.call("kms/ScheduleKeyDeletion", KeyId=home.call("kms/CreateKey")["KeyMetadata"]["KeyId"])
    home.expect_table("kms/DescribeKeys")
    for action in "ListAliases", "ListGrants", "GetKeyPolicy", "ListResourceTags", "GetKeyRotationStatus":
        home.expect_table("kms/" + action, **key)


def store_queues(home):
    front = home.arn.replace("iam:", "sqs:us-east-1").removesuffix("user/Ada")
    home.events = front + "events"
    for name, attributes in (("events", {}), ("ticks", {}), ("dead", {}),
                             ("jobs", {"RedrivePolicy": json.dumps({"deadLetterTargetArn": front + "dead"})}),
                             ("orders.fifo", {"FifoQueue": "true", "ContentBasedDeduplication": "true"})):
        home.call("sqs/CreateQueue", QueueName=name, Attributes=attributes, Tags={"team": "a"})
    home.call("sqs/StartMessageMoveTask", SourceArn=front + "dead")
    for name, group in ("jobs", {}), ("orders.fifo", {"MessageGroupId": "g"}):
        for body in "one", "two", "drei ü":
            home.call("sqs/SendMessage", QueueUrl=name, MessageBody=body, **group,
                      MessageAttributes={"n": {"DataType": "Binary", "BinaryValue": b64(body.encode())}})
    home.call("sqs/ReceiveMessage", QueueUrl="jobs", VisibilityTimeout=43200)
    for name in "jobs", "orders.fifo":
        home.expect_table("sqs/PeekMessages", QueueUrl=name)
        home.expect_table("sqs/GetQueueAttributes", QueueUrl=name, AttributeNames=["All"])
        home.expect_table("sqs/ListQueueTags", QueueUrl=name)
    wait("the move task", lambda: "COMPLETED" in str(home.call("sqs/ListMessageMoveTasks", SourceArn=front + "dead")))
    home.expect_table("sqs/ListMessageMoveTasks", SourceArn=front + "dead")
    home.call("scheduler/CreateScheduleGroup", Name="reports")
    home.aws("scheduler", home.user).create_schedule(
        Name="daily", GroupName="reports", ScheduleExpression="rate(1 day)", FlexibleTimeWindow={"Mode": "OFF"},
        Target={"Arn": front + "ticks", "RoleArn": home.arn.replace("user/", "role/"), "Input": "tick"})
    home.expect_table("scheduler/GetSchedule", Name="daily", GroupName="reports")
    home.expect_table("scheduler/ListScheduleGroups")


def store_leases(home):
    home.call("lease/Acquire", Name="backup", Owner="ada", TtlSeconds=86400)
    home.expect_table("lease/List")
    del home.expected["table"][-1]["answer"]["Leases"][0]["SecondsLeft"]
    tasks = [home.call("task/Submit", Data=data, Priority=7)["Id"] for data in ("done", "running", "queued")]
    taken = [home.call("task/Take", Owner="worker", TtlSeconds=86400) for _ in range(2)]
    home.call("task/Finish", Id=taken[0]["Id"], Token=taken[0]["Token"], Result="result")
    for task in tasks:
        home.expect_table("task/Get", Id=task)


def store_mqtt(home):
    def strings(*values):
        return b"".join(struct.pack(">H", len(value)) + value.encode() for value in values)

    with socket.create_connection(("127.0.0.1", PORT + 2), 60) as client, client.makefile("rb") as replies:
        for kind, body, reply in (
                (0x10, strings("MQTT") + bytes([4, 0xC0, 0, 0]) + strings("sensor", *home.user), "20020000"),
                (0x82, b"\0\1" + strings("rooms/#") + b"\1" + strings("$share/g/work") + b"\1", "900400010101")):
            client.sendall(bytes([kind, len(body)]) + body)
            assert replies.read(len(reply) // 2).hex() == reply
    wait("the session", lambda: home.call("ipc/GetSession", ClientId="sensor")["State"] == "Away")
    home.call("ipc/Publish", Topic="rooms/hall", Text="21.5", Retain=True)
    home.call("ipc/Publish", Topic="work", Text="long " * 200)
    home.expect_table("ipc/GetSession", ClientId="sensor")
    home.expect_table("ipc/GetRetained", Topic="rooms/hall")


def store_objects(home):
    s3, other = home.aws("s3"), home.aws("s3", node=home.nodes[-1])
    s3.create_bucket(Bucket="docs")
    s3.put_bucket_policy(Bucket="docs", Policy=policy({
        "Effect": "Allow", "Principal": {"AWS": home.arn}, "Action": "s3:GetObject",
        "Resource": ["arn:aws:s3:::docs/packed", "arn:aws:s3:::docs/sealed"]}))
    s3.put_bucket_tagging(Bucket="docs", Tagging={"TagSet": [{"Key": "team", "Value": "a"}]})
    s3.put_bucket_cors(Bucket="docs", CORSConfiguration={
        "CORSRules": [{"AllowedMethods": ["GET"], "AllowedOrigins": ["*"]}]})
    s3.put_bucket_lifecycle_configuration(Bucket="docs", LifecycleConfiguration={
        "Rules": [{"ID": "old", "Status": "Enabled", "Filter": {"Prefix": "old/"}, "Expiration": {"Days": 30}}]})
    s3.put_bucket_notification_configuration(Bucket="docs", NotificationConfiguration={
        "QueueConfigurations": [{"QueueArn": home.events, "Events": ["s3:ObjectCreated:*"]}]})
    for client, key, size, more in (
            (s3, "packed", 500, {"Metadata": {"by": "ada"}, "Tagging": "a=1", "ContentType": "text/x-sample"}),
            (other, "file", 40_000, {}), (s3, "deleted", 10, {}),
            (other, "sealed", 600, {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "alias/data"})):
        client.put_object(Bucket="docs", Key=key, Body=noise(key, size), **more)
        home.expect_object("docs/" + key, None if key == "deleted" else noise(key, size))
        home.expect_object("docs/" + key, noise(key, size) if key in ("packed", "sealed") else None, home.user)
    s3.delete_object(Bucket="docs", Key="deleted")
    for key in "completed", "open":
        upload = {"Bucket": "docs", "Key": key}
        upload["UploadId"] = s3.create_multipart_upload(**upload)["UploadId"]
        part = {"PartNumber": 1, "ETag": s3.upload_part(**upload, PartNumber=1, Body=noise(key, 3000))["ETag"]}
        if key == "completed":
            s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [part]})
            home.expect_object("docs/completed", noise(key, 3000))
    home.expected["upload"] = {**upload, **part, "Size": 3000}
    s3.create_bucket(Bucket="vault", ObjectLockEnabledForBucket=True)
    for client, body, lock in (
            (s3, b"held", {"ObjectLockLegalHoldStatus": "ON"}),
            (other, b"retained", {"ObjectLockMode": "COMPLIANCE",
                                  "ObjectLockRetainUntilDate": datetime.datetime(2100, 1, 1)})):
        version = client.put_object(Bucket="vault", Key="note", Body=body, **lock)["VersionId"]
        home.expect_object("vault/note?versionId=" + version, body)
    s3.delete_object(Bucket="vault", Key="note")
    home.expect_object("vault/note", None)
    for path in "bucket?name=docs", "bucket?name=vault", "objects?bucket=docs", "versions?bucket=vault":
        home.expect_admin(path)


def add_statements(home, lines):
    home.request(1, "/api/v1/graphs", "\n".join(lines).encode(), "application/n-quads")


def store_everything(home):
    for store in store_users, store_keys, store_queues, store_leases, store_mqtt, store_objects:
        store(home)
    add_statements(home, ['<urn:city> <urn:name> "Köln"@de <urn:places> .', "<urn:a> <urn:knows> <urn:b> .",
                          "<urn:a> <urn:knew> <urn:c> ."])
    home.request(1, "/api/v1/sparql/update", b"DELETE DATA { <urn:a> <urn:knew> <urn:c> }",
                 "application/sparql-update")
    home.expected["time"] = int(time.time() * 1000)


def record_statements(home):
    lines = sorted(home.request(1, "/api/v1/graphs?format=nq").splitlines())
    home.expected["statements"] = {"count": len(lines), "sha256": hashlib.sha256(b"\n".join(lines)).hexdigest()}


def grow():
    """A chain that is long enough for a snapshot. Its clock starts in the past and runs fast."""
    home = Home("sqlite", 1)
    home.init(["faketime", "-f", "-2d"])
    with home.running(["faketime", "-f", "-2d x8"]):
        wait("a chain snapshot", lambda: home.api("frames/head")["number"] > SNAPSHOT_FRAME)


def join():
    home = Home("sqlite", 2)
    home.init()
    with home.running():
        home.quil("shard", "join", "--node", "n2")
        home.quil("token", "claim")
        home.quil("token", "transfer", home.api("token", node=2)["address"], "2.5")


def fill():
    home = Home("sqlite", 2)
    with home.running():
        store_everything(home)
        wait("the contact", lambda: home.api("chat/conversation?with=n2"))
        home.quil("chat", "create", "club", "n2")
        chats = (1, "n2", "n1"), (2, "n1", "n2"), (1, "club", "club"), (2, "club", "club")
        for node, name, there in chats:
            text = f"from n{node} to {name}"
            home.api("chat/send", {"with": name, "text": text}, node)
            wait(text, lambda text=text, there=there, node=node:
                 text in str(home.api(f"chat/lines?with={there}&after=0", node=3 - node)))
        home.quil("shard", "split")
        # Many small statements cause shard snapshots, and large ones a flush to LSM files.
        add_statements(home, (f'<urn:item:{n}> <urn:number> "{n}" <urn:items> .' for n in range(1600)))
        for batch in range(100):
            if list(home.path.glob("n1/data/index/shelves/*/*.atoms")):
                break
            add_statements(home, (f'<urn:text> <urn:has> "{batch} {n} {"x" * 16000}" .' for n in range(20)))
        wait("the LSM manifests", lambda: all(
            list(home.path.glob(f"n{node}/data/index/shelves/*/list")) for node in home.nodes))
        record_statements(home)
        for node, name, _ in chats:
            home.expect_admin(f"chat/lines?with={name}&after=0", node=node)
        for node in home.nodes:
            home.expect_admin("token/coins", node=node, only=["items"])
            for number in 1, SNAPSHOT_FRAME, home.api("frames/head")["number"] - 24:
                home.expect_admin(f"frames/{number}", node=node, only=["number", "selector"])
        home.expected["head"] = home.api("frames/head")["number"]
        home.save()


def postgres():
    home = Home("postgres", 1)
    home.init()
    programs = sorted(glob.glob("/usr/lib/postgresql/*/bin/"))[-1]
    with tempfile.TemporaryDirectory() as folder:
        def run(program, *words):
            return subprocess.check_output([programs + program, *words], cwd=folder, text=True,
                                           user="postgres" if os.getuid() == 0 else None)

        if os.getuid() == 0:
            subprocess.check_call(["chown", "postgres", folder])
        run("initdb", "-D", "data", "-U", "quil", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync")
        run("pg_ctl", "start", "-D", "data", "-w", "-l", "log", "-o", f"-k {folder} -c listen_addresses=")
        try:
            with open(home.path / "n1/node.conf", "a") as settings:
                settings.write('quil.journal { store = postgres, '
                               f'postgres {{ host = "{folder}", database = postgres }} }}\n')
            with home.running():
                store_everything(home)
                record_statements(home)
                home.expect_admin("frames/1", only=["number", "selector"])
                home.expected["head"] = home.api("frames/head")["number"]
                home.save()
            (home.path / "export.jsonl").write_text(home.quil("journal", "export"))
            dump = run("pg_dump", "-h", folder, "-U", "quil", "--inserts", "postgres")
            (home.path / "journal.sql").write_text(re.sub(r"(?m)^\\.*\n", "", dump))
        finally:
            run("pg_ctl", "stop", "-D", "data", "-m", "fast")


def pack():
    """Brotli's window is large enough to store only once what both nodes have."""
    (WORK / "out").mkdir(exist_ok=True)
    for name in "sqlite", "postgres":
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w") as tar:
            for path in sorted((WORK / name).rglob("*"), key=lambda path: (path.name, path)):
                if path.is_file() and path.suffix not in (".conf", ".log", ".token", ".lock"):
                    data, entry = path.read_bytes(), tarfile.TarInfo(str(path.relative_to(WORK / name)))
                    assert bytes(WORK) not in data, f"{path} contains a path of this machine"
                    entry.size, entry.mode, entry.mtime = len(data), 0o600, int(path.stat().st_mtime)
                    tar.addfile(entry, io.BytesIO(data))
        packed = subprocess.check_output(["node", "-e", """
            const { BROTLI_PARAM_QUALITY: quality, BROTLI_PARAM_LGWIN: window } = zlib.constants;
            process.stdin.pipe(zlib.createBrotliCompress({ params: { [quality]: 9, [window]: 24 } }))
                .pipe(process.stdout)"""], input=archive.getvalue())
        for index, start in enumerate(range(0, len(packed), PART_BYTES)):
            (WORK / f"out/{name}.tar.br.{index:02}").write_bytes(packed[start:start + PART_BYTES])


if __name__ == "__main__":
    for stage in grow, join, fill, postgres, pack:
        if stage.__name__ in sys.argv[2:] or not sys.argv[2:]:
            stage()
