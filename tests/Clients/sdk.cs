// The everyday work of the AWS SDK for .NET. Gateway and key come from the environment.
#:package AWSSDK.IdentityManagement@4.*
#:package AWSSDK.KeyManagementService@4.*
#:package AWSSDK.Scheduler@4.*
#:package AWSSDK.SecurityToken@4.*
#:package AWSSDK.SQS@4.*
#:property PublishAot=false
using System.Security.Cryptography;
using Amazon.IdentityManagement;
using Amazon.KeyManagementService;
using Amazon.Scheduler;
using Amazon.SecurityToken;
using Amazon.SQS;

var name = $"net{Guid.NewGuid():N}"[..12];
using var sqs = new AmazonSQSClient();
using var kms = new AmazonKeyManagementServiceClient();

var url = (await sqs.CreateQueueAsync(name)).QueueUrl;
var arn = (await sqs.GetQueueAttributesAsync(url, ["All"])).QueueARN;
await sqs.SendMessageBatchAsync(url, [new("a", "Grüße 😀")
{
    MessageAttributes = new() { ["raw"] = new() { DataType = "Binary", BinaryValue = new([0, 255]) } },
}]);
var got = await ReceiveAsync();
Require(got.Body == "Grüße 😀" && got.MessageAttributes["raw"].BinaryValue.ToArray() is [0, 255]);
await sqs.DeleteMessageAsync(url, got.ReceiptHandle);
await RefusedAsync<Amazon.SQS.Model.QueueDoesNotExistException>(sqs.GetQueueUrlAsync(name + "-none"));

var (secret, message) = ((await kms.CreateKeyAsync(new())).KeyMetadata.KeyId, "hello"u8.ToArray());
Dictionary<string, string> context = new() { ["for"] = name };
var box = (await kms.EncryptAsync(new() { KeyId = secret, Plaintext = new(message), EncryptionContext = context }))
    .CiphertextBlob.ToArray();
Require((await kms.DecryptAsync(new() { CiphertextBlob = new(box), EncryptionContext = context }))
    .Plaintext.ToArray().SequenceEqual(message));
await RefusedAsync<Amazon.KeyManagementService.Model.InvalidCiphertextException>(
    kms.DecryptAsync(new() { CiphertextBlob = new(box) }));
var signer = (await kms.CreateKeyAsync(new() { KeySpec = "ECC_NIST_P256", KeyUsage = "SIGN_VERIFY" })).KeyMetadata;
var signed = await kms.SignAsync(
    new() { KeyId = signer.KeyId, Message = new(message), SigningAlgorithm = "ECDSA_SHA_256" });
using var verifier = ECDsa.Create();
verifier.ImportSubjectPublicKeyInfo(
    (await kms.GetPublicKeyAsync(new() { KeyId = signer.KeyId })).PublicKey.ToArray(), out _);
Require(verifier.VerifyData(
    message, signed.Signature.ToArray(), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));

using var sts = new AmazonSecurityTokenServiceClient();
Require(arn.Contains((await sts.GetCallerIdentityAsync(new())).Account, StringComparison.Ordinal));

using var scheduler = Here(new AmazonSchedulerClient());
await scheduler.CreateScheduleAsync(new()
{
    Name = name,
    ScheduleExpression = $"at({DateTime.UtcNow.AddSeconds(2):s})",
    FlexibleTimeWindow = new() { Mode = FlexibleTimeWindowMode.OFF },
    Target = new() { Arn = arn, RoleArn = "any", Input = "due" },
});
Require((await ReceiveAsync()).Body == "due");
Require((await scheduler.GetScheduleAsync(new() { Name = name })).Target.Arn == arn);
Require((await scheduler.ListSchedulesAsync(new() { NamePrefix = name })).Schedules is [{ CreationDate.Year: > 2000 }]);
await scheduler.DeleteScheduleAsync(new() { Name = name });
await RefusedAsync<Amazon.Scheduler.Model.ResourceNotFoundException>(scheduler.GetScheduleAsync(new() { Name = name }));

using var iam = Here(new AmazonIdentityManagementServiceClient());
await iam.CreateUserAsync(new(name));
await RefusedAsync<Amazon.IdentityManagement.Model.EntityAlreadyExistsException>(iam.CreateUserAsync(new(name)));
await iam.PutUserPolicyAsync(new(name, "send",
    $$"""{"Statement": {"Effect": "Allow", "Action": "sqs:SendMessage", "Resource": "{{arn}}"} }"""));
var key = (await iam.CreateAccessKeyAsync(new() { UserName = name })).AccessKey;
Require((await iam.ListAccessKeysAsync(new() { UserName = name })).AccessKeyMetadata[0].AccessKeyId == key.AccessKeyId);
using var user = Here(new AmazonSQSClient(key.AccessKeyId, key.SecretAccessKey));
await user.SendMessageAsync(url, "allowed");
Require((int)(await RefusedAsync<AmazonSQSException>(user.PurgeQueueAsync(url))).StatusCode == 403);
await RefusedAsync<Amazon.IdentityManagement.Model.DeleteConflictException>(iam.DeleteUserAsync(new(name)));
await iam.DeleteAccessKeyAsync(new(key.AccessKeyId) { UserName = name });
await iam.DeleteUserPolicyAsync(new(name, "send"));
await iam.DeleteUserAsync(new(name));
await sqs.DeleteQueueAsync(url);

async Task<Amazon.SQS.Model.Message> ReceiveAsync() => (await sqs.ReceiveMessageAsync(
    new Amazon.SQS.Model.ReceiveMessageRequest(url) { WaitTimeSeconds = 20, MessageAttributeNames = ["All"] }))
    .Messages[0];

static T Here<T>(T client)
    where T : Amazon.Runtime.AmazonServiceClient
    => client.Config.ServiceURL is null ? throw new InvalidOperationException("AWS_ENDPOINT_URL is not used") : client;

static void Require(bool isSo, [System.Runtime.CompilerServices.CallerLineNumber] int line = 0)
    => _ = isSo ? 0 : throw new InvalidOperationException($"line {line} does not hold");

static async Task<T> RefusedAsync<T>(Task call)
    where T : Exception
{
    try
    {
        await call;
    }
    catch (T refusal)
    {
        return refusal;
    }
    throw new InvalidOperationException($"no {typeof(T).Name}");
}
