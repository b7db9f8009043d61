"""Lambda functions on Python, Node.js and a custom runtime. Arguments: the gateways of the nodes."""
import base64
import concurrent.futures
import http.client
import io
import json
import sys
import urllib.parse
import uuid
import zipfile

import boto3
import botocore.config
import botocore.exceptions

unique = "r" + uuid.uuid4().hex[:8]
created = []
PYTHON = """
import decimal, logging, os, time
calls = 0
def run(event, context):
    global calls
    calls += 1
    return eval(event)
"""
REPORTER = """
import boto3, json, os
sqs = boto3.client("sqs", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
def run(event, context):
    record = event.get("Records", [{}])[0]
    if record.get("attributes", {}).get("ApproximateReceiveCount") == "1":
        return {"batchItemFailures": [{"itemIdentifier": record["messageId"]}]}
    if "rawPath" in event:
        return {"statusCode": 201, "cookies": ["a=1"], "body": event["queryStringParameters"]["q"] + event["body"]}
    if "create" in event:
        sqs.create_queue(QueueName=event["create"])
    sqs.send_message(QueueUrl=os.environ["OUT"], MessageBody=json.dumps(record or event))
"""
NODE = """
const { createHash } = require("node:crypto");
let calls = 0;
exports.run = (event, context, callback) => { calls++; return eval(event); };
exports.nested = { run: async () => "nested" };
"""
SHELL = """#!/bin/sh
api=http://$AWS_LAMBDA_RUNTIME_API/2018-06-01/runtime/invocation
while curl -sf -D /tmp/head -o /tmp/event $api/next; do
  id=$(sed -n 's/^Lambda-Runtime-Aws-Request-Id: \\([0-9a-f-]*\\).*/\\1/p' /tmp/head)
  curl -sf -o /dev/null -X POST -T - $api/$id/response </tmp/event
done
"""


def client(service, endpoint=sys.argv[1], key=None):
    config = botocore.config.Config(read_timeout=300, retries={"total_max_attempts": 1})
    return boto3.client(service, endpoint_url=endpoint, config=config,
        aws_access_key_id=key and key["AccessKeyId"], aws_secret_access_key=key and key["SecretAccessKey"])


def archive(files):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w") as packed:
        for path, text in files.items():
            packed.writestr(path, text)
            packed.getinfo(path).external_attr = 0o755 << 16
    return buffer.getvalue()


def create(runtime, files, through=None, **settings):
    name = f"{unique}_{len(created)}"
    (through or api).create_function(FunctionName=name, Runtime=runtime, Code={"ZipFile": archive(files)},
        **{"Handler": "main.run", "Role": "none", "Timeout": 120} | settings)
    created.append(name)
    return name


def invoke(name, event, through=None, fails=False, **more):
    response = (through or api).invoke(FunctionName=name, Payload=json.dumps(event), **more)
    result = json.load(response["Payload"])
    assert ("FunctionError" in response) == fails, (event, result)
    return base64.b64decode(response["LogResult"]).decode() if "LogType" in more else result


def expect_errors(name, kinds):
    for event, kind in kinds.items():
        assert (error := invoke(name, event, fails=True))["errorType"] == kind, (event, error)


def refused(cause, call, *arguments, **named):
    try:
        call(*arguments, **named)
    except botocore.exceptions.ClientError as error:
        assert cause in str(error), error
    else:
        raise AssertionError(f"not refused: {cause}")


def policy(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


def python():
    name = create("python3.12", {"app/main.py": PYTHON, "broken.py": "import absent"}, Handler="app.main.run",
        Publish=True)
    for node in nodes:
        assert [invoke(name, "calls", node) for _ in range(3)] == [1, 2, 3]
    assert invoke(name, "context.function_name, os.getcwd(), decimal.Decimal('1.5')") == [name, "/var/task", 1.5]
    assert "one\n[WARNING] two\nEND" in invoke(name, "print('one'), logging.warning('two')", LogType="Tail")
    assert len(invoke(name, repr("x" * 5_000_000))) == 5_000_000
    assert "app/main.py" in invoke(name, "1 / 0", fails=True)["stackTrace"][0]
    expect_errors(name, {"{1}": "Runtime.MarshalError", "'x' * 7_000_000": "Function.ResponseSizeTooLarge"})
    assert invoke(name, "calls") == 10
    expect_errors(name, {"os._exit(3)": "Runtime.ExitError", "'x' * 2**28, time.sleep(99)": "Runtime.OutOfMemory"})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        assert list(pool.map(lambda n: invoke(name, f"time.sleep(0.2) or {n}"), range(3))) == [0, 1, 2]
    api.update_function_configuration(FunctionName=name, Timeout=1)
    assert "Task timed out after 1.00 seconds" in invoke(name, "time.sleep(99)", fails=True)["errorMessage"]
    api.update_function_configuration(FunctionName=name, Handler="broken.run")
    expect_errors(name, {"": "Runtime.ImportModuleError"})
    assert invoke(name, "context.function_version", Qualifier="1") == "1"


def node():
    name = create("nodejs20.x", {"main.js": NODE})
    assert invoke(name, "Promise.resolve(createHash('md5').digest('hex'))", nodes[-1]).startswith("d41d8")
    assert "late" in invoke(name, "callback(null, 1); setTimeout(console.log, 20, 'late')", LogType="Tail")
    expect_errors(name, {"callback('no')": "string", "null.x": "TypeError", "process.exit(0)": "Runtime.ExitError",
        "new Promise(() => {})": "Runtime.NodeJsExit", "setTimeout(() => null.x)": "TypeError",
        "Promise.reject(1); Promise.resolve()": "Runtime.UnhandledPromiseRejection"})
    assert [invoke(name, "setTimeout(callback, 1, null, calls)") for _ in range(3)] == [1, 2, 3]
    garbage = "for (let end = Date.now() + 1500; Date.now() < end;) kept = new Array(1e6).fill(0.5); kept.length"
    assert invoke(name, garbage) == 1e6
    assert invoke(name, repr("ä" * 500_000)) == "ä" * 500_000
    assert invoke(name, "setInterval(() => {}, 99); context.callbackWaitsForEmptyEventLoop = 0; callback(null, 7)") == 7
    api.update_function_configuration(FunctionName=name, Handler="main.nested.run")
    assert invoke(name, "") == "nested"
    module = "import word from 'dep'; await 0; export const run = async () => word;"
    assert invoke(create("nodejs22.x", {"main.js": module, "package.json": '{"type": "module"}',
        "node_modules/dep/index.js": "module.exports = 'packaged'"}), "") == "packaged"
    refused("Cannot find package 'dep'", create, "nodejs22.x", {"main.mjs": module})


def engines():
    iam.create_user(UserName=unique)
    iam.put_user_policy(UserName=unique, PolicyName="p", PolicyDocument=policy(Action="lambda:*", Resource="*"))
    user = client("lambda", key=iam.create_access_key(UserName=unique)["AccessKey"])
    name = create("nodejs22.x", {"main.js": "exports.run = async () => require('os').EOL"}, user)
    assert "QUIL_ENGINE=node" in invoke(name, "", fails=True)["hint"]
    on_node = {"FunctionName": name, "Environment": {"Variables": {"QUIL_ENGINE": "node"}}}
    refused("administrators", user.update_function_configuration, **on_node)
    refused("administrators", create, "python3.12", {"main.py": PYTHON}, user)
    refused("administrators", create, "nodejs22.x", {"main.js": NODE}, user)
    api.update_function_configuration(**on_node)
    assert invoke(name, "", user) == "\n"
    api.update_function_configuration(FunctionName=name, Environment={"Variables": {}})
    assert invoke(name, "") == "\n"
    api.update_function_configuration(FunctionName=name, Environment={"Variables": {"QUIL_ENGINE": "quickjs"}})
    expect_errors(name, {"": "Error"})


def custom_runtime():
    name = create("provided.al2023", {"bootstrap": SHELL})
    for event in ("first", "x" * 200_000):
        assert invoke(name, event) == event


def roles_and_triggers():
    sqs, s3 = client("sqs"), client("s3")
    out = sqs.create_queue(QueueName=unique + "-out")["QueueUrl"]
    source = sqs.create_queue(QueueName=unique, Attributes={"VisibilityTimeout": "1"})["QueueUrl"]
    arn = sqs.get_queue_attributes(QueueUrl=source, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    trust = policy(Action="sts:AssumeRole", Principal={"Service": "lambda.amazonaws.com"})
    role = iam.create_role(RoleName=unique, AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    iam.put_role_policy(RoleName=unique, PolicyName="p", PolicyDocument=policy(Action="sqs:*", Resource=arn + "*"))
    name = create("python3.12", {"main.py": REPORTER}, Role=role, Environment={"Variables": {"OUT": out}})
    assert "AccessDenied" in invoke(name, {"create": "other-" + unique}, fails=True)["errorMessage"]

    def reported(text):
        for _ in range(9):
            for message in sqs.receive_message(QueueUrl=out, WaitTimeSeconds=20).get("Messages", []):
                sqs.delete_message(QueueUrl=out, ReceiptHandle=message["ReceiptHandle"])
                if text in message["Body"]:
                    return json.loads(message["Body"])
        raise AssertionError(f"never handled: {text}")

    url = urllib.parse.urlsplit(api.create_function_url_config(FunctionName=name, AuthType="NONE")["FunctionUrl"])
    function = api.create_event_source_mapping(FunctionName=name, EventSourceArn=arn)["FunctionArn"]
    connection = http.client.HTTPConnection("127.0.0.1", url.port)
    connection.request("POST", "/?q=a", "b", {"Host": url.netloc, "Content-Type": "text/plain"})
    assert ((response := connection.getresponse()).status, response.read()) == (201, b"ab")
    sqs.send_message(QueueUrl=source, MessageBody="queued")
    assert reported("queued")["eventSourceARN"] == arn
    api.invoke(FunctionName=name, InvocationType="Event", Payload='{"later": 1}')
    assert reported("later") == {"later": 1}
    s3.create_bucket(Bucket=unique)
    s3.put_bucket_notification_configuration(Bucket=unique, NotificationConfiguration={
        "LambdaFunctionConfigurations": [{"LambdaFunctionArn": function, "Events": ["s3:ObjectCreated:*"]}]})
    s3.put_object(Bucket=unique, Key="uploaded", Body=b"")
    assert reported("uploaded")["eventSource"] == "aws:s3"
    s3.put_bucket_notification_configuration(Bucket=unique, NotificationConfiguration={})
    conf = f'bindings.OUT.queue = {unique}-out\ntriggers = [{{ bucket = {unique} }}]'
    create("python3.12", {"main.py": REPORTER, "app.conf": conf})
    for key in "abc":
        s3.put_object(Bucket=unique, Key=key, Body=b"")
    missing = set("abc")
    while missing:
        missing.discard(reported("aws:s3")["s3"]["object"]["key"])


nodes = [client("lambda", endpoint) for endpoint in sys.argv[1:]]
api, iam = nodes[0], client("iam")
try:
    for part in (python, node, engines, custom_runtime, roles_and_triggers):
        part()
finally:
    for each in created:
        api.delete_function(FunctionName=each)
