using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

sealed record BuiltInPolicy(ManagedPolicyRow Row, HeldPolicy Held);

/// <summary>Counterparts of common AWS-managed policies, for the services that exist here. Rows refer to them by ARN,
/// so none may be removed, and a new one needs a new chain level.</summary>
static class BuiltInPolicies
{
    public const string ArnPrefix = "arn:aws:iam::aws:policy";

    const string ServiceRole = "/service-role/";
    const string ReadS3 = "s3:Get* s3:List*", ReadQueues = "sqs:Get* sqs:List*", ReadIam = "iam:Get* iam:List*";
    const string ReadFunctions = "lambda:Get* lambda:List*", ReadSchedules = "scheduler:Get* scheduler:List*";
    const string ReadKeys = "kms:Describe* kms:Get* kms:List*", ReadRoles = "iam:GetRole iam:ListRoles";
    const string WriteLogs = "logs:CreateLogGroup logs:CreateLogStream logs:PutLogEvents";

    static readonly ImmutableSortedDictionary<string, BuiltInPolicy> ByArn = new[]
    {
        Of(null, "AdministratorAccess", Allow("*")),
        Of(null, "PowerUserAccess", Allow("iam:*", "NotAction"), Allow("iam:ListRoles")),
        Of(null, "ReadOnlyAccess",
            Allow($"{ReadS3} {ReadQueues} {ReadIam} {ReadFunctions} {ReadSchedules} {ReadKeys} {GraphNames.Read}")),
        Of(null, "IAMFullAccess", Allow("iam:*")),
        Of(null, "IAMReadOnlyAccess", Allow(ReadIam)),
        Of(null, "AmazonS3FullAccess", Allow("s3:*")),
        Of(null, "AmazonS3ReadOnlyAccess", Allow(ReadS3)),
        Of(null, "AmazonSQSFullAccess", Allow("sqs:*")),
        Of(null, "AmazonSQSReadOnlyAccess", Allow(ReadQueues)),
        Of(null, "AWSKeyManagementServicePowerUser", Allow(
            $"{ReadKeys} kms:CreateKey kms:CreateAlias kms:DeleteAlias kms:GenerateRandom kms:TagResource "
            + "kms:UntagResource")),
        Of(null, "AmazonEventBridgeSchedulerFullAccess", Allow("scheduler:*"), AllowPassing("scheduler")),
        Of(null, "AmazonEventBridgeSchedulerReadOnlyAccess", Allow(ReadSchedules)),
        Of(null, "AWSIoTDataAccess", Allow("iot:Connect iot:Publish iot:Subscribe iot:Receive")),
        Of(null, "AWSLambda_FullAccess", Allow($"lambda:* {ReadRoles}"), AllowPassing("lambda")),
        Of(null, "AWSLambda_ReadOnlyAccess", Allow($"{ReadFunctions} {ReadRoles}")),
        Of(null, "AWSLambdaExecute", Allow($"{WriteLogs} s3:GetObject s3:PutObject")),
        Of(ServiceRole, "AWSLambdaBasicExecutionRole", Allow(WriteLogs)),
        Of(ServiceRole, "AWSLambdaRole", Allow("lambda:InvokeFunction")),
        Of(ServiceRole, "AWSLambdaSQSQueueExecutionRole",
            Allow($"{WriteLogs} sqs:ReceiveMessage sqs:DeleteMessage sqs:GetQueueAttributes")),
    }.ToImmutableSortedDictionary(policy => ArnOf(policy.Row), policy => policy, StringComparer.Ordinal);

    public static IEnumerable<BuiltInPolicy> All => ByArn.Values;

    public static BuiltInPolicy? Find(string arn) => ByArn.GetValueOrDefault(arn);

    public static string ArnOf(ManagedPolicyRow policy) => ArnPrefix + (policy.Path ?? "/") + policy.Name;

    static BuiltInPolicy Of(string? path, string name, params JsonNode[] statements)
    {
        var id = "ANPA" + Base32.Encode(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 10)).ToUpperInvariant();
        var document = new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = statements.ToJson(one => one) };
        return new(new(name, id, Created: 0, Serial: 0, null, DefaultVersion: 1, LastVersion: 1, 0) { Path = path },
            new(name, document.ToJsonString()));
    }

    static JsonObject Allow(string actions, string element = "Action")
        => new() { ["Effect"] = "Allow", [element] = actions.Split(' ').ToJson(one => one), ["Resource"] = "*" };

    static JsonObject AllowPassing(string service)
    {
        var statement = Allow("iam:PassRole");
        statement["Condition"] = new JsonObject
        {
            ["StringEquals"] = new JsonObject { ["iam:PassedToService"] = service + ".amazonaws.com" },
        };
        return statement;
    }
}
