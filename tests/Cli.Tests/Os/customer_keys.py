"""SSE-C with boto3. Arguments: the gateways of three nodes."""
import hashlib
import io
import os
import sys
import uuid

import boto3
import botocore.exceptions

bucket = "t" + uuid.uuid4().hex[:8]
one, two, three = (boto3.client("s3", endpoint_url=url) for url in sys.argv[1:4])
first, second = ({"SSECustomerAlgorithm": "AES256", "SSECustomerKey": os.urandom(32)} for _ in range(2))


def refused(code, call, **arguments):
    try:
        call(Bucket=bucket, **arguments)
    except botocore.exceptions.ClientError as error:
        assert error.response["Error"]["Code"] == code, error
    else:
        raise AssertionError(f"not refused: {code}")


def read(key, **arguments):
    return three.get_object(Bucket=bucket, Key=key, **arguments)["Body"].read()


def as_source(key):
    return {"CopySource" + name: value for name, value in key.items()}


one.create_bucket(Bucket=bucket)
put = one.put_object(Bucket=bucket, Key="small", Body=b"1234", ChecksumAlgorithm="SHA256", **first)
head = two.head_object(Bucket=bucket, Key="small", ChecksumMode="ENABLED", **first)
assert (head["SSECustomerAlgorithm"], head["SSECustomerKeyMD5"]) == ("AES256", put["SSECustomerKeyMD5"])
assert put["ETag"] == head["ETag"] != f'"{hashlib.md5(b"1234").hexdigest()}"'
assert "ChecksumSHA256" not in head and "ServerSideEncryption" not in head and not head["Metadata"]
assert read("small", **first) == b"1234"
refused("InvalidRequest", two.get_object, Key="small")
refused("AccessDenied", two.get_object, Key="small", **second)
refused("400", two.head_object, Key="small")
refused("InvalidRequest", two.get_object_attributes, Key="small", ObjectAttributes=["ETag"])
refused("InvalidArgument", one.put_object, Key="bad", ServerSideEncryption="AES256", **first)
refused("InvalidArgument", one.put_object, Key="bad", SSECustomerAlgorithm="AES256", SSECustomerKey="short")

small = {"Bucket": bucket, "Key": "small"}
refused("InvalidRequest", one.copy_object, Key="plain", CopySource=small)
one.copy_object(Bucket=bucket, Key="plain", CopySource=small, **as_source(first))
one.copy_object(**small, CopySource=small, **as_source(first), **second)
assert read("plain") == read("small", **second) == b"1234"
refused("AccessDenied", two.get_object, Key="small", **first)
refused("InvalidRequest", two.get_object, Key="plain", **first)

large, border = os.urandom(9 << 20), 8 << 20
one.upload_fileobj(io.BytesIO(large), bucket, "large", ExtraArgs=dict(first))
assert read("large", Range=f"bytes={border - 5}-{border + 4}", **first) == large[border - 5:border + 5]
two.copy({"Bucket": bucket, "Key": "large"}, bucket, "copy", ExtraArgs={**as_source(first), **second})
assert read("copy", **second) == large

upload = {"Key": "open", "UploadId": one.create_multipart_upload(Bucket=bucket, Key="open", **first)["UploadId"]}
refused("InvalidRequest", two.upload_part, PartNumber=1, Body=b"1", **upload)
refused("AccessDenied", two.upload_part, PartNumber=1, Body=b"1", **upload, **second)
one.abort_multipart_upload(Bucket=bucket, **upload)
for name in ("small", "plain", "large", "copy"):
    one.delete_object(Bucket=bucket, Key=name)
