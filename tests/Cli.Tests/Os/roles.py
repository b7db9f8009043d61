"""Temporary credentials, and the links and forms of boto3. Arguments: the gateways of three nodes."""
import json
import sys
import uuid

import boto3
import botocore.config
import botocore.exceptions
import urllib3

name = "t" + uuid.uuid4().hex[:8]
http = urllib3.PoolManager()


def client(service, node, key=None, **config):
    key = key or {}
    return boto3.client(service, endpoint_url=sys.argv[1 + node], config=botocore.config.Config(**config),
                        aws_access_key_id=key.get("AccessKeyId"), aws_secret_access_key=key.get("SecretAccessKey"),
                        aws_session_token=key.get("SessionToken"))


def refused(code, call, **arguments):
    try:
        call(**arguments)
    except botocore.exceptions.ClientError as error:
        assert error.response["Error"]["Code"] == code, error
    else:
        raise AssertionError(f"not refused: {code}")


def fetch(status, method, url, **arguments):
    response = http.request(method, url, **arguments)
    assert response.status == status, (method, url, response.status, response.data)
    return response


def allow(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


def links_and_forms(s3):
    def link(operation, **parameters):
        return s3.generate_presigned_url(operation, {"Bucket": name, **parameters})

    key = "a b/ä+~(1).txt"
    fetch(200, "PUT", link("put_object", Key=key, ContentType="text/plain", Metadata={"by": "ann"}), body=b"1",
          headers={"Content-Type": "text/plain", "x-amz-meta-by": "ann"})
    got = fetch(200, "GET", link("get_object", Key=key, ResponseContentDisposition='attachment; filename="R&D"'))
    assert (got.data, got.headers["x-amz-meta-by"]) == (b"1", "ann")
    assert b"<KeyCount>1<" in fetch(200, "GET", link("list_objects_v2", Prefix="a b/")).data
    form = s3.generate_presigned_post(name, "form")
    fetch(204, "POST", form["url"], fields={**form["fields"], "file": ("f", b"2")})
    fetch(403, "POST", form["url"], fields={**form["fields"], "key": "other", "file": ("f", b"2")})


iam, tags = client("iam", 0), [{"Key": "team", "Value": "ä b"}, {"Key": "empty", "Value": ""}]
user = iam.create_user(UserName=name, Tags=tags)["User"]
assert iam.get_user(UserName=name)["User"]["Tags"] == tags
role = iam.create_role(RoleName=name, AssumeRolePolicyDocument=allow(
    Principal={"AWS": user["Arn"]}, Action="sts:AssumeRole"))["Role"]
iam.put_role_policy(RoleName=name, PolicyName="p",
                    PolicyDocument=allow(Action="s3:*", Resource=f"arn:aws:s3:::{name}*"))
iam.attach_role_policy(RoleName=name, PolicyArn="arn:aws:iam::aws:policy/ReadOnlyAccess")
sts = client("sts", 1, iam.create_access_key(UserName=name)["AccessKey"])
assumed = sts.assume_role(RoleArn=role["Arn"], RoleSessionName="s" * 64)
session = assumed["Credentials"]

assert client("sts", 2, session).get_caller_identity()["Arn"] == assumed["AssumedRoleUser"]["Arn"]
client("kms", 0, session).list_keys()
client("scheduler", 1, session).list_schedules()
client("lambda", 2, session).list_functions()
client("s3", 0, session).create_bucket(Bucket=name)
refused("AccessDenied", client("sqs", 2, session).create_queue, QueueName=name)
refused("InvalidToken", client("s3", 1, {**session, "SessionToken": None}).list_buckets)
refused("InvalidClientTokenId", client("sqs", 1, {**session, "SessionToken": "x"}).list_queues)

links_and_forms(client("s3", 1, session))
links_and_forms(client("s3", 2, session, region_name="eu-central-1", signature_version="s3v4"))

unused = sts.assume_role(RoleArn=role["Arn"], RoleSessionName="unused")["Credentials"]
iam.detach_role_policy(RoleName=name, PolicyArn="arn:aws:iam::aws:policy/ReadOnlyAccess")
iam.delete_role_policy(RoleName=name, PolicyName="p")
iam.delete_role(RoleName=name)
refused("ExpiredToken", client("s3", 2, unused).list_buckets)
refused("ExpiredToken", client("sts", 0, unused).get_caller_identity)
