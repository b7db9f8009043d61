using System.Text.Json.Nodes;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Files;

/// <summary>The SSE-KMS envelope that an object stores in its system metadata.</summary>
/// <param name="Arn">The ARN of the KMS key.</param>
/// <param name="Blob">The data key, encrypted with the KMS key, in base64.</param>
/// <param name="Context">The encryption context that the client gave, JSON in base64; may be empty.</param>
sealed record KmsEnvelope(string Arn, string Blob, string Context)
{
    public KeyValuePair<string, string> Note => new(ObjectKey.NamedNote, $"{Arn} {Blob} {Context}");

    /// <summary>Null for an object under the cluster key alone.</summary>
    public static KmsEnvelope? Of(IReadOnlyDictionary<string, string> metadata)
        => metadata.GetValueOrDefault(ObjectKey.NamedNote)?.Split(' ') is [var arn, var blob, var context]
            ? new KmsEnvelope(arn, blob, context) : null;
}

/// <summary>Gets data keys for SSE-KMS objects from the key service, with the caller's permissions. None is cached, so
/// disabling a KMS key makes its objects unreadable immediately.</summary>
/// <param name="services">Returns null on a node without services.</param>
/// <param name="caller">The administrator for whom <see cref="Root"/> acts, for the audit log.</param>
sealed class DataKeys(Func<ServicesClient?> services, string? caller = null)
{
    public const int ContextCharsMax = 1536;

    /// <summary>The principal for callers of the admin API.</summary>
    public static AccessKeyOwner Root { get; } = AccessKeyOwner.Root("");

    /// <summary>Adds a new data key and its envelope to the upload.</summary>
    /// <exception cref="Refusal">The key service refused to generate a data key.</exception>
    public async Task<BeginUpload> SealAsync(
        AccessKeyOwner user, string keyId, BeginUpload begin, string context, CancellationToken cancel)
    {
        var made = await CallAsync(user, "GenerateDataKey", new()
        {
            ["KeyId"] = keyId,
            ["KeySpec"] = "AES_256",
            ["EncryptionContext"] = ContextOf((begin.Bucket, begin.Key), context),
        }, cancel);
        var named = new KmsEnvelope((string)made["KeyId"]!, (string)made["CiphertextBlob"]!, context);
        return begin with { Metadata = begin.Metadata.Append(named.Note).ToDictionary(), DataKey = KeyIn(made) };
    }

    /// <exception cref="Refusal">The key service refused to decrypt the data key.</exception>
    public async Task<DataKey> OpenAsync(
        AccessKeyOwner user, KmsEnvelope named, (string Bucket, string Key) target, CancellationToken cancel)
        => KeyIn(await CallAsync(user, "Decrypt", new()
        {
            ["KeyId"] = named.Arn,
            ["CiphertextBlob"] = named.Blob,
            ["EncryptionContext"] = ContextOf(target, named.Context),
        }, cancel));

    /// <summary>The ARN of a key, then its id and its aliases. For an unknown key, only the given name.</summary>
    public async Task<string[]> NamesOfAsync(string keyId, CancellationToken cancel)
    {
        try
        {
            var key = (await CallAsync(Root, "DescribeKey", new() { ["KeyId"] = keyId }, cancel))["KeyMetadata"]!;
            var listed = await CallAsync(Root, "ListAliases", new() { ["KeyId"] = $"{key["Arn"]}" }, cancel);
            return
            [
                $"{key["Arn"]}", $"{key["KeyId"]}",
                .. listed["Aliases"]!.AsArray()
                    .SelectMany(one => new[] { $"{one!["AliasName"]}", $"{one["AliasArn"]}" }),
            ];
        }
        catch (Refusal unknown) when (unknown.Code == "KMS.NotFoundException")
        {
            return [keyId];
        }
    }

    static DataKey KeyIn(JsonNode answer) => new(Convert.FromBase64String((string)answer["Plaintext"]!));

    static JsonObject ContextOf((string Bucket, string Key) target, string given)
    {
        var bytes = new byte[ContextCharsMax];
        if (given.Length > ContextCharsMax || given.Any(char.IsWhiteSpace)
            || !Convert.TryFromBase64String(given, bytes, out var length))
            throw Input.Wrong("the encryption context", $"JSON in at most {ContextCharsMax} characters of base64");
        var json = Input.Parse(bytes.AsSpan(0, length));
        var context = json.Names.Select(name => KeyValuePair.Create(name, json.Text(name) ?? "")).ToJson();
        context["aws:s3:arn"] = BucketPolicy.ArnOf(target.Bucket, target.Key);
        return context;
    }

    async Task<JsonNode> CallAsync(AccessKeyOwner user, string action, JsonObject input, CancellationToken cancel)
    {
        try
        {
            var client = services() ?? throw new Refusal("NotImplemented", "this node has no key service");
            return JsonNode.Parse(await client.RunKeyStepAsync(user, action, Answer.Utf8(input), cancel, caller))!;
        }
        catch (Refusal refusal) when (refusal.Code.EndsWith("Exception", StringComparison.Ordinal))
        {
            throw new Refusal("KMS." + refusal.Code, refusal.Message);
        }
    }
}
