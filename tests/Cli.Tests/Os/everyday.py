"""The everyday work of the services' users. Arguments: the client, then the gateways of three nodes.

The client is boto3, or awscli for the library inside aws-cli 2, whose older versions speak forms to SQS."""
import hashlib
import importlib
import json
import subprocess
import sys
import tempfile
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

library = importlib.import_module(sys.argv[1])
# Importing awscli provides its own botocore.
import botocore.config  # noqa: E402
import botocore.exceptions  # noqa: E402
import botocore.session  # noqa: E402

create = library.client if sys.argv[1] == "boto3" else botocore.session.get_session().create_client
name = "t" + uuid.uuid4().hex[:8]


def client(service, node=0, key=None):
    return create(service, endpoint_url=sys.argv[2 + node], config=botocore.config.Config(signature_version=(
        "s3v4" if service == "s3" else "v4")), aws_access_key_id=key and key["AccessKeyId"],
        aws_secret_access_key=key and key["SecretAccessKey"])


def refused(expected, call, **arguments):
    try:
        call(**arguments)
    except botocore.exceptions.ClientError as error:
        got = f'{error.response["ResponseMetadata"]["HTTPStatusCode"]} {error.response["Error"]["Code"]}'
        assert got == expected, (got, error)
        return error
    raise AssertionError(f"not refused: {expected}")


def queue(suffix, **attributes):
    url = sqs.create_queue(QueueName=name + suffix, Attributes=attributes, tags={"team": "ä b"})["QueueUrl"]
    return url, sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["All"])["Attributes"]["QueueArn"]


def queues():
    dead, dead_arn = queue("-dead")
    url, _ = queue("", RedrivePolicy=json.dumps({"deadLetterTargetArn": dead_arn, "maxReceiveCount": 1}))
    pages = sqs.get_paginator("list_queues").paginate(QueueNamePrefix=name, PaginationConfig={"PageSize": 1})
    assert [page["QueueUrls"] for page in pages] == [[url], [dead]]
    assert sqs.list_dead_letter_source_queues(QueueUrl=dead)["queueUrls"] == [url]
    assert sqs.list_queue_tags(QueueUrl=url)["Tags"] == {"team": "ä b"}
    sqs.untag_queue(QueueUrl=url, TagKeys=["team"])
    assert "Tags" not in sqs.list_queue_tags(QueueUrl=url)
    body = " Grüße <&> +%20 😀\r\n"
    attributes = {"a.b": {"DataType": "String", "StringValue": "c"}, "z": {"DataType": "Binary", "BinaryValue": b"\0"}}
    poll = ThreadPoolExecutor().submit(client("sqs", 1).receive_message, QueueUrl=url, WaitTimeSeconds=20,
                                       MessageAttributeNames=["All"], AttributeNames=["All"])
    client("sqs", 2).send_message(QueueUrl=url, MessageBody=body, MessageAttributes=attributes)
    [got] = poll.result()["Messages"]
    assert (got["Body"], got["MessageAttributes"]) == (body, attributes), got
    assert got["MD5OfBody"] == hashlib.md5(body.encode()).hexdigest()
    sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=got["ReceiptHandle"], VisibilityTimeout=0)
    assert "Messages" not in sqs.receive_message(QueueUrl=url, AttributeNames=[])
    assert sqs.receive_message(QueueUrl=dead)["Messages"][0]["MessageId"] == got["MessageId"]
    largest = "😀" * (1 << 18)
    client("sqs", 1).send_message(QueueUrl=url, MessageBody=largest)
    assert client("sqs", 2).receive_message(QueueUrl=url)["Messages"][0]["Body"] == largest

    fifo, _ = queue(".fifo", FifoQueue="true", ContentBasedDeduplication="true")
    sent = sqs.send_message_batch(QueueUrl=fifo, Entries=[
        {"Id": str(i), "MessageBody": str(i), "MessageGroupId": "g" if i else "no good"} for i in range(10)])
    assert [(one["Id"], one["SenderFault"]) for one in sent["Failed"]] == [("0", True)]
    got = sqs.receive_message(QueueUrl=fifo, MaxNumberOfMessages=10)["Messages"]
    assert "".join(one["Body"] for one in got) == "123456789"
    assert len(sqs.delete_message_batch(QueueUrl=fifo, Entries=[
        {"Id": one["Body"], "ReceiptHandle": one["ReceiptHandle"]} for one in got])["Successful"]) == 9
    old = "AWS.SimpleQueueService."
    refused(f"400 {old}EmptyBatchRequest", sqs.send_message_batch, QueueUrl=url, Entries=[])
    refused("400 QueueAlreadyExists", sqs.create_queue, QueueName=name, Attributes={"DelaySeconds": "1"})
    sqs.purge_queue(QueueUrl=url)
    refused(f"403 {old}PurgeQueueInProgress", sqs.purge_queue, QueueUrl=url)
    sqs.delete_queue(QueueUrl=url)
    error = refused(f"400 {old}NonExistentQueue", sqs.get_queue_url, QueueName=name + "\1")
    assert isinstance(error, sqs.exceptions.QueueDoesNotExist)


def openssl(command, **files):
    with tempfile.TemporaryDirectory() as folder:
        for file, content in files.items():
            Path(folder, file).write_bytes(content)
        return subprocess.run(["openssl", *command.split()], cwd=folder, check=True, stdout=subprocess.PIPE).stdout


def keys():
    kms, other = client("kms"), client("kms", 1)

    def new(spec="SYMMETRIC_DEFAULT", usage="ENCRYPT_DECRYPT"):
        return kms.create_key(KeySpec=spec, KeyUsage=usage)["KeyMetadata"]["Arn"]

    alias = "alias/" + name
    kms.create_alias(AliasName=alias, TargetKeyId=new())
    data = kms.generate_data_key(KeyId=alias, KeySpec="AES_256", EncryptionContext={"for": "x"})
    refused("400 InvalidCiphertextException", other.decrypt, CiphertextBlob=data["CiphertextBlob"])
    moved = kms.re_encrypt(
        CiphertextBlob=data["CiphertextBlob"], SourceEncryptionContext={"for": "x"}, DestinationKeyId=new())
    assert other.decrypt(CiphertextBlob=moved["CiphertextBlob"])["Plaintext"] == data["Plaintext"]
    for spec in "RSA_2048 ECC_NIST_P256 ECC_NIST_P384 ECC_NIST_P521 ECC_SECG_P256K1 ECC_NIST_EDWARDS25519".split():
        public = kms.get_public_key(KeyId=new(spec, "SIGN_VERIFY"))
        for algorithm in public["SigningAlgorithms"]:
            asked = dict(KeyId=public["KeyId"], Message=b"hello", SigningAlgorithm=algorithm)
            signature = other.sign(**asked)["Signature"]
            assert kms.verify(Signature=signature, **asked)["SignatureValid"]
            refused("400 KMSInvalidSignatureException", kms.verify, Signature=signature[1:], **asked)
            options = "" if "25519" in spec else "-digest sha" + algorithm[-3:]
            options += " -pkeyopt rsa_padding_mode:pss -pkeyopt rsa_pss_saltlen:digest" if "PSS" in algorithm else ""
            openssl(f"pkeyutl -verify -pubin -keyform DER -inkey key -rawin -in text -sigfile signature {options}",
                    key=public["PublicKey"], text=b"hello", signature=signature)
    rsa = dict(KeyId=new("RSA_2048"), EncryptionAlgorithm="RSAES_OAEP_SHA_1")
    sealed = openssl("pkeyutl -encrypt -pubin -keyform DER -inkey key -in text -pkeyopt rsa_padding_mode:oaep",
                     key=kms.get_public_key(KeyId=rsa["KeyId"])["PublicKey"], text=b"hello")
    assert kms.decrypt(CiphertextBlob=sealed, **rsa)["Plaintext"] == b"hello"
    kms.encrypt(Plaintext=bytes(214), **rsa)
    refused("400 ValidationException", kms.encrypt, Plaintext=bytes(215), **rsa)
    mac = dict(KeyId=new("HMAC_384", "GENERATE_VERIFY_MAC"), Message=b"hello", MacAlgorithm="HMAC_SHA_384")
    assert other.verify_mac(Mac=kms.generate_mac(**mac)["Mac"], **mac)["MacValid"]
    if hasattr(kms, "derive_shared_secret"):
        ours = new("ECC_NIST_P256", "KEY_AGREEMENT")
        pair = kms.generate_data_key_pair(KeyId=alias, KeyPairSpec="ECC_NIST_P256")
        agreed = kms.derive_shared_secret(KeyId=ours, KeyAgreementAlgorithm="ECDH", PublicKey=pair["PublicKey"])
        assert agreed["SharedSecret"] == openssl(
            "pkeyutl -derive -keyform DER -inkey own -peerform DER -peerkey peer",
            own=pair["PrivateKeyPlaintext"], peer=kms.get_public_key(KeyId=ours)["PublicKey"])


def schedules():
    scheduler, (url, arn) = client("scheduler", 2), queue("-slots")
    tags = [{"Key": key, "Value": "1"} for key in "abc"]
    group = scheduler.create_schedule_group(Name=name, Tags=tags)["ScheduleGroupArn"]
    scheduler.untag_resource(ResourceArn=group, TagKeys=["b", "a"])
    assert scheduler.list_tags_for_resource(ResourceArn=group)["Tags"] == tags[2:]
    trust = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "scheduler.amazonaws.com"}}
    role = client("iam").create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps({"Statement": trust}))["Role"]
    client("iam").attach_role_policy(RoleName=name, PolicyArn="arn:aws:iam::aws:policy/AmazonSQSFullAccess")
    schedule = dict(Name="now", GroupName=name, ScheduleExpression="rate(1 day)", StartDate=int(time.time()) + 99,
                    FlexibleTimeWindow={"Mode": "OFF"}, Target={"Arn": arn, "RoleArn": role["Arn"], "Input": "tick"})
    scheduler.create_schedule(**schedule)
    refused("409 ConflictException", scheduler.create_schedule, **schedule)
    scheduler.update_schedule(**{**schedule, "ScheduleExpression": time.strftime("at(%FT%T)", time.gmtime())})
    assert sqs.receive_message(QueueUrl=url, WaitTimeSeconds=20)["Messages"][0]["Body"] == "tick"
    assert scheduler.get_schedule(Name="now", GroupName=name)["Target"] == schedule["Target"]
    assert [one["Name"] for one in scheduler.list_schedules(GroupName=name)["Schedules"]] == ["now"]
    refused("400 ValidationException", scheduler.get_schedule, Name="no good")
    scheduler.delete_schedule_group(Name=name)
    refused("404 ResourceNotFoundException", scheduler.delete_schedule, Name="now", GroupName=name)


def access():
    iam, root = client("iam"), client("s3", 1)
    root.create_bucket(Bucket=name)
    root.put_object(Bucket=name, Key="secret", Body=b"x")
    upload = root.create_multipart_upload(Bucket=name, Key="secret")["UploadId"]
    policy = {"Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": f"arn:aws:s3:::{name}/own/*"}]}
    user = iam.create_user(UserName=name)["User"]
    iam.put_user_policy(UserName=name, PolicyName="p", PolicyDocument=json.dumps(policy))
    assert iam.get_user_policy(UserName=name, PolicyName="p")["PolicyDocument"] == policy
    key = iam.create_access_key(UserName=name)["AccessKey"]
    assert iam.list_access_keys(UserName=name)["AccessKeyMetadata"][0]["AccessKeyId"] == key["AccessKeyId"]
    s3, sts = client("s3", 1, key), client("sts", 2, key)
    assert sts.get_caller_identity()["Arn"] == user["Arn"]
    own = dict(Bucket=name, Key="own/a")
    part = dict(own, UploadId=s3.create_multipart_upload(**own)["UploadId"])
    tag = s3.upload_part(PartNumber=1, Body=b"a", **part)["ETag"]
    for _ in range(2):
        s3.complete_multipart_upload(MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": tag}]}, **part)
    assert s3.get_object(**own)["Body"].read() == b"a"
    refused("403 AccessDenied", s3.get_object, Bucket=name, Key="secret")
    refused("403 AccessDenied", s3.list_objects_v2, Bucket=name)
    refused("403 AccessDenied", s3.copy_object, CopySource=f"{name}/secret", **own)
    refused("404 NoSuchUpload", s3.upload_part, UploadId=upload, PartNumber=1, Body=b"y", **own)
    gone = s3.delete_objects(Bucket=name, Delete={"Objects": [{"Key": "secret"}, {"Key": "own/a"}]})
    assert (gone["Errors"][0]["Code"], gone["Deleted"]) == ("AccessDenied", [{"Key": "own/a"}])
    refused("403 AccessDenied", client("sqs", 0, key).list_queues)
    refused("403 AccessDeniedException", client("kms", 0, key).create_key)
    kms, theirs = client("kms"), client("kms", 1, key)
    secret = dict(KeyId=kms.create_key()["KeyMetadata"]["KeyId"])
    grant = kms.create_grant(GranteePrincipal=user["Arn"], Operations=["Encrypt", "RetireGrant"], **secret)
    assert kms.list_grants(**secret)["Grants"][0]["GranteePrincipal"] == user["Arn"]
    blob = theirs.encrypt(Plaintext=b"x", **secret)["CiphertextBlob"]
    refused("403 AccessDeniedException", theirs.decrypt, CiphertextBlob=blob)
    theirs.retire_grant(GrantToken=grant["GrantToken"])
    refused("403 AccessDeniedException", theirs.encrypt, Plaintext=b"x", **secret)
    kms.put_key_policy(PolicyName="default", Policy=json.dumps({"Statement": {
        "Effect": "Allow", "Principal": {"AWS": user["Arn"]}, "Action": "kms:Decrypt", "Resource": "*"}}), **secret)
    assert theirs.decrypt(CiphertextBlob=blob)["Plaintext"] == b"x"
    refused("403 SignatureDoesNotMatch", client("sts", 0, {**key, "SecretAccessKey": "x"}).get_caller_identity)
    iam.delete_access_key(UserName=name, AccessKeyId=key["AccessKeyId"])
    time.sleep(3.1)  # What is promised; a slow machine only waits longer.
    refused("403 InvalidAccessKeyId", s3.get_object, **own)
    refused("403 InvalidClientTokenId", sts.get_caller_identity)


sqs = client("sqs")
for part in (queues, keys, schedules, access):
    part()
