"""Derives a Deny from each resource form and condition key of each row in the reference of actions, and checks that
it refuses the real request. A refused request changes nothing, so all of them use the same resources.

Arguments: the reference page, a node's gateway, its admin URL, its admin token file and its MQTT port."""
import base64
import functools
import http.client
import io
import json
import os
import re
import socket
import sys
import uuid
import zipfile
from urllib.parse import quote, urlencode, urlsplit

import boto3
import botocore.session
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials

PAGE, GATEWAY, ADMIN, TOKEN_FILE, MQTT_PORT = sys.argv[1:]
NAME = "denies" + uuid.uuid4().hex[:8]
NEW, OTHER = NAME + "new", NAME + "other"
ROOT = Credentials(os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
BLUE, BLUE_PAIRS = {"team": "blue"}, [{"Key": "team", "Value": "blue"}]
BUILT_IN = "arn:aws:iam::aws:policy/ReadOnlyAccess"
ALLOW = {"Effect": "Allow", "Action": "*", "Resource": "*"}
# A WASI program that returns at once.
PROGRAM = b"\0asm\1\0\0\0\1\4\1\x60\0\0\3\2\1\0\5\3\1\0\1\7\x13\2\6memory\2\0\6_start\0\0\n\4\1\2\0\x0b"

s3, iam, sts, functions, scheduler = (
    boto3.client(name, endpoint_url=GATEWAY, config=Config(s3={"addressing_style": "path"}))
    for name in ("s3", "iam", "sts", "lambda", "scheduler"))
ACCOUNT = sts.get_caller_identity()["Account"]
model = functools.cache(botocore.session.get_session().get_service_model)


def arn(service, rest):
    owner = {"s3": ":", "graph": ":", "iam": ":" + ACCOUNT}.get(service, "us-east-1:" + ACCOUNT)
    return f"arn:aws:{service}:{owner}:{rest}"


def b64(data):
    return base64.b64encode(data).decode()


def policy(*statements):
    return json.dumps({"Statement": statements})


def send(method, url, body, headers):
    parts = urlsplit(url)
    connection = http.client.HTTPConnection("127.0.0.1", parts.port, timeout=120)
    connection.request(method, url.split(parts.netloc, 1)[1], body.encode(), {"Host": parts.netloc, **headers})
    response = connection.getresponse()
    text = response.read().decode(errors="replace")
    connection.close()
    return response.status, text


def signed(key, service, method, url, body="", headers=None):
    request = AWSRequest(method, url, headers, body.encode())
    signer = SigV4Auth(key, service, "us-east-1")
    if service == "s3":
        signer._normalize_url_path = lambda path: path
    signer.add_auth(request)
    return send(method, url, body, dict(request.headers))


def json_call(key, service, operation, fields):
    prefix, version = {"sqs": ("AmazonSQS", "1.0"), "kms": ("TrentService", "1.1")}[service]
    return signed(key, service, "POST", GATEWAY + "/", json.dumps(fields),
                  {"X-Amz-Target": f"{prefix}.{operation}", "Content-Type": "application/x-amz-json-" + version})


def must(service, operation, **fields):
    status, text = json_call(ROOT, service, operation, fields)
    assert status == 200, text
    return json.loads(text)


def rest_call(key, service, operation, fields):
    """Sends those of the fields that the operation has."""
    shape = model(service).operation_model(operation)
    fields = {name: value for name, value in fields.items() if name in [*shape.input_shape.members, "Tags"]}
    path = re.sub(r"\{(\w+)}", lambda found: quote(fields.pop(found[1]), safe=""), shape.http["requestUri"])
    return signed(key, service, shape.http["method"], GATEWAY + path, json.dumps(fields))


def create_role(name, principal):
    trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": principal})
    return iam.create_role(RoleName=name, AssumeRolePolicyDocument=trust, Tags=BLUE_PAIRS)["Role"]["Arn"]


CALLER = create_role(OTHER, {"AWS": ACCOUNT})
ROLE = create_role(NAME, {"AWS": ACCOUNT, "Service": ["lambda.amazonaws.com", "scheduler.amazonaws.com"]})
iam.create_user(UserName=NAME, Tags=BLUE_PAIRS)
iam.create_group(GroupName=NAME)
POLICY = iam.create_policy(PolicyName=NAME, PolicyDocument=policy(ALLOW), Tags=BLUE_PAIRS)["Policy"]["Arn"]

KEY_TAGS, ALIAS = [{"TagKey": "team", "TagValue": "blue"}], "alias/" + NAME
KEY = must("kms", "CreateKey", Tags=KEY_TAGS, AliasName=ALIAS)["KeyMetadata"]["Arn"]
SEALED = must("kms", "Encrypt", KeyId=KEY, Plaintext="eA==", EncryptionContext=BLUE)["CiphertextBlob"]
GRANT = dict(KeyId=ALIAS, GranteePrincipal=NAME, Operations=["decrypt"], Constraints={"EncryptionContextSubset": BLUE})
GRANT_ID = must("kms", "CreateGrant", **GRANT)["GrantId"]

QUEUE, OTHER_QUEUE = arn("sqs", NAME), arn("sqs", OTHER)
REDRIVE = {"RedrivePolicy": json.dumps({"deadLetterTargetArn": QUEUE, "maxReceiveCount": 3})}
must("sqs", "CreateQueue", QueueName=NAME, tags=BLUE)
must("sqs", "CreateQueue", QueueName=OTHER, tags=BLUE, Attributes=REDRIVE)

archive = io.BytesIO()
with zipfile.ZipFile(archive, "w") as files:
    files.writestr("bootstrap", PROGRAM)
CODE, CONTEXT, UNTIL = archive.getvalue(), b64(json.dumps(BLUE).encode()), "2100-01-01T00:00:00Z"
s3.create_bucket(Bucket=NAME, ObjectLockEnabledForBucket=True)
STORED = dict(Bucket=NAME, Tagging="team=blue", ServerSideEncryption="aws:kms", SSEKMSKeyId=KEY,
              SSEKMSEncryptionContext=CONTEXT, StorageClass="GLACIER")
VERSIONS = {name: s3.put_object(**STORED, Key=name, Body=CODE, ObjectLockMode="GOVERNANCE",
                                ObjectLockRetainUntilDate=UNTIL)["VersionId"] for name in ("a", "source")}
UPLOAD = s3.create_multipart_upload(**STORED, Key="a")["UploadId"]

PROVIDED = dict(Runtime="provided.al2", Handler="main")
FUNCTION = functions.create_function(FunctionName=NAME, Role=ROLE, Code={"ZipFile": CODE}, Publish=True,
                                     **PROVIDED)["FunctionArn"]
URL = functions.create_function_url_config(FunctionName=NAME, AuthType="AWS_IAM")["FunctionUrl"]
functions.add_permission(FunctionName=NAME, StatementId="s", Action="lambda:InvokeFunctionUrl", Principal=ROLE,
                         FunctionUrlAuthType="AWS_IAM")
MAPPINGS = {}
for qualifier, queue in ("", NAME + "live"), (":1", NAME + "first"):
    must("sqs", "CreateQueue", QueueName=queue)
    MAPPINGS[qualifier] = functions.create_event_source_mapping(
        FunctionName=NAME + qualifier, EventSourceArn=arn("sqs", queue), Enabled=False)["UUID"]
with open(TOKEN_FILE) as file:
    AS_ADMIN = {"Authorization": "Bearer " + file.read().strip()}
assert send("PUT", f"{ADMIN}/api/v1/apps/{NAME}/secrets/S", "x", AS_ADMIN)[0] < 300

SCHEDULE = dict(GroupName=NAME, ScheduleExpression="rate(9 days)", FlexibleTimeWindow={"Mode": "OFF"})
scheduler.create_schedule_group(Name=NAME)
scheduler.create_schedule(Name=NAME, Target={"Arn": QUEUE, "RoleArn": ROLE}, **SCHEDULE)

# What a policy must see. Where a request can spell a value in another way, the requests below do.
VALUES = {
    "aws:TagKeys": "team", "kms:EncryptionContextKeys": "team", "kms:KeySpec": "SYMMETRIC_DEFAULT",
    "kms:KeyUsage": "ENCRYPT_DECRYPT", "kms:ResourceAliases": ALIAS, "kms:GrantIsForAWSResource": "false",
    "kms:GrantOperations": "Decrypt", "kms:GranteePrincipal": arn("iam", "user/" + NAME), "iam:PolicyARN": POLICY,
    "sts:ExternalId": "42", "sts:RoleSessionName": "work", "iot:ClientId": NAME, "s3:prefix": "p", "s3:delimiter": "-",
    "s3:max-keys": "7", "s3:if-match": "abc", "s3:if-none-match": "*", "s3:x-amz-acl": "private",
    "s3:x-amz-content-sha256": "UNSIGNED-PAYLOAD", "s3:x-amz-storage-class": "GLACIER",
    "s3:x-amz-server-side-encryption": "aws:kms", "s3:x-amz-server-side-encryption-aws-kms-key-id": KEY,
    "s3:x-amz-copy-source": NAME + "/source", "s3:x-amz-metadata-directive": "COPY",
    "lambda:FunctionUrlAuthType": "AWS_IAM",
}


class Case:
    """A request for one row and resource form. A method named after the service makes it."""

    def __init__(self, service, operation, action, when, form):
        self.service, self.operation, self.action, self.when, self.form = service, operation, action, when, form
        self.qualifier = ":1" if "QUALIFIER" in form else ""
        self.object = "source" if "source" in when else "a"
        is_new = operation in ("CreateBucket", "CreateUser", "CreateGroup", "CreateRole", "CreatePolicy", "CreateKey",
                               "CreateAlias", "CreateFunction", "CreateSchedule", "CreateScheduleGroup")
        self.name = NEW if is_new or operation == "CreateQueue" and when else NAME

    def resource(self):
        if self.form == "*" or "built in" in self.form:
            return "*" if self.form == "*" else BUILT_IN
        service, rest = self.form.split(":", 1)
        name = OTHER if "destination" in self.when else self.name
        name = NAME if service != self.service or "dead-letter" in self.when else name
        key_id = "*" if self.operation == "CreateKey" else KEY.split("/")[1]
        names = {"KEY": self.object, "QUALIFIER": "1", "ID": key_id if service == "kms" else MAPPINGS[""],
                 "GROUP": NAME if "schedule/" in rest else name, "IRI": "urn:" + NAME, "TOPIC": "sns/" + NAME}
        return arn(service, re.sub("[A-Z]+", lambda word: names.get(word[0], name), rest))

    def condition(self, key):
        values = {**VALUES, "s3:VersionId": VERSIONS[self.object],
                  "iam:PassedToService": self.service + ".amazonaws.com",
                  "lambda:InvokedViaFunctionUrl": json.dumps(self.operation == "InvokeFunctionUrl"),
                  "s3:ObjectCreationOperation": json.dumps(not re.match("CreateMulti|UploadPart", self.operation))}
        return {"StringEquals": {key[:-3] + "Team": "blue"} if key.endswith("KEY") else {key: values[key]}}

    def deny(self, condition):
        return {"Effect": "Deny", "Action": self.action, "Resource": self.resource(), "Condition": condition}

    def on_s3(self, key):
        operation, query, headers = self.operation, {}, {"x-amz-content-sha256": "UNSIGNED-PAYLOAD"}
        if method := {"ListTagsForResource": "GET", "TagResource": "POST", "UntagResource": "DELETE"}.get(operation):
            return signed(key, "s3", method, f"{GATEWAY}/v20180820/tags/{quote(arn('s3', NAME))}",
                          "<TagResourceRequest><Tags/></TagResourceRequest>", {**headers, "x-amz-account-id": ACCOUNT})
        shape = model("s3").operation_model(operation.replace("Post", "Put"))
        members = shape.input_shape.members if shape.input_shape else {}
        has_version = "version id" in self.when or re.search("Retention|Hold", self.action)
        version = VERSIONS[self.object] if has_version else None
        for name, value in dict(
                ACL="private", StorageClass="GLACIER", ServerSideEncryption="aws:kms", SSEKMSKeyId=ALIAS,
                SSEKMSEncryptionContext=CONTEXT, Tagging="team=blue", ObjectLockMode="GOVERNANCE",
                ObjectLockRetainUntilDate=UNTIL, ObjectLockLegalHoldStatus="ON", ObjectLockEnabledForBucket="true",
                ObjectOwnership="BucketOwnerEnforced", BypassGovernanceRetention="true", ObjectAttributes="ETag",
                CopySource=f"/{NAME}/s%6Furce" + (f"?versionId={version}" if "version id" in self.when else ""),
                VersionId=version, Prefix="p", Delimiter="-", MaxKeys="07", UploadId=UPLOAD, PartNumber="1").items():
            if value and name in members and "location" in (place := members[name].serialization):
                (headers if place["location"] == "header" else query)[place["name"]] = value
        if "uploadId" in query:
            headers["x-amz-acl"] = "private"
        is_conditional = re.match("(Put|Post|Copy|Delete)Object$|Complete", operation) and "bypass" not in self.when
        conditions = {"If-Match": '"abc"', "If-None-Match": "*"} if is_conditional else {}
        if operation == "PostObject":
            return self.post_form(key, headers, conditions)
        path = shape.http["requestUri"].replace("{Bucket}", self.name).replace("{Key+}", "a")
        path += ("&" if "?" in path else "?") + urlencode(query) if query else ""
        return signed(key, "s3", shape.http["method"], GATEWAY + path, self.s3_body(version), {**headers, **conditions})

    def s3_body(self, version):
        kind, target = ("Queue", QUEUE) if "sqs" in self.action else ("CloudFunction", FUNCTION + self.qualifier)
        entry = (f"<VersionId>{version}</VersionId>" if version else "")
        entry += "<ETag>abc</ETag>" * ("bypass" not in self.when)
        return {
            "DeleteObjects": f"<Delete><Object><Key>a</Key>{entry}</Object></Delete>",
            "PutObjectRetention": "<Retention/>",
            "CreateBucket": "<CreateBucketConfiguration><Tags><Tag><Key>a</Key><Value>b</Value></Tag></Tags>"
                            "</CreateBucketConfiguration>",
            "PutBucketNotificationConfiguration": f"<NotificationConfiguration><{kind}Configuration><{kind}>{target}"
            f"</{kind}><Event>s3:ObjectCreated:*</Event></{kind}Configuration></NotificationConfiguration>",
        }.get(self.operation, "")

    def post_form(self, key, fields, headers):
        client = boto3.client("s3", endpoint_url=GATEWAY, aws_access_key_id=key.access_key,
                              aws_secret_access_key=key.secret_key, aws_session_token=key.token)
        form = client.generate_presigned_post(NAME, "a", fields, [{name: value} for name, value in fields.items()])
        body = "".join(f'--edge\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                       for name, value in {**form["fields"], "file": "x"}.items()) + "--edge--\r\n"
        return send("POST", form["url"], body, {**headers, "Content-Type": "multipart/form-data; boundary=edge"})

    def on_sqs(self, key):
        fields = dict(QueueName=self.name, QueueUrl=NAME, Tags=BLUE, TagKeys=["team"], SourceArn=QUEUE,
                      DestinationArn=OTHER_QUEUE, Attributes={**REDRIVE, "Policy": policy({**ALLOW, "Principal": "*"})})
        if self.operation != "CancelMessageMoveTask":
            return json_call(key, "sqs", self.operation, fields)
        for _ in range(6):
            must("sqs", "SendMessageBatch", QueueUrl=NAME, Entries=[{"Id": n, "MessageBody": n} for n in "0123456789"])
        task = must("sqs", "StartMessageMoveTask", **fields, MaxNumberOfMessagesPerSecond=1)
        answer = json_call(key, "sqs", self.operation, task)
        json_call(ROOT, "sqs", self.operation, task)
        return answer

    def on_kms(self, key):
        fields = dict(GRANT, GrantId=GRANT_ID, TargetKeyId=KEY, DestinationKeyId=ALIAS, AliasName="alias/" + self.name,
                      CiphertextBlob=SEALED, Tags=KEY_TAGS, TagKeys=["team"], EncryptionContext=BLUE,
                      SourceEncryptionContext=BLUE, DestinationEncryptionContext=BLUE)
        return json_call(key, "kms", self.operation, {**fields, "KeyId": None} if self.form == "*" else fields)

    def on_iam(self, key):
        trust = policy({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": ACCOUNT}})
        return self.query(key, {
            **{noun + "Name": self.name for noun in ("User", "Group", "Role", "Policy")},
            "PolicyArn": BUILT_IN if "built in" in self.form else POLICY, "PolicyDocument": policy(ALLOW),
            "AssumeRolePolicyDocument": trust, "Tags.member.1.Key": "team", "Tags.member.1.Value": "blue",
            "TagKeys.member.1": "team"})

    def on_sts(self, key):
        return self.query(key, dict(RoleArn=ROLE, RoleSessionName="work", ExternalId="42"))

    def query(self, key, fields):
        return signed(key, self.service, "POST", GATEWAY + "/", urlencode({"Action": self.operation, **fields}),
                      {"Content-Type": "application/x-www-form-urlencoded"})

    def on_lambda(self, key):
        if self.operation == "InvokeFunctionUrl":
            return signed(key, "lambda", "GET", URL)
        mapping, code = MAPPINGS[self.qualifier], dict(S3Bucket=NAME, S3Key="a")
        tagged = FUNCTION if self.form == "lambda:function:NAME" else arn("lambda", "event-source-mapping:" + mapping)
        creates = self.operation.startswith("Create")
        return rest_call(key, "lambda", self.operation, dict(
            PROVIDED, **code, Code=code, FunctionName=self.name + self.qualifier, Name="a", StatementId="s",
            UUID=mapping, Resource=tagged, Role=ROLE if creates else "none", Publish=True, EventSourceArn=QUEUE,
            FunctionUrlAuthType="AWS_IAM", **(dict(AuthType="AWS_IAM", Tags=BLUE) if creates else {})))

    def on_scheduler(self, key):
        target = {"sqs": QUEUE, "lambda": FUNCTION + self.qualifier}.get(self.action.split(":")[0], arn("sns", NAME))
        passes = (self.operation, self.action) == ("CreateSchedule", "iam:PassRole")
        return rest_call(key, "scheduler", self.operation, dict(
            SCHEDULE, Name=self.name, Target={"Arn": target, "RoleArn": ROLE if passes else None}, Tags=BLUE_PAIRS,
            ResourceArn=arn("scheduler", "schedule-group/" + NAME)))

    def on_graph(self, key):
        graph = "default" if "own" in self.form else "graph=urn:" + NAME
        method = "GET" if self.operation == "Query" else "PUT" if self.when else "POST"
        headers = {"Content-Type": "text/turtle",
                   "Authorization": "Basic " + b64(f"{key.access_key}:{key.secret_key}".encode())}
        url, triple = f"{ADMIN}/api/v1/graphs?{graph}", "<urn:a> <urn:b> <urn:hidden> ."
        if method != "GET":
            return send(method, url, triple, headers)
        # A graph that may not be read looks empty.
        assert send("POST", url, triple, headers)[0] < 300
        status, text = send("GET", url, "", headers)
        return (403, "") if status in (200, 404) and "urn:hidden" not in text else (status, text)

    def on_iot(self, key):
        topic, has_will = "sns/" + NAME, "will" in self.when
        with socket.create_connection(("127.0.0.1", int(MQTT_PORT)), 120) as line, line.makefile("rb") as replies:
            def exchange(kind, *parts, answers=True):
                body = b"".join(len(one).to_bytes(2, "big") + one.encode() if isinstance(one, str) else one
                                for one in parts)
                size = [len(body)] if len(body) < 128 else [len(body) % 128 + 128, len(body) // 128]
                line.sendall(bytes([kind, *size]) + body)
                return answers and replies.read(replies.read(2)[1])

            reason = exchange(0x10, "MQTT", bytes([5, 0xE6 if has_will else 0xC2, 0, 0, 0]), NAME,
                              *[b"\0", topic, "x"] * has_will, key.access_key, key.secret_key)[1:2]
            assert self.operation == "Connect" or reason == b"\0", reason
            if self.operation == "Publish":
                reason = exchange(0x33 if self.when else 0x32, topic, b"\0\1\0x")[2:3]
            elif self.operation == "Subscribe":
                reason = exchange(0x82, b"\0\1\0", NAME, b"\0")[-1:]
            elif self.operation == "Receive":
                exchange(0x82, b"\0\1\0", topic + "/#", b"\0")
                exchange(0x30, topic, b"\0first", answers=False)
                return 403 if exchange(0x30, topic + "/next", b"\0second").endswith(b"second") else 200, ""
        return 403 if reason == b"\x87" else 200, ""

    def is_refused(self, key):
        status, text = getattr(self, "on_" + self.service)(key)
        # The message shows that this action was the cause. These few do not name it.
        is_named = self.action in text or not text or "bypass" in self.when or self.operation == "InvokeFunctionUrl"
        return (status == 403 or "AccessDenied" in text) and is_named, f"{status} {text[:300]}"


def derive():
    """Yields each case with a condition, which may be empty."""
    with open(PAGE) as page:
        sections = re.findall(r"^## [^\n]*\(`(\w+)`\)\n\n.*?---\|\n(.*?)\n\n", page.read(), re.M | re.S)
    for service, table in sections:
        for line in table.splitlines():
            operations, asked, forms, keys = (cell.strip().replace("`", "") for cell in line.split("|")[1:-1])
            for operation in operations.split(", "):
                action, _, when = asked.replace("same name", f"{service}:{operation}").partition(" ")
                cases = [Case(service, operation, action, when, form) for form in forms.split(", ")]
                yield from ((case, {}) for case in cases)
                yield from ((cases[0], cases[0].condition(key)) for key in keys.split(", ") if key)


def session(name):
    key = sts.assume_role(RoleArn=CALLER, RoleSessionName=name)["Credentials"]
    return Credentials(key["AccessKeyId"], key["SecretAccessKey"], key["SessionToken"])


def as_user(case, condition):
    """A session cannot save a schedule without a role."""
    iam.put_user_policy(UserName=NAME, PolicyName="p", PolicyDocument=policy(ALLOW, case.deny(condition)))
    key = iam.create_access_key(UserName=NAME)["AccessKey"]
    result = case.is_refused(Credentials(key["AccessKeyId"], key["SecretAccessKey"]))
    iam.delete_access_key(UserName=NAME, AccessKeyId=key["AccessKeyId"])
    return result


def main():
    failures, derived = [], list(derive())
    assert len({case.service for case, _ in derived}) == 9, "the page has another layout"
    # Each case has its own session, so no cached policy applies, and one policy serves many cases.
    for start in range(0, len(derived), 20):
        batch = list(enumerate(derived[start:start + 20], start))
        iam.put_role_policy(RoleName=OTHER, PolicyName="p", PolicyDocument=policy(ALLOW, *(
            case.deny({**condition, "StringLike": {"aws:userid": f"*:case{number}"}})
            for number, (case, condition) in batch)))
        for number, (case, condition) in batch:
            refused, answer = (as_user(case, condition) if case.service == "scheduler"
                               else case.is_refused(session(f"case{number}")))
            if case.service in ("iot", "graph") or re.match("Head|InvokeFunctionUrl", case.operation):
                assert not case.is_refused(session("control"))[0], f"{case.operation} is refused without a Deny"
            if not refused:
                failures.append(f"{case.operation}, Deny {case.action} {case.form} {condition}: {answer}")
    functions.delete_function(FunctionName=NAME)
    scheduler.delete_schedule_group(Name=NAME)
    print(f"{len(derived) - len(failures)} of {len(derived)} requests were refused")
    sys.exit("\n".join(failures) or None)


main()
