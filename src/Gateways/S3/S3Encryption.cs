using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.S3;

/// <summary>Server-side encryption. Every object is encrypted under the cluster key, and also under a KMS key if the
/// request or the bucket asks for it (SSE-KMS), or under the client's own key (SSE-C).</summary>
sealed class S3Encryption(DataKeys keys)
{
    public const string Header = "x-amz-server-side-encryption";

    public const string KeyHeader = Header + "-aws-kms-key-id";
    const string ContextHeader = Header + "-context";
    const string BucketKeyHeader = Header + "-bucket-key-enabled";
    const string BucketKeyNote = ObjectRules.NotePrefix + "bucket-key";

    /// <summary>The headers that describe an object's encryption.</summary>
    public static (string Name, string Value)[] HeadersOf(IReadOnlyDictionary<string, string> metadata)
        => KmsEnvelope.Of(metadata) is { } named
            ? [(Header, DefaultEncryption.Named), (KeyHeader, named.Arn)]
            : CustomerKey.Protects(metadata) ? [(CustomerKey.AlgorithmHeader, CustomerKey.Algorithm)]
            : [(Header, DefaultEncryption.Plain)];

    public static void Write(HttpResponse response, IReadOnlyDictionary<string, string> metadata)
    {
        foreach (var (name, value) in HeadersOf(metadata))
            response.Headers[name] = value;
        if (metadata.TryGetValue(BucketKeyNote, out var isEnabled))
            response.Headers[BucketKeyHeader] = isEnabled;
    }

    /// <summary>The KMS key that the request or the bucket names for an upload; null if there is none.</summary>
    public static string? KeyIdOf(S3Request request)
    {
        var (named, usual) = (request.Signed.Header(KeyHeader), request.Rules.Encryption?.Key);
        return request.Signed.Header(Header) switch
        {
            not "" when CustomerKey.IsIn(request) => throw new S3Exception(
                S3Error.InvalidArgument($"{Header} cannot be combined with a customer's key")),
            DefaultEncryption.Named => named.Length > 0 ? named : usual
                ?? throw new S3Exception(S3Error.NotImplemented($"{DefaultEncryption.Named} without a KMS key id")),
            _ when named.Length > 0 => throw new S3Exception(
                S3Error.InvalidArgument($"{KeyHeader} requires {Header}: {DefaultEncryption.Named}")),
            "" => CustomerKey.IsIn(request) ? null : usual,
            DefaultEncryption.Plain => null,
            var other => throw new S3Exception(S3Error.NotImplemented($"server-side encryption {other}")),
        };
    }

    /// <summary>Adds a data key to the upload if the request or the bucket names a key.</summary>
    public async ValueTask<BeginUpload> SealAsync(S3Request request, BeginUpload begin)
    {
        // An alias may have moved to another key since the policies saw it.
        var keyId = request.KeyNames is [var resolved, ..] ? resolved : KeyIdOf(request);
        if (keyId is null && request.Signed.Header(ContextHeader).Length > 0)
            throw new S3Exception(S3Error.InvalidArgument($"{ContextHeader} requires a KMS key"));
        if (CustomerKey.Read(request) is { } own)
        {
            return request.Rules.Encryption is not { BlocksCustomerKeys: true } ? own.Seal(request, begin)
                : throw new S3Exception(S3Error.Denied("the bucket's encryption configuration blocks SSE-C"));
        }
        return keyId is null ? begin : await keys.SealAsync(
            UserOf(request), keyId, WithBucketKey(request, begin), request.Signed.Header(ContextHeader),
            request.Aborted);
    }

    /// <summary>Adds the data key, if the object needs one to be read.</summary>
    /// <param name="prefix">Of the headers with the customer's key.</param>
    public async ValueTask<ObjectInfo> OpenAsync(S3Request request, ObjectInfo info, string prefix = CustomerKey.Prefix)
        => info with { DataKey = await DataKeyAsync(request, info.Metadata, (info.Bucket, info.Key), prefix) };

    /// <summary>Adds the data key, if the upload's parts need one.</summary>
    public async ValueTask<BeginPart> OpenAsync(S3Request request, BeginPart part, PartList upload) => part with
    {
        DataKey = await DataKeyAsync(request, upload.Metadata, (upload.Bucket, upload.Key), CustomerKey.Prefix),
    };

    async ValueTask<DataKey?> DataKeyAsync(
        S3Request request, IReadOnlyDictionary<string, string> metadata, (string, string) target, string prefix)
        => CustomerKey.Open(request, metadata, prefix) ?? (KmsEnvelope.Of(metadata) is { } named
            ? await keys.OpenAsync(UserOf(request), named, target, request.Aborted) : null);

    /// <summary>Records the flag for clients that compare it with their configuration.</summary>
    static BeginUpload WithBucketKey(S3Request request, BeginUpload begin)
    {
        var isEnabled = bool.TryParse(request.Signed.Header(BucketKeyHeader), out var asked)
            ? asked : request.Rules.Encryption is { HasBucketKey: true };
        // With all tags and a storage class, the notes for checksums and locks need the rest of ObjectRules.NotesMax.
        var isCrowded = StorageClass.Named(begin.Metadata) is not null && TagList.ObjectTagsMax
            == begin.Metadata.Keys.Count(static name => name.StartsWith(TagList.Note, StringComparison.Ordinal));
        return !isEnabled || isCrowded ? begin
            : begin with { Metadata = begin.Metadata.Append(new(BucketKeyNote, "true")).ToDictionary() };
    }

    static AccessKeyOwner UserOf(S3Request request) => request.IsAnonymous
        ? throw new S3Exception(S3Error.Denied("an object encrypted with a KMS key requires a signed request"))
        : request.Caller(via: "s3");
}
