"""What can be set for a bucket, through three nodes. Arguments: their gateways."""
import concurrent.futures
import datetime
import http.client
import io
import json
import re
import sys
import urllib.error
import urllib.request
import uuid

import boto3
import botocore.auth
import botocore.awsrequest
import botocore.config
import botocore.exceptions

name = "b" + uuid.uuid4().hex[:8]
here = {"Bucket": name}


def client(service, node=0, key=None):
    return boto3.client(service, endpoint_url=sys.argv[1 + node], config=botocore.config.Config(signature_version=(
        "s3v4" if service == "s3" else "v4")), aws_access_key_id=key and key["AccessKeyId"],
        aws_secret_access_key=key and key["SecretAccessKey"])


def refused(expected, call, **arguments):
    try:
        call(**here, **arguments)
    except botocore.exceptions.ClientError as error:
        got = f'{error.response["ResponseMetadata"]["HTTPStatusCode"]} {error.response["Error"]["Code"]}'
        assert got == expected, (got, error)
        return error.response
    raise AssertionError(f"not refused: {expected}")


def unsigned(url, *rest):
    try:
        return urllib.request.urlopen(urllib.request.Request(url, *rest)).status
    except urllib.error.HTTPError as error:
        return error.code


def read(s3, Key, **more):
    return s3.get_object(**here, Key=Key, **more)["Body"].read()


def versions():
    first = one.put_object(**here, Key="a", Body=b"1")["VersionId"]
    second = two.put_object(**here, Key="a", Body=b"2")["VersionId"]
    marker = three.delete_object(**here, Key="a")["VersionId"]
    assert refused("404 NoSuchKey", one.get_object, Key="a")["ResponseMetadata"]["HTTPHeaders"]["x-amz-delete-marker"]
    refused("405 MethodNotAllowed", one.get_object, Key="a", VersionId=marker)
    pages = two.get_paginator("list_object_versions").paginate(**here, PaginationConfig={"PageSize": 1})
    ids = [(page.get("Versions") or page["DeleteMarkers"])[0]["VersionId"] for page in pages]
    # A request that the client had to repeat may have made one more.
    assert [known for known in ids if known in (first, second, marker)] == [marker, second, first]
    one.copy_object(**here, Key="a", CopySource={**here, "Key": "a", "VersionId": first})
    assert (read(three, "a"), read(three, "a", VersionId=second)) == (b"1", b"2")


def lock():
    until = datetime.datetime(2999, 1, 1, tzinfo=datetime.UTC)
    version = {"Key": "kept", "VersionId": one.put_object(
        **here, Key="kept", ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=until)["VersionId"]}
    assert two.head_object(**here, Key="kept")["ObjectLockRetainUntilDate"] == until
    refused("403 AccessDenied", three.delete_object, **version)
    three.delete_object(**here, **version, BypassGovernanceRetention=True)
    refused("404 NoSuchVersion", one.get_object, **version)


def policy():
    one.put_object(**here, Key="open/a")
    arn = f"arn:aws:s3:::{name}"
    two.put_bucket_policy(**here, Policy=json.dumps({"Statement": [
        {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": arn + "/open/*"},
        {"Effect": "Allow", "Principal": {"AWS": user["Arn"]}, "Action": "s3:*", "Resource": arn + "/secret/*"},
        {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": arn + "/secret/*",
         "Condition": {"StringNotEquals": {"s3:x-amz-server-side-encryption": "aws:kms"}}}]}))
    assert [unsigned(f"{sys.argv[3]}/{name}/{key}") for key in ("open/a", "a")] == [200, 403]
    refused("403 AccessDenied", two.put_object, Key="secret/plain")
    refused("403 AccessDenied", guest.get_object, Key="a")


def form():
    post = one.generate_presigned_post(name, "up/${filename}")
    head = '--edge\r\nContent-Disposition: form-data; name="'
    body = "".join(f'{head}{field}"\r\n\r\n{value}\r\n' for field, value in post["fields"].items())
    body += head + 'file"; filename="me.txt"\r\n\r\nhello\r\n--edge--\r\n'
    assert unsigned(post["url"], body.encode(), {"Content-Type": "multipart/form-data; boundary=edge"}) == 204
    assert read(two, "up/me.txt") == b"hello"


def named_key():
    kms = client("kms")
    key, large = kms.create_key()["KeyMetadata"]["Arn"], bytes(9 << 20)
    one.upload_fileobj(io.BytesIO(large), name, "secret/a", {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": key})
    assert read(three, "secret/a") == large
    assert guest.head_object(**here, Key="secret/a")["SSEKMSKeyId"] == key
    refused("403 AccessDenied", guest.get_object, Key="secret/a")
    two.put_bucket_encryption(**here, ServerSideEncryptionConfiguration={"Rules": [
        {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key},
         "BucketKeyEnabled": True}]})
    two.put_object(**here, Key="b", BucketKeyEnabled=False)
    assert "BucketKeyEnabled" not in one.head_object(**here, Key="b")
    assert two.copy_object(**here, Key="b", CopySource=f"{name}/a")["SSEKMSKeyId"] == key
    assert one.head_object(**here, Key="b")["BucketKeyEnabled"]
    kms.disable_key(KeyId=key)
    refused("400 KMS.DisabledException", three.get_object, Key="b")
    two.delete_bucket_encryption(**here)


def events():
    sqs = client("sqs", 2)
    url = sqs.create_queue(QueueName=name)["QueueUrl"]
    arn = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    rule = {"QueueArn": arn, "Events": ["s3:ObjectCreated:*", "s3:LifecycleExpiration:*"]}
    refused("400 InvalidArgument", one.put_bucket_notification_configuration,
            NotificationConfiguration={"QueueConfigurations": [{**rule, "QueueArn": arn + "-none"}]})
    one.put_bucket_notification_configuration(**here, NotificationConfiguration={"QueueConfigurations": [rule]})
    one.put_bucket_lifecycle_configuration(**here, LifecycleConfiguration={"Rules": [
        {"ID": "logs", "Status": "Enabled", "Filter": {"Prefix": "log/"}, "Expiration": {"Days": 30}}]})
    assert 'rule-id="logs"' in two.put_object(**here, Key="log/a b")["Expiration"]
    wanted = {"s3:TestEvent", "log/a+b"}
    while wanted:
        for message in sqs.receive_message(QueueUrl=url, WaitTimeSeconds=20).get("Messages", []):
            body = json.loads(message["Body"])
            wanted.discard(body.get("Event") or body["Records"][0]["s3"]["object"]["key"])


def signed(node, method, path, body, headers):
    """For requests that older releases of boto3 cannot make."""
    request = botocore.awsrequest.AWSRequest(method, sys.argv[1 + node] + path, headers, body.encode())
    botocore.auth.S3SigV4Auth(boto3.Session().get_credentials(), "s3", "us-east-1").add_auth(request)
    connection = http.client.HTTPConnection(sys.argv[1 + node].split("/")[2])
    connection.request(method, path, body, dict(request.headers))
    return (response := connection.getresponse()).status, response.read().decode()


def with_tag(root, key):
    return f"<{root}><Tags><Tag><Key>{key}</Key><Value>v</Value></Tag></Tags></{root}>"


def tags():
    own_account = user["Arn"].split(":")[4]

    def control(node, method, query="", body="", account=own_account):
        return signed(node, method, f"/v20180820/tags/arn%3Aaws%3As3%3A%3A%3A{name}{query}", body,
            {"Host": account + ".localhost", "x-amz-account-id": account})

    def add(node):
        """Concurrent writers of a bucket may be told to try again."""
        return any(control(node, "POST", body=with_tag("TagResourceRequest", node))[0] == 204 for _ in range(5))

    with concurrent.futures.ThreadPoolExecutor() as pool:
        assert all(pool.map(add, range(3)))
    assert [tag["Key"] for tag in two.get_bucket_tagging(**here)["TagSet"]] == ["0", "1", "2", "first"]
    control(0, "DELETE", "?tagKeys=2&tagKeys=0")
    assert re.findall("<Key>(.*?)<", control(2, "GET")[1]) == ["1", "first"]
    assert "<ErrorResponse><Error><Code>AccessDenied<" in control(0, "GET", account="1" * 12)[1]


def ownership():
    enforced = {"ObjectOwnership": "BucketOwnerEnforced"}
    assert two.get_bucket_ownership_controls(**here)["OwnershipControls"] == {"Rules": [enforced]}
    refused("400 InvalidArgument", one.put_bucket_ownership_controls,
        OwnershipControls={"Rules": [{"ObjectOwnership": "ObjectWriter"}]})
    one.delete_bucket_ownership_controls(**here)
    refused("404 OwnershipControlsNotFoundError", three.get_bucket_ownership_controls)


one, two, three = (client("s3", node) for node in range(3))
user = client("iam").create_user(UserName=name)["User"]
guest = client("s3", 1, client("iam").create_access_key(UserName=name)["AccessKey"])
assert signed(0, "PUT", "/" + name, with_tag("CreateBucketConfiguration", "first"),
    {"x-amz-bucket-object-lock-enabled": "true", "x-amz-object-ownership": "BucketOwnerEnforced"})[0] == 200
for work in tags, ownership, versions, lock, policy, form, named_key, events:
    work()
listed = one.list_object_versions(**here)
assert "Errors" not in one.delete_objects(**here, Delete={"Objects": [
    {"Key": item["Key"], "VersionId": item["VersionId"]} for item in listed["Versions"] + listed["DeleteMarkers"]]})
three.delete_bucket(**here)
