"""Ten producers and four consumers of a FIFO queue. Arguments: messages of each producer, then the gateways.

Prints a line after 30 % and after 60 % of them are sent, for the leader and then for all nodes to be killed. The
producers continue meanwhile, but wait at 50 % and at 80 % until that many nodes have refused a connection. Fails
unless all came, each group in its order, no message under two ids although batches are sent twice, and none after its
deletion. A message whose deletion was lost comes again, with its id. The client is its own: an SDK takes more of the
processor than the nodes do."""
import collections
import hashlib
import hmac
import http.client
import itertools
import json
import os
import random
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

each, groups = int(sys.argv[1]), [str(group) for group in range(10)]
hosts = [gateway.removeprefix("http://") for gateway in sys.argv[2:]]
ids, deleted, lock, batches = {group: [] for group in groups}, {}, threading.Lock(), itertools.count()
own, killed, failed, seen = threading.local(), set(), threading.Event(), collections.Counter()
began = progressed = time.monotonic()
STALL_SECONDS = 240


def signed(host, operation, body):
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {"host": host, "x-amz-date": now, "x-amz-target": "AmazonSQS." + operation}
    names, scope = ";".join(headers), f"{now[:8]}/us-east-1/sqs/aws4_request"
    request = "\n".join(["POST", "/", "", *map(":".join, headers.items()), "", names, hashlib.sha256(body).hexdigest()])
    text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
    key = b"AWS4" + os.environ["AWS_SECRET_ACCESS_KEY"].encode()
    for part in [*scope.split("/"), text]:
        key = hmac.digest(key, part.encode(), "sha256")
    return headers | {"authorization": f"AWS4-HMAC-SHA256 Credential={os.environ['AWS_ACCESS_KEY_ID']}/{scope}, "
                                       f"SignedHeaders={names}, Signature={key.hex()}"}


def call(operation, **arguments):
    body = json.dumps(arguments).encode()
    while time.monotonic() < progressed + STALL_SECONDS and not failed.is_set():
        host = random.choice(hosts)
        line = vars(own).setdefault(host, http.client.HTTPConnection(host, timeout=60))
        try:
            line.request("POST", "/", body, signed(host, operation, body))
            response = line.getresponse()
            answer = json.load(response)
        except (OSError, http.client.HTTPException) as error:
            line.close()
            if isinstance(error, ConnectionRefusedError):
                killed.add(host)
                failed.wait(0.05)
            continue
        if response.status == 200:
            return answer
        assert response.status == 503, answer
        seen["answers of 503"] += 1
    raise TimeoutError({group: len(got) for group, got in ids.items()})


def produce(group):
    for first in range(0, each, 10):
        while len(killed) < (len(hosts) if first >= each * 0.8 else 1 if first >= each * 0.5 else 0):
            call("GetQueueUrl", QueueName=name)
            failed.wait(0.2)
        entries = [{"Id": str(n), "MessageBody": f"{group} {n}", "MessageGroupId": group}
                   for n in range(first, first + 10)]
        answers = [call("SendMessageBatch", QueueUrl=url, Entries=entries) for _ in range(1 if first % 100 else 2)]
        assert answers[0]["Failed"] == [] and answers[0] == answers[-1], answers
        if next(batches) in (each * 3 // 10, each * 6 // 10):
            print("kill", flush=True)


def is_done():
    if any(len(got) < each for got in ids.values()):
        return False
    counts = ["ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"]
    return set(call("GetQueueAttributes", QueueUrl=url, AttributeNames=counts)["Attributes"].values()) == {"0"}


def consume():
    global progressed
    while not is_done():
        asked = time.monotonic()
        messages = call("ReceiveMessage", QueueUrl=url, MaxNumberOfMessages=10, WaitTimeSeconds=1).get("Messages", [])
        with lock:
            for message in messages:
                group, n = message["Body"].split()
                assert int(n) <= len(ids[group]), f"{message} overtook {len(ids[group])}"
                if int(n) == len(ids[group]):
                    ids[group].append(message["MessageId"])
                    progressed = time.monotonic()
                else:
                    seen["received again"] += 1
                assert ids[group][int(n)] == message["MessageId"], f"{message} is there twice"
                assert deleted.get(message["MessageId"], asked) >= asked, f"{message} was deleted"
        if messages:
            done = call("DeleteMessageBatch", QueueUrl=url, Entries=[
                {"Id": one["MessageId"], "ReceiptHandle": one["ReceiptHandle"]} for one in messages])["Successful"]
            deleted.update(dict.fromkeys([one["Id"] for one in done], time.monotonic()))


name = f"{uuid.uuid4()}.fifo"
url = call("CreateQueue", QueueName=name, Attributes={
    "FifoQueue": "true", "ContentBasedDeduplication": "true", "VisibilityTimeout": "8"})["QueueUrl"]
with ThreadPoolExecutor(14) as pool:
    work = [pool.submit(produce, group) for group in groups] + [pool.submit(consume) for _ in range(4)]
    for one in work:
        one.add_done_callback(lambda ended: ended.exception() and failed.set())
faults = [one.exception() for one in work if one.exception()]
assert not faults, faults
call("DeleteQueue", QueueUrl=url)
print(sum(map(len, ids.values())), f"messages in {time.monotonic() - began:.0f} s;", dict(seen))
