"""Runs in the sandbox of an app, and checks what the AWS SDK reaches there with its default settings."""
import io
import os

import boto3
from botocore.exceptions import ClientError

# Debian 12's boto3 does not read the variable by itself.
s3, sqs, kms, iam, sts = (boto3.client(service, endpoint_url=os.environ["AWS_ENDPOINT_URL"])
                          for service in ["s3", "sqs", "kms", "iam", "sts"])
bucket, queue, key = os.environ["FILES"], os.environ["JOBS"], os.environ["VAULT"]


def denied(call, **arguments):
    try:
        call(**arguments)
    except ClientError as error:
        assert "AccessDenied" in error.response["Error"]["Code"], error
    else:
        raise AssertionError(f"{call.__name__} was allowed")


assert sts.get_caller_identity()["Arn"].endswith("user/app-sdk")
content = os.urandom(9 << 20)
s3.upload_fileobj(io.BytesIO(content), bucket, "own/parts")
assert s3.get_object(Bucket=bucket, Key="own/parts")["Body"].read() == content
assert s3.list_objects_v2(Bucket=bucket, Prefix="own/")["KeyCount"] == 1
s3.get_bucket_location(Bucket=bucket)
upload = s3.create_multipart_upload(Bucket=bucket, Key="own/aborted")
s3.abort_multipart_upload(Bucket=bucket, Key="own/aborted", UploadId=upload["UploadId"])
sqs.send_message(QueueUrl=queue, MessageBody="job")
sealed = kms.encrypt(KeyId=key, Plaintext=b"secret")
assert sealed["KeyId"] == key
assert kms.decrypt(CiphertextBlob=sealed["CiphertextBlob"])["Plaintext"] == b"secret"

denied(s3.put_object, Bucket=bucket, Key="other", Body=b"")
denied(s3.list_objects_v2, Bucket=bucket)
denied(s3.list_objects_v2, Bucket="sdk-other")
denied(s3.list_objects_v2, Bucket="quil-apps")
denied(s3.create_bucket, Bucket="sdk-new")
denied(sqs.send_message, QueueUrl=queue.replace("sdk-jobs", "sdk-other"), MessageBody="job")
denied(sqs.purge_queue, QueueUrl=queue)
denied(kms.encrypt, KeyId="alias/sdk-other", Plaintext=b"secret")
denied(iam.create_access_key)
assert not os.path.exists(os.environ["NODE_KEY_FILE"])
assert not [name for name in os.environ if name.startswith("DOTNET_CLI")]
