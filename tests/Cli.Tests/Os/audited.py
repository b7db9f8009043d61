"""Requests that AuditCommandTests then looks for. Arguments: a gateway, and the name of a user and of a bucket."""
import json
import sys

import boto3
import botocore.exceptions

url, name = sys.argv[1:]


def refused(code, call, **arguments):
    try:
        call(**arguments)
    except botocore.exceptions.ClientError as error:
        assert error.response["Error"]["Code"] == code, error
    else:
        raise AssertionError(f"not refused: {code}")


def as_user(service, secret=None):
    return boto3.client(service, endpoint_url=url, aws_access_key_id=key["AccessKeyId"],
                        aws_secret_access_key=secret or key["SecretAccessKey"])


iam, kms, root = (boto3.client(service, endpoint_url=url) for service in ("iam", "kms", "s3"))
iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=json.dumps({"Statement": [
    {"Effect": "Allow", "Action": ["s3:PutObject", "s3:GetObject"], "Resource": "*"}]}))
key = iam.create_access_key(UserName=name)["AccessKey"]
kms.create_alias(AliasName="alias/" + name, TargetKeyId=kms.create_key()["KeyMetadata"]["KeyId"])
kms.encrypt(KeyId="alias/" + name, Plaintext=b"classified", EncryptionContext={"Name": "classified"})
root.put_object(Bucket=name, Key="sealed", Body=b"1", ServerSideEncryption="aws:kms", SSEKMSKeyId="alias/" + name)
root.put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})
refused("EntityAlreadyExists", iam.create_user, UserName=name)

s3 = as_user("s3")
s3.put_object(Bucket=name, Key="a", Body=bytes(600))
refused("QuotaExceeded", s3.copy_object, Bucket=name, Key="b", CopySource=name + "/a")
upload = {"Bucket": name, "Key": "c", "UploadId": s3.create_multipart_upload(Bucket=name, Key="c")["UploadId"]}
refused("QuotaExceeded", s3.upload_part, PartNumber=1, Body=bytes(3 << 20), **upload)
root.abort_multipart_upload(**upload)
assert s3.delete_objects(Bucket=name, Delete={"Objects": [{"Key": "a"}]})["Errors"]
refused("AccessDenied", as_user("iam").delete_user, UserName=name)
refused("SignatureDoesNotMatch", as_user("s3", "classified").delete_bucket, Bucket=name)

locked = {"Bucket": name + "-locked"}
root.create_bucket(ObjectLockEnabledForBucket=True, **locked)
one, many = ({"Key": each, "VersionId": root.put_object(
    Key=each, ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate="2099-01-01", **locked)["VersionId"]}
    for each in ("one", "many"))
root.delete_object(BypassGovernanceRetention=True, **one, **locked)
root.delete_objects(BypassGovernanceRetention=True, Delete={"Objects": [many]}, **locked)

iam.update_user(UserName=name, NewUserName=name + "-renamed")
iam.create_user(UserName=name)
