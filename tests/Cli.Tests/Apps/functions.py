"""The Lambda API through three nodes. Arguments: their gateways."""
import base64
import hashlib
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

unique = "f" + uuid.uuid4().hex[:8]
name = "My_" + unique
here = {"FunctionName": name}
settings = {"Runtime": "nodejs22.x", "Handler": "index.handler", "Role": "none", "Timeout": 60}
SOURCE = """
export async function handler(event, context) {
  console.log("called");
  if (event.fail) throw new TypeError("as requested");
  if (event.rawPath) return { statusCode: 201, body: event.rawPath };
  const report = event.report ?? event.Records?.[0].body ?? event.Records?.[0].s3.object.key;
  if (report) await context.env.OUT.send({ report, code: CODE });
  return { code: CODE, color: process.env.COLOR, version: context.functionVersion, size: event.text?.length };
}"""


def client(service, node=0, key=None):
    return boto3.client(service, endpoint_url=sys.argv[1 + node], config=botocore.config.Config(read_timeout=300),
        aws_access_key_id=key and key["AccessKeyId"], aws_secret_access_key=key and key["SecretAccessKey"])


def archive(code):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w") as files:
        files.writestr("index.mjs", f"const CODE = {code};{SOURCE}")
        files.writestr("app.conf", f"bindings.OUT.queue = {unique}-out")
    return buffer.getvalue()


def refused(expected, call, **arguments):
    try:
        call(**here | arguments)
    except botocore.exceptions.ClientError as error:
        assert error.response["Error"]["Code"] == expected + "Exception", error
        return str(error)
    raise AssertionError(f"not refused: {expected}")


def invoke(node, event=None, **more):
    response = node.invoke(**here | more, Payload=json.dumps({} if event is None else event))
    assert "FunctionError" not in response, response["Payload"].read()
    return json.load(response["Payload"])


def reported(text):
    """The code that handled an event. Delivery is at least once, so other reports are skipped."""
    for _ in range(6):
        for message in sqs.receive_message(QueueUrl=out, WaitTimeSeconds=20).get("Messages", []):
            sqs.delete_message(QueueUrl=out, ReceiptHandle=message["ReceiptHandle"])
            if (body := json.loads(message["Body"]))["report"] == text:
                return body["code"]
    raise AssertionError(f"never handled: {text}")


def create():
    code = {"ZipFile": archive(1)}
    for wrong, cause in (({"Runtime": "java21"}, "QuickJS"), ({"Handler": "main.run"}, "main.js")):
        assert cause in refused("InvalidParameterValue", one.create_function, **settings | wrong, Code=code)
    made = one.create_function(**here, **settings, Code=code, Publish=True, Tags={"a": "1", "b": "2", "c": "3"},
        Environment={"Variables": {"COLOR": "red"}}, Architectures=["arm64"])
    assert made["Architectures"] == ["arm64"]
    assert "CodeSigningConfigArn" not in two.get_function_code_signing_config(**here)
    assert base64.b64decode(made["CodeSha256"]) == hashlib.sha256(code["ZipFile"]).digest()
    two.get_waiter("function_active_v2").wait(**here)
    refused("ResourceConflict", two.create_function, **settings, Code=code)
    refused("ResourceNotFound", two.invoke, FunctionName=name.lower())
    pages = three.get_paginator("list_functions").paginate(PaginationConfig={"PageSize": 1})
    assert list(pages.search("Functions[].FunctionName")).count(name) == 1
    two.untag_resource(Resource=made["FunctionArn"], TagKeys=["a", "b"])
    assert three.list_tags(Resource=made["FunctionArn"])["Tags"] == {"c": "3"}
    return made["FunctionArn"]


def calls():
    assert invoke(two, FunctionName=arn) == {"code": 1, "color": "red", "version": "$LATEST"}
    assert invoke(two, {"text": "x" * 5_000_000})["size"] == 5_000_000
    failed = three.invoke(**here, Payload='{"fail": true}', LogType="Tail")
    assert (failed["FunctionError"], json.load(failed["Payload"])["errorType"]) == ("Unhandled", "TypeError")
    assert b"called" in base64.b64decode(failed["LogResult"])
    assert one.invoke(**here, InvocationType="DryRun")["StatusCode"] == 204
    assert one.invoke(**here, InvocationType="Event", Payload='{"report": "later"}')["StatusCode"] == 202
    assert reported("later") == 1
    refused("InvalidRequestContent", one.invoke, Payload="{")
    refused("RequestTooLarge", one.invoke, Payload=json.dumps("x" * (6 << 20)))
    refused("RequestTooLarge", one.invoke, InvocationType="Event", Payload=json.dumps("x" * (1 << 20)))


def updates():
    assert "index.mjs:1" in refused("InvalidParameterValue", one.update_function_code, ZipFile=archive("("))
    s3.put_object(Bucket=unique, Key="code.zip", Body=archive(2))
    two.update_function_code(**here, S3Bucket=unique, S3Key="code.zip")
    refused("PreconditionFailed", one.update_function_configuration, RevisionId="0", Timeout=9)
    three.update_function_configuration(**here, Environment={"Variables": {"COLOR": "blue"}}, Layers=[])
    assert invoke(three) == {"code": 2, "color": "blue", "version": "$LATEST"}
    one.create_alias(**here, Name="stable", FunctionVersion="1")
    assert invoke(two, Qualifier="stable") == {"code": 1, "color": "red", "version": "1"}


def mappings():
    url = sqs.create_queue(QueueName=unique)["QueueUrl"]
    source = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    refused("InvalidParameterValue", one.create_event_source_mapping, EventSourceArn=source + "-missing")
    made = one.create_event_source_mapping(FunctionName=name + ":stable", EventSourceArn=source)
    tagged = arn.split("function:")[0] + "event-source-mapping:" + made["UUID"]
    one.tag_resource(Resource=tagged, Tags={"m": "1"})
    assert two.list_tags(Resource=tagged)["Tags"] == {"m": "1"}
    assert made["FunctionResponseTypes"] == []
    mapping = made["UUID"]
    sqs.send_message(QueueUrl=url, MessageBody="queued")
    assert reported("queued") == 1
    two.update_event_source_mapping(UUID=mapping, Enabled=False)
    assert [found["State"] for found in three.list_event_source_mappings(**here)["EventSourceMappings"]] == ["Disabled"]
    one.delete_event_source_mapping(UUID=mapping)
    assert three.list_event_source_mappings(EventSourceArn=source)["EventSourceMappings"] == []
    sqs.delete_queue(QueueUrl=url)


def bucket_events():
    s3.put_bucket_notification_configuration(Bucket=unique, NotificationConfiguration={
        "LambdaFunctionConfigurations": [{"LambdaFunctionArn": arn, "Events": ["s3:ObjectCreated:*"]}]})
    s3.put_object(Bucket=unique, Key="uploaded", Body=b"")
    assert reported("uploaded") == 2


def urls():
    url = urllib.parse.urlsplit(one.create_function_url_config(**here, AuthType="NONE")["FunctionUrl"])

    def get():
        connection = http.client.HTTPConnection("127.0.0.1", url.port)
        connection.request("GET", "/path", headers={"Host": url.netloc})
        return (response := connection.getresponse()).status, response.read()

    assert get() == (201, b"/path")
    one.update_function_url_config(**here, AuthType="AWS_IAM")
    assert (get()[0], two.get_function_url_config(**here)["AuthType"]) == (403, "AWS_IAM")
    one.delete_function_url_config(**here)
    assert (get()[0], two.list_function_url_configs(**here)["FunctionUrlConfigs"]) == (404, [])


def rights():
    iam = client("iam")
    principal = iam.create_user(UserName=unique)["User"]["Arn"]
    iam.put_user_policy(UserName=unique, PolicyName="p", PolicyDocument=json.dumps({"Statement": [
        {"Effect": "Allow", "Action": "lambda:InvokeFunction", "Resource": arn + ":stable"},
        {"Effect": "Allow", "Action": "lambda:UpdateFunctionCode", "Resource": arn}]}))
    user = client("lambda", 1, iam.create_access_key(UserName=unique)["AccessKey"])
    assert invoke(user, Qualifier="stable")["code"] == 1
    for call in (user.invoke, user.get_function, user.delete_function, user.publish_version):
        refused("AccessDenied", call)
    assert "s3:GetObject" in refused("AccessDenied", user.update_function_code, S3Bucket=unique, S3Key="code.zip")
    assert "sqs:SendMessage" in refused("AccessDenied", user.update_function_code, ZipFile=archive(3))
    one.add_permission(**here, StatementId="s", Action="lambda:InvokeFunction", Principal=principal)
    assert invoke(user)["code"] == 2
    three.remove_permission(**here, StatementId="s")
    refused("AccessDenied", user.invoke)


one, two, three = (client("lambda", node) for node in range(3))
s3, sqs = client("s3"), client("sqs")
s3.create_bucket(Bucket=unique)
out = sqs.create_queue(QueueName=unique + "-out")["QueueUrl"]
arn = create()
for part in (calls, updates, mappings, bucket_events, urls, rights):
    part()
one.delete_function(**here)
refused("ResourceNotFound", one.invoke)
