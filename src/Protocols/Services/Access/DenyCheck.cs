using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Refuses a Deny that no request could match. It runs when a policy is written, never when one is read, so
/// stored policies stay valid.</summary>
static class DenyCheck
{
    /// <summary>Operations that are authorized under the name of another action.</summary>
    static readonly (string Action, string[] Operations)[] Aliases =
    [
        ("s3:ListAllMyBuckets", ["s3:ListBuckets"]),
        ("s3:ListBucket", ["s3:ListObjects", "s3:ListObjectsV2", "s3:HeadBucket"]),
        ("s3:ListBucketVersions", ["s3:ListObjectVersions"]),
        ("s3:ListBucketMultipartUploads", ["s3:ListMultipartUploads"]),
        ("s3:ListMultipartUploadParts", ["s3:ListParts"]),
        ("s3:GetObject", ["s3:HeadObject"]),
        ("s3:PutObject", ["s3:CopyObject", "s3:PostObject", "s3:UploadPart", "s3:UploadPartCopy"]),
        ("s3:PutObject", ["s3:CreateMultipartUpload", "s3:CompleteMultipartUpload"]),
        ("s3:DeleteObject", ["s3:DeleteObjects"]),
        ("s3:PutBucketCORS", ["s3:DeleteBucketCors"]),
        ("s3:PutBucketTagging", ["s3:DeleteBucketTagging"]),
        ("s3:PutLifecycleConfiguration", ["s3:PutBucketLifecycleConfiguration", "s3:DeleteBucketLifecycle"]),
        ("s3:PutEncryptionConfiguration", ["s3:PutBucketEncryption", "s3:DeleteBucketEncryption"]),
        ("s3:PutBucketPublicAccessBlock", ["s3:PutPublicAccessBlock", "s3:DeletePublicAccessBlock"]),
        ("sqs:SendMessage", ["sqs:SendMessageBatch"]),
        ("sqs:DeleteMessage", ["sqs:DeleteMessageBatch"]),
        ("sqs:ChangeMessageVisibility", ["sqs:ChangeMessageVisibilityBatch"]),
        ("sqs:ReceiveMessage", ["sqs:PeekMessages"]),
        ("kms:ReEncryptFrom", ["kms:ReEncrypt"]),
        ("kms:CreateGrant", ["kms:ShareKey"]),
        ("lambda:InvokeFunction", ["lambda:Invoke"]),
    ];

    /// <exception cref="Refusal">With <paramref name="code"/>.</exception>
    public static void Require(IEnumerable<Statement> statements, string account, string code)
    {
        foreach (var deny in statements.Where(one => one is { Allows: false, IsNotAction: false }))
        {
            if (ActionFaults(deny).Concat(deny.IsNotResource ? [] : ResourceFaults(deny, account)).FirstOrDefault()
                is { } fault)
                throw new Refusal(code, $"a Deny would have no effect: {fault}");
        }
    }

    /// <summary>The action under which an operation is authorized; null if it is its own.</summary>
    public static string? ActionOf(string operation)
        => Array.Find(Aliases, alias => alias.Operations.Contains(operation, StringComparer.OrdinalIgnoreCase)).Action;

    static IEnumerable<string> ActionFaults(Statement deny)
        => from alias in Aliases
           from operation in alias.Operations.Intersect(deny.Actions, StringComparer.OrdinalIgnoreCase)
           where !deny.Actions.Any(pattern => Statement.Matches(pattern, alias.Action.ToUpperInvariant()))
           select $"{operation} is not an action; deny {alias.Action}";

    static IEnumerable<string> ResourceFaults(Statement deny, string account)
    {
        // A variable can have any value, like a star.
        var resources = Array.ConvertAll(deny.Resources,
            one => one.HasVariables ? one.Text.Split("${")[0] + "*" : one.Text);
        foreach (var resource in resources)
        {
            var local = Localized(resource, account);
            if (local != resource && !resources.Any(pattern => Statement.Matches(pattern, local)))
                yield return $"{resource} cannot match the ARNs of this network; write {local}";
        }
        foreach (var action in deny.Actions)
        {
            if (ResourceKindOf(action, account) is { } kind && !resources.Any(one => CanMatch(one, kind)))
                yield return $"{action.ToLowerInvariant()} needs a resource such as {kind}";
        }
    }

    /// <summary>The ARN as this network would write it. A star can span fields, so after one only an account number is
    /// recognized.</summary>
    static string Localized(string resource, string account)
    {
        var fields = resource.Split(':');
        string[] own = fields switch
        {
            [_, _, "s3" or "graph", ..] => ["arn", "aws", fields[2], "", ""],
            [_, _, "iam", ..] => ["arn", "aws", "iam", "", account],
            [_, _, var service, ..] when PolicyRegions.IsRegional(service)
                => ["arn", "aws", fields[2], Account.Region, account],
            _ => [],
        };
        var isAligned = true;
        for (var i = 0; i < Math.Min(own.Length, fields.Length - 1); i++)
        {
            if ((isAligned || (fields[i].Length == 12 && fields[i].All(char.IsAsciiDigit)))
                && !Statement.Matches(fields[i], own[i]))
                fields[i] = own[i];
            isAligned &= !fields[i].Contains('*', StringComparison.Ordinal);
        }
        return string.Join(':', fields);
    }

    /// <summary>For the actions that are often written with the wrong kind of resource.</summary>
    static string? ResourceKindOf(string action, string account) => action switch
    {
        "S3:GETOBJECT" or "S3:PUTOBJECT" or "S3:DELETEOBJECT" or "S3:GETOBJECTVERSION" or "S3:DELETEOBJECTVERSION"
            => "arn:aws:s3:::BUCKET/*",
        "S3:LISTBUCKET" or "S3:LISTBUCKETVERSIONS" or "S3:DELETEBUCKET" => "arn:aws:s3:::BUCKET",
        "KMS:ENCRYPT" or "KMS:DECRYPT" or "KMS:SIGN" or "KMS:GENERATEDATAKEY" or "KMS:SCHEDULEKEYDELETION"
            => $"arn:aws:kms:*:{account}:key/*",
        "IOT:CONNECT" => $"arn:aws:iot:*:{account}:client/*",
        "IOT:SUBSCRIBE" => $"arn:aws:iot:*:{account}:topicfilter/*",
        "IOT:PUBLISH" or "IOT:RETAINPUBLISH" or "IOT:RECEIVE" => $"arn:aws:iot:*:{account}:topic/*",
        _ => null,
    };

    /// <summary>True in case of doubt.</summary>
    static bool CanMatch(string pattern, string kind)
    {
        var (given, wanted) = (pattern.Split('/', 2), kind.Split('/'));
        if (wanted.Length == 1)
            return given.Length == 1;
        var (type, wantedType) = (given[0].Split(':')[^1], wanted[0].Split(':')[^1]);
        return type.AsSpan().ContainsAny('*', '?')
            || (given.Length == 2 && (wantedType == "BUCKET" || type == wantedType));
    }
}
