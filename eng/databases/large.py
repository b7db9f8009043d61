#!/usr/bin/env python3
"""Fills an app's database with incompressible rows, vacuums it and kills its primary. Meanwhile it measures the memory
of the nodes, and the latency of a queue and a key. It needs boto3, and disk space of about 15 times the size.
network.py lists the environment variables."""
import argparse
import contextlib
import re
import statistics
import threading
import time

import boto3
from botocore.config import Config

from network import GATEWAY, NODES, port_of, read_proc, require, running, say, sql, wait_for

STEP_MIB = 16
GROWTH_MAX_MIB = 200
LATENCY_MAX_SECONDS = 5
INSERT = f"""with recursive n(i) as (select 1 union all select i + 1 from n where i < {STEP_MIB * 256})
             insert into items (content) select randomblob(4000) from n"""
SUMMARY = "select count(*), sum(id), max(hex(substr(content, 1, 8))) from items"


class Monitor:
    def __init__(self, network, node):
        keys = dict(re.findall(r"(AWS_\w+)='?([^'\s]+)", network.quil("env")))
        session = boto3.Session(keys["AWS_ACCESS_KEY_ID"], keys["AWS_SECRET_ACCESS_KEY"], region_name="us-east-1")
        options = {"endpoint_url": f"http://127.0.0.1:{port_of(node, GATEWAY)}", "config": Config(proxies={})}
        self.sqs, self.kms = session.client("sqs", **options), session.client("kms", **options)
        self.queue = self.sqs.create_queue(QueueName="drill")["QueueUrl"]
        self.key = self.kms.create_key()["KeyMetadata"]["KeyId"]
        self.pids = [network.pid_of(one) for one in NODES]
        self.samples, self.baseline = [], None
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        while self.pids:
            began = time.monotonic()
            self.sqs.send_message(QueueUrl=self.queue, MessageBody="probe")
            self.kms.encrypt(KeyId=self.key, Plaintext=b"probe")
            resident = re.findall(r"VmRSS:\s*(\d+)", "".join(read_proc(pid, "status") for pid in self.pids))
            self.samples.append((time.monotonic() - began, max(map(int, resident), default=0) // 1024))
            time.sleep(0.2)

    @contextlib.contextmanager
    def phase(self, name, may_elect=False):
        self.samples, began = [], time.monotonic()
        yield
        require(self.thread.is_alive() and self.samples, "the queue or the key failed")
        latencies, memory = zip(*self.samples)
        self.baseline = self.baseline or max(memory)
        say(f"{name}: {time.monotonic() - began:.0f} s; largest node {max(memory)} MiB; a message and an encryption "
            f"took {statistics.median(latencies) * 1000:.0f} ms (median), {max(latencies) * 1000:.0f} ms at most")
        require(max(memory) - self.baseline <= GROWTH_MAX_MIB, "a node's memory grew with the database")
        require(may_elect or max(latencies) <= LATENCY_MAX_SECONDS, "the queue and the key were not responsive")

    def stop(self):
        self.pids = []
        self.thread.join()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=1088, help="in MiB; the default passes SQLite's lock page at 1 GiB")
    steps = parser.parse_args().size // STEP_MIB // 4
    with running() as network:
        primary, _ = sql(NODES[0], "create table items (id integer primary key, content)")
        other = next(node for node in NODES if node != primary)
        monitor = Monitor(network, other)
        for quarter in range(1, 5):
            with monitor.phase(f"fill to {quarter * steps * STEP_MIB} MiB"):
                for _ in range(steps):
                    sql(other, INSERT)
        with monitor.phase("VACUUM"):
            # Without its first rows, every page moves.
            _, (*_, expected) = sql(other, "delete from items where id <= 100", "vacuum", SUMMARY)
        with monitor.phase("failover", may_elect=True):
            network.kill(primary)
            wait_for("the new primary", lambda: sql(other, "select 1"))
        monitor.stop()
        _, found = sql(other, SUMMARY, "pragma integrity_check")
        require(found == [expected, [["ok"]]], f"expected {expected}, but found {found}")
    say("PASSED")


if __name__ == "__main__":
    main()
