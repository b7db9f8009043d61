using System.Collections.Frozen;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Audit;

/// <summary>Decides which log a request belongs to. Each log has its own space, so none can displace another.</summary>
static class AuditKinds
{
    public const string Change = "change", Key = "key", Data = "data", Denied = "denied", Failed = "failed";

    public static readonly string[] All = [Change, Key, Data, Denied, Failed];

    static readonly string[] KeyActions =
    [
        "kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:Sign", "kms:Verify", "kms:*Mac",
        "kms:DeriveSharedSecret", "kms:GetPublicKey",
    ];

    static readonly string[] DataActions =
    [
        "*:Get*", "*:List*", "*:Describe*", "s3:*Object", "s3:*ObjectTagging", "s3:AbortMultipartUpload",
        "sqs:*Message", "sqs:ChangeMessageVisibility", "kms:GenerateRandom", "lambda:Invoke*", "iot:*", "graph:*",
        "lease:*", "task:*", "ipc:Publish", "iam:" + AccessQuestion.Operation,
    ];

    static readonly FrozenDictionary<string, string> ByOperation = Operations.Rows
        .DistinctBy(static row => row.Operation)
        .ToFrozenDictionary(static row => row.Operation, static row => OfAction(row.Action));

    /// <summary>The log of a successful operation, by its main action in the <see cref="OperationTable"/>. Whatever
    /// is not known to read or to handle data is a change.</summary>
    public static string Of(string operation) => ByOperation.GetValueOrDefault(operation) ?? OfAction(operation);

    /// <summary>The log of a request that was not denied. Only what may have had an effect stays in the logs of
    /// changes and keys, because anyone can send invalid requests.</summary>
    public static string After(string kind, bool mayHaveEffect) => mayHaveEffect || kind == Data ? kind : Failed;

    /// <param name="result">The code of a <see cref="Refusal"/>, or <see cref="AuditRecord.Ok"/>.</param>
    public static string After(string kind, string result)
        => result is Refusal.Denied or Refusal.OverQuota ? Denied : After(kind, result == AuditRecord.Ok);

    static string OfAction(string action) => KeyActions.Any(pattern => Statement.Matches(pattern, action)) ? Key
        : DataActions.Any(pattern => Statement.Matches(pattern, action)) ? Data : Change;
}
