// The everyday work of the AWS SDK for .NET with SQS, KMS and STS. Gateway and key come from the environment.
#:package AWSSDK.KeyManagementService@4.*
#:package AWSSDK.SecurityToken@4.*
#:package AWSSDK.SQS@4.*
#:property PublishAot=false
using System.Security.Cryptography;
using Amazon.KeyManagementService;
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
await sqs.DeleteQueueAsync(url);

async Task<Amazon.SQS.Model.Message> ReceiveAsync() => (await sqs.ReceiveMessageAsync(
    new Amazon.SQS.Model.ReceiveMessageRequest(url) { WaitTimeSeconds = 20, MessageAttributeNames = ["All"] }))
    .Messages[0];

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
