"""Policy conditions on real nodes. The arguments are the URL of an admin port, then those of the gateways."""
import base64
import json
import sys
import urllib.error
import urllib.request
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

ADMIN, *GATEWAYS = sys.argv[1:]
NAME = "conditions-" + uuid.uuid4().hex[:8]
CONFIG = Config(retries={"max_attempts": 0}, s3={"addressing_style": "path"})


def client(service, key=(None, None), gateway=GATEWAYS[0]):
    return boto3.client(service, endpoint_url=gateway, region_name="us-east-1", config=CONFIG,
                        aws_access_key_id=key[0], aws_secret_access_key=key[1])


def allow(action, resource="*", **conditions):
    return {"Effect": "Allow", "Action": action, "Resource": resource, "Condition": conditions}


def user(name, *statements):
    iam = client("iam")
    iam.create_user(UserName=name)
    iam.put_user_policy(UserName=name, PolicyName="p", PolicyDocument=json.dumps({"Statement": statements}))
    key = iam.create_access_key(UserName=name)["AccessKey"]
    return key["AccessKeyId"], key["SecretAccessKey"]


def is_allowed(call, **arguments):
    try:
        call(**arguments)
        return True
    except ClientError as error:
        assert "AccessDenied" in error.response["Error"]["Code"], error
    except urllib.error.HTTPError as error:
        assert error.code == 403, error
    return False


def write_graph(key):
    headers = {"Authorization": "Basic " + base64.b64encode(":".join(key).encode()).decode(),
               "Content-Type": "application/sparql-update"}
    update = b"DELETE DATA { <urn:a> <urn:b> 1 }"
    urllib.request.urlopen(urllib.request.Request(ADMIN + "/api/v1/sparql", update, headers))


def every_gateway_supplies_the_context():
    for network, expected in (("127.0.0.0/8", True), ("192.0.2.0/24", False)):
        key = user(f"{NAME}-{expected}", allow(
            "*", IpAddress={"aws:SourceIp": network}, Bool={"aws:SecureTransport": "false"},
            DateGreaterThan={"aws:CurrentTime": "2020-01-01T00:00:00Z"}))
        assert is_allowed(write_graph, key=key) == expected, "graph"
        for gateway in GATEWAYS:
            for service, operation in (("s3", "list_buckets"), ("sqs", "list_queues"), ("lambda", "list_functions")):
                assert is_allowed(getattr(client(service, key, gateway), operation)) == expected, (service, gateway)


def a_user_has_a_home_folder_and_uses_a_key_only_through_s3():
    client("s3").create_bucket(Bucket=NAME)
    key_id = client("kms").create_key()["KeyMetadata"]["KeyId"]
    key = user(NAME, allow("s3:PutObject", f"arn:aws:s3:::{NAME}/${{aws:username}}/*"),
               allow("s3:ListBucket", StringLike={"s3:prefix": "${aws:username}/*"}),
               allow("s3:GetObject", StringEquals={"s3:ExistingObjectTag/open": "True"}),
               allow("kms:*", StringEquals={"kms:ViaService": "s3.us-east-1.amazonaws.com"}))
    s3 = client("s3", key)
    for folder, expected in ((NAME, True), ("other", False)):
        assert is_allowed(s3.put_object, Bucket=NAME, Key=folder + "/a", Body=b"x",
                          ServerSideEncryption="aws:kms", SSEKMSKeyId=key_id) == expected
        assert is_allowed(s3.list_objects_v2, Bucket=NAME, Prefix=folder + "/") == expected
        s3.put_object(Bucket=NAME, Key=NAME + "/b", Body=b"x", Tagging=f"open={expected}")
        assert is_allowed(s3.get_object, Bucket=NAME, Key=NAME + "/b") == expected
    assert not is_allowed(client("kms", key).encrypt, KeyId=key_id, Plaintext=b"x")


every_gateway_supplies_the_context()
a_user_has_a_home_folder_and_uses_a_key_only_through_s3()
