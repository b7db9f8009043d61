using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;

namespace QuilActors.Protocols.Tests.Services;

/// <summary>A service that throws fails the test by <see cref="TableWorld.Node.Failed"/>.</summary>
public sealed class MalformedInputTests
{
    static readonly JsonArray Odd = JsonNode.Parse("""
        [null, "", " ", "a/b", "Europe", "\u0000\uffff😀", "AAAA", "H * * * *", -1, 1e99, true, [], [null], {}, {"":{}}]
        """)!.AsArray();

    [Theory]
    [InlineData("sqs",
        "CreateQueue SetQueueAttributes SendMessageBatch ReceiveMessage DeleteMessageBatch ListQueues", """
        {"QueueName":"q","QueueUrl":"q","Attributes":{"RedrivePolicy":"","DelaySeconds":"0"},"tags":{"a":"b"},
         "NextToken":"p","MessageAttributeNames":["a.*"],"Entries":[{"Id":"a","MessageBody":"x","ReceiptHandle":"h",
         "MessageAttributes":{"a":{"DataType":"Number","StringValue":"1"}}}]}
        """)]
    [InlineData("kms", "CreateKey Sign Verify Decrypt UpdateAlias", """
        {"AliasName":"alias/k","KeyId":"alias/k","TargetKeyId":"alias/k","KeySpec":"ECC_NIST_P256","Message":"AAAA",
         "KeyUsage":"SIGN_VERIFY","SigningAlgorithm":"ECDSA_SHA_256","Signature":"AAAA","CiphertextBlob":"AAAA"}
        """)]
    [InlineData("kms", "CreateKey DeriveSharedSecret TagResource", """
        {"AliasName":"alias/k","KeyId":"alias/k","KeySpec":"ECC_NIST_P256","KeyUsage":"KEY_AGREEMENT",
         "KeyAgreementAlgorithm":"ECDH","PublicKey":"AAAA","Tags":[{"TagKey":"a","TagValue":"b"}]}
        """)]
    [InlineData("kms", "CreateKey PutKeyPolicy CreateGrant ListGrants RetireGrant RevokeGrant Encrypt", """
        {"AliasName":"alias/k","KeyId":"alias/k","GranteePrincipal":"u","Operations":["Encrypt"],"GrantId":"a",
         "Constraints":{"EncryptionContextSubset":{"a":"b"}},"GrantToken":"a_b","EncryptionContext":{"a":"b"},
         "Policy":"{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"*\",\"Resource\":\"*\"}}"}
        """)]
    [InlineData("iam", "CreateUser PutUserPolicy GetUserPolicy DeleteAccessKey ListUsers", """
        {"UserName":"u","PolicyName":"p","PolicyDocument":"{}","AccessKeyId":"k","Marker":"p"}
        """)]
    [InlineData("task", "Submit Take Renew Fail", """{"Data":"x","Owner":"o","Id":1,"Token":2,"TtlSeconds":1}""")]
    [InlineData("scheduler", "CreateSchedule UpdateSchedule GetSchedule ListSchedules", """
        {"Name":"s","GroupName":"default","ScheduleExpression":"* * * * *","ScheduleExpressionTimezone":"UTC",
         "StartDate":0,"Target":{"Arn":"QUEUE","Input":"x","DeadLetterConfig":{"Arn":"QUEUE"}},
         "FlexibleTimeWindow":{"Mode":"FLEXIBLE","MaximumWindowInMinutes":1}}
        """)]
    public void Any_value_in_any_field_is_taken_or_refused(string service, string actions, string json)
    {
        var caller = new Caller(new TableWorld(1), service);
        var good = JsonNode.Parse(json.Replace("QUEUE", caller.World.Account.Arn("sqs", "q")))!;
        var first = actions.Split(' ')[0];
        caller.Do(first, good);
        foreach (var broken in (byte[][])[[.. "{"u8], [.. "[]"u8], [.. "{\"a\":\"\\ud800\"}"u8], [.. "{\""u8, 0xff]])
            caller.Refuses(Refusal.Invalid, first, broken);
        for (var field = 0; field < Below(good).Count(); field++)
        {
            foreach (var odd in Odd)
            {
                var input = good.DeepClone();
                Below(input).ElementAt(field).ReplaceWith(odd?.DeepClone());
                Assert.All(actions.Split(' '),
                    action => Assert.NotEqual(Refusal.Failed, caller.Ask(action, input).Code));
                caller.Skip(120);
            }
        }
    }

    static IEnumerable<JsonNode> Below(JsonNode node)
        => ((node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray ?? [])
            .SelectMany(child => Below(child!).Prepend(child!));
}
