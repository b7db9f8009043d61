"""Clients that keep a constant amount of live data, and check that nothing acknowledged is lost."""
import base64
import json
import random
import urllib.parse
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

import boto3
import botocore.config
import botocore.exceptions

from network import ADMIN, APPS, GATEWAY, NODES, Unavailable, port_of, request, require, sql, wait_for

KEYS = 100
TIMEOUT = 30


class Aws:
    def __init__(self, service: str, key: Sequence[str]) -> None:
        settings = botocore.config.Config(retries={"total_max_attempts": 1}, read_timeout=TIMEOUT, proxies={})
        self.clients = {
            node: boto3.client(service, "us-east-1", endpoint_url=f"http://127.0.0.1:{port_of(node, GATEWAY)}",
                               aws_access_key_id=key[0], aws_secret_access_key=key[1], config=settings)
            for node in NODES}

    def call(self, node: str, action: Callable[[Any], Any]) -> Any:
        """Only a server's error or a broken connection is expected."""
        try:
            return action(self.clients[node])
        except botocore.exceptions.ClientError as error:
            require(error.response["ResponseMetadata"]["HTTPStatusCode"] >= 500, f"{node}: {error}")
            raise Unavailable(str(error)) from error
        except botocore.exceptions.BotoCoreError as error:
            raise Unavailable(str(error)) from error


class Registers(ABC):
    """Overwrites a fixed set of keys with rising numbers, and reads each before it does."""

    def __init__(self) -> None:
        self.number, self.acknowledged = 0, 0
        self.latest: dict[int, int] = {}
        self.unknown: set[tuple[int, int]] = set()  # These writes may take effect at any later time.

    @abstractmethod
    def write(self, node: str, key: int, number: int) -> None: ...

    @abstractmethod
    def read(self, node: str, key: int) -> list[int]: ...

    def step(self) -> None:
        self.number += 1
        key = self.number % KEYS
        if key in self.latest:
            self.check(random.choice(NODES), key)
        self.unknown.add((key, self.number))
        self.write(random.choice(NODES), key, self.number)
        self.unknown.remove((key, self.number))
        self.latest[key] = self.number
        self.acknowledged += 1

    def check(self, node: str, key: int) -> bool:
        found = self.read(node, key)
        require(len(found) == 1 and (found[0] == self.latest[key] or (key, found[0]) in self.unknown),
                f"{type(self).__name__}: {node} has {found} for key {key}, but {self.latest[key]} was acknowledged")
        return True

    def check_all(self) -> None:
        for node in NODES:
            for key in self.latest:
                wait_for(f"key {key} through {node}", partial(self.check, node, key))


class Objects(Registers):
    def __init__(self, key: Sequence[str]) -> None:
        super().__init__()
        self.s3 = Aws("s3", key)

    @staticmethod
    def content(key: int, number: int) -> bytes:
        size = 1_200_000 if key % 25 == 0 else 70_000 if key % 5 == 0 else 700
        return b"%10d" % number + random.Random(number).randbytes(size)

    def write(self, node: str, key: int, number: int) -> None:
        self.s3.call(node, lambda s3: s3.put_object(Bucket="soak", Key=str(key), Body=self.content(key, number)))

    def read(self, node: str, key: int) -> list[int]:
        body = self.s3.call(node, lambda s3: s3.get_object(Bucket="soak", Key=str(key))["Body"].read())
        require(body == self.content(key, int(body[:10])), f"object {key} is corrupt through {node}")
        return [int(body[:10])]


class Graph(Registers):
    def __init__(self, key: Sequence[str]) -> None:
        super().__init__()
        self.headers = {"Authorization": f"Basic {base64.b64encode(':'.join(key).encode()).decode()}",
                        "Content-Type": "application/x-www-form-urlencoded",
                        "Accept": "application/sparql-results+json"}

    def send(self, node: str, options: str, **form: str) -> bytes:
        body = urllib.parse.urlencode(form)
        return request(port_of(node, ADMIN), f"/api/v1/sparql{options}", body, self.headers, TIMEOUT)

    def write(self, node: str, key: int, number: int) -> None:
        start = f"<urn:key:{key}> <urn:number>"
        self.send(node, "?atomic=true", update=f"DELETE WHERE {{ {start} ?n }}; INSERT DATA {{ {start} {number} }}")

    def read(self, node: str, key: int) -> list[int]:
        answer = json.loads(self.send(node, "", query=f"SELECT ?n {{ <urn:key:{key}> <urn:number> ?n }}"))
        return [int(row["n"]["value"]) for row in answer["results"]["bindings"]]


class Database(Registers):
    def write(self, node: str, key: int, number: int) -> None:
        sql(node, "create table if not exists soak (key primary key, number)",
            f"replace into soak values ({key}, {number})", timeout=TIMEOUT)

    def read(self, node: str, key: int) -> list[int]:
        _, [rows] = sql(node, f"select number from soak where key = {key}", timeout=TIMEOUT)
        return [number for number, in rows]


class Queue:
    def __init__(self, key: Sequence[str]) -> None:
        self.sqs = Aws("sqs", key)
        self.url = wait_for("the queue", self.create)
        self.number, self.acknowledged = 0, 0
        self.unreceived: set[int] = set()

    def call(self, action: Callable[[Any], Any]) -> Any:
        return self.sqs.call(random.choice(NODES), action)

    def create(self) -> str:
        return str(self.call(lambda sqs: sqs.create_queue(QueueName="soak"))["QueueUrl"])

    def step(self) -> None:
        self.number += 1
        self.call(lambda sqs: sqs.send_message(QueueUrl=self.url, MessageBody=str(self.number)))
        self.unreceived.add(self.number)
        self.acknowledged += 1
        # The backlog spans kills and upgrades.
        if len(self.unreceived) > KEYS:
            self.receive()

    def receive(self) -> bool:
        batch = self.call(lambda sqs: sqs.receive_message(QueueUrl=self.url, MaxNumberOfMessages=10))
        for message in batch.get("Messages", []):
            self.unreceived.discard(int(message["Body"]))
            self.delete(message["ReceiptHandle"])
        return not self.unreceived

    def delete(self, receipt: str) -> None:
        self.call(lambda sqs: sqs.delete_message(QueueUrl=self.url, ReceiptHandle=receipt))

    def check_all(self) -> None:
        wait_for("the acknowledged messages", self.receive)


class Stack:
    """Each number becomes a row in PostgreSQL, an entry in Redis and a file. Unlike the others, this data grows."""

    def __init__(self) -> None:
        self.number, self.acknowledged = 0, 0
        self.written: set[int] = set()

    @staticmethod
    def call(path: str, body: str | None = None) -> bytes:
        return request(port_of(random.choice(NODES), APPS), path, body, {"Host": "notes.localhost"}, TIMEOUT)

    def step(self) -> None:
        self.number += 1
        self.call("/", str(self.number))
        self.written.add(self.number)
        self.acknowledged += 1

    def check_all(self) -> None:
        stores = json.loads(wait_for("the stack", lambda: self.call("/all")))
        for name, numbers in zip(("rows", "entries", "files"), stores, strict=True):
            lost = self.written - set(numbers)
            require(not lost, f"the stack lost the {name} {sorted(lost)}")


Workload = Registers | Queue | Stack
