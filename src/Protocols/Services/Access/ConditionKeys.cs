using System.Collections.Frozen;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The condition keys that requests supply, in lower case. Any other key is refused, since a Deny that tests
/// it would have no effect. A key that ends in '/' or ':' is a prefix.</summary>
static class ConditionKeys
{
    public const string ObjectTag = "s3:existingobjecttag/", EncryptionContext = "kms:encryptioncontext:";
    public const string PrincipalTag = "aws:principaltag/", ResourceTag = "aws:resourcetag/";
    public const string RequestTag = "aws:requesttag/", TagKeys = "aws:tagkeys", ClientId = "iot:clientid";

    public const string CopySource = "s3:x-amz-copy-source", IfMatch = "s3:if-match";
    public const string EncryptionKey = "s3:x-amz-server-side-encryption-aws-kms-key-id";
    public const string TokenIssueTime = "aws:tokenissuetime", ObjectCreation = "s3:objectcreationoperation";

    /// <summary>Those that the <see cref="Requester"/> supplies to every operation, in their usual spelling.</summary>
    public static readonly string[] General =
    [
        "aws:username", "aws:userid", "aws:PrincipalArn", "aws:PrincipalAccount", "aws:PrincipalType",
        "aws:PrincipalTag/", "aws:TokenIssueTime", "aws:PrincipalIsAWSService", "aws:PrincipalServiceName",
        "aws:SourceArn", "aws:SourceAccount", "aws:SourceOwner", "aws:SourceIp", "aws:SecureTransport", "aws:UserAgent",
        "aws:Referer", "aws:ViaAWSService", "aws:CurrentTime", "aws:EpochTime", "aws:ResourceAccount",
        "s3:ResourceAccount", "kms:CallerAccount", "kms:ViaService",
    ];

    /// <summary>Policies may test these, but no request has them.</summary>
    public static readonly string[] AlwaysAbsent = ["aws:MultiFactorAuthPresent", "aws:MultiFactorAuthAge"];

    static readonly FrozenSet<string> OfPrincipal =
    [
        "aws:username", "aws:userid", "aws:principalarn", "aws:principalaccount", "aws:principaltype", PrincipalTag,
        "aws:principalisawsservice", "aws:principalservicename", "aws:sourcearn", "aws:sourceaccount",
        "aws:sourceowner", "aws:resourceaccount", "s3:resourceaccount", "kms:calleraccount",
        "aws:multifactorauthpresent", "aws:multifactorauthage",
    ];

    static readonly FrozenSet<string> All
        = [.. General.Concat(AlwaysAbsent).Select(key => key.ToLowerInvariant()), .. Operations.Keys];

    static readonly string[] Prefixes = [.. All.Where(key => key[^1] is '/' or ':')];

    /// <summary>Lower case, except for the name after a prefix.</summary>
    /// <exception cref="Refusal">No request has this key.</exception>
    public static string Normalize(string key)
    {
        var stem = StemOf(key.ToLowerInvariant());
        return All.Contains(stem) ? stem + key[stem.Length..] : throw new Refusal(Refusal.Invalid,
            $"the condition key {key} is not supported; docs/reference/actions.md lists the keys");
    }

    /// <summary>The prefix of a key, or the whole key if it has none.</summary>
    public static string StemOf(string key)
        => Array.Find(Prefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal)) ?? key;

    /// <summary>Whether the value is the same in all requests of a principal.</summary>
    public static bool IsOfPrincipal(string key) => OfPrincipal.Contains(StemOf(key));

    /// <summary>Whether a request gives the key one value in several spellings, of which a policy may use any.
    /// </summary>
    public static bool HasSpellings(string key) => key is CopySource or EncryptionKey or IfMatch;

    /// <summary>The spellings of <see cref="CopySource"/>.</summary>
    /// <param name="path">The bucket and the decoded key.</param>
    public static string[] SpellCopySource(string path, string? version) =>
    [
        .. from text in new[] { path, string.Join('/', path.Split('/').Select(Uri.EscapeDataString)) }
           from rooted in new[] { text, "/" + text }
           select version is null ? rooted : $"{rooted}?versionId={version}",
    ];

    public static bool IsTag(string key) => StemOf(key) is ResourceTag or RequestTag or TagKeys;
}
