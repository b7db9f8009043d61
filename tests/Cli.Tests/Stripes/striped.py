"""S3 on striped objects. Arguments: a gateway, and the step: write, read, unavailable or change."""
import io
import random
import sys

import boto3
import botocore.config
import botocore.exceptions

MIB = 1 << 20
config = botocore.config.Config(retries={"total_max_attempts": 1} if sys.argv[2] == "unavailable" else None)
s3 = boto3.client("s3", endpoint_url=sys.argv[1], config=config)
here = {"Bucket": "striped"}
data = random.Random(1).randbytes(9 * MIB + 7)
sizes = [0, 1, 1000, 65536, MIB - 1, MIB, MIB + 1, 3 * MIB + 5]


def get(Key, **more):
    return s3.get_object(**here, Key=Key, **more)["Body"].read()


def status_of(key, **more):
    try:
        get(key, **more)
    except botocore.exceptions.ClientError as error:
        return error.response["ResponseMetadata"]["HTTPStatusCode"]
    return 200


def write():
    s3.create_bucket(**here)
    for size in sizes:
        s3.put_object(**here, Key=f"size/{size}", Body=data[:size])
    s3.upload_fileobj(io.BytesIO(data), "striped", "parts")
    key = boto3.client("kms", endpoint_url=sys.argv[1]).create_key()["KeyMetadata"]["Arn"]
    s3.put_object(**here, Key="kms", Body=data[:2 * MIB], ServerSideEncryption="aws:kms", SSEKMSKeyId=key)
    s3.put_bucket_versioning(**here, VersioningConfiguration={"Status": "Enabled"})
    for text in b"old", b"new":
        s3.put_object(**here, Key="versions", Body=text)
    upload = s3.create_multipart_upload(**here, Key="open")["UploadId"]
    s3.upload_part(**here, Key="open", UploadId=upload, PartNumber=1, Body=data[:5 * MIB])


def read():
    for size in sizes:
        assert get(f"size/{size}") == data[:size], size
    assert get("parts") == data and get("parts", PartNumber=2) == data[8 * MIB:]
    for first, last in (0, 0), (MIB - 1, MIB), (7 * MIB + 3, 9 * MIB + 6):
        assert get("parts", Range=f"bytes={first}-{last}") == data[first:last + 1], first
    assert get("kms") == data[:2 * MIB]
    oldest = s3.list_object_versions(**here, Prefix="versions")["Versions"][-1]["VersionId"]
    assert (get("versions"), get("versions", VersionId=oldest)) == (b"new", b"old")


def unavailable():
    # The remaining holder has some of the blocks. A download must not begin with those and then be aborted.
    statuses = {status_of("parts", Range=f"bytes={block * MIB}-") for block in range(8)}
    assert statuses - {200} == {503}, statuses
    assert s3.head_object(**here, Key="parts")["ContentLength"] == len(data)
    s3.put_object(**here, Key="meanwhile", Body=b"1")
    assert get("meanwhile") == b"1"


def change():
    upload = {**here, "Key": "open", "UploadId": s3.list_multipart_uploads(**here)["Uploads"][-1]["UploadId"]}
    s3.upload_part_copy(**upload, PartNumber=2, CopySource="striped/parts",
                        CopySourceRange=f"bytes={5 * MIB}-{6 * MIB}")
    parts = [{"PartNumber": part["PartNumber"], "ETag": part["ETag"]} for part in s3.list_parts(**upload)["Parts"]]
    s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})
    s3.copy_object(**here, Key="copy", CopySource="striped/parts")
    s3.put_object_tagging(**here, Key="size/1000", Tagging={"TagSet": [{"Key": "a", "Value": "b"}]})
    for key in "parts", "size/1":
        s3.delete_object(**here, Key=key, VersionId="null")
        assert status_of(key) == 404
    assert get("copy") == data and get("open") == data[:6 * MIB + 1] and get("size/1000") == data[:1000]


{"write": write, "read": read, "unavailable": unavailable, "change": change}[sys.argv[2]]()
