using System.Globalization;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.S3;

/// <summary>The condition keys of S3. Each value comes from the parser that the operation itself uses, and the
/// <see cref="OperationTable"/> says which operation has which key.</summary>
/// <param name="info">The existing object, if a policy asks for its tags.</param>
sealed class S3Conditions(S3Request request, ObjectInfo? info)
{
    const string Encryption = "s3:" + S3Encryption.Header, PayloadHash = "s3:x-amz-content-sha256";

    ObjectCondition Precondition => request.Precondition ?? ConditionHeaders.Read(request.Http.Request.Headers);

    /// <summary>The values that a question implies, such as the defaults of the keys that it does not give.</summary>
    public static RequestKeys DefaultsFor(PolicyRequest asked)
        => new RequestKeys(key => asked.ValuesOf(key) switch
        {
            [] => DefaultOf(key),
            var sources when key == ConditionKeys.CopySource => [.. sources.Select(one => one.Split("?versionId=")[0])],
            _ => null,
        }).For(asked.Action);

    /// <inheritdoc cref="RequestKeys.Find"/>
    public string[]? Find(string key) => ConditionKeys.StemOf(key) switch
    {
        "s3:versionid" => Given(request.Item("versionId")),
        "s3:prefix" or "s3:delimiter" => RequestKeys.One(request.Query.GetValueOrDefault(key[3..])),
        "s3:max-keys" => request.Number("max-keys", 0, int.MaxValue, -1) is >= 0 and var most ? Of(most) : [],
        // Any other value would let the write replace an object.
        "s3:if-none-match" => Precondition.NoneMatch.Contains(ObjectCondition.Any) ? [ObjectCondition.Any] : [],
        ConditionKeys.IfMatch => Precondition.Match is [_, ..] tags ? SpellTag(string.Join(',', tags)) : [],
        ConditionKeys.ObjectCreation => RequestKeys.One(
            request.Operation is not ("CreateMultipartUpload" or "UploadPart" or "UploadPartCopy")),
        ConditionKeys.CopySource => SpellSource(withVersion: true),
        ConditionKeys.EncryptionKey when request.KeyNames.Length > 0
            => request.Signed.Header(S3Encryption.KeyHeader).Length > 0 ? request.KeyNames : [],
        ConditionKeys.ObjectTag => info is null ? []
            : [.. S3Tags.Of(info).Where(tag => ConditionKeys.ObjectTag + tag.Key == key).Select(tag => tag.Value)],
        // The file of a form is never signed, whatever its fields say.
        PayloadHash when request.Form is not null => [],
        _ => key.StartsWith("s3:x-amz-", StringComparison.Ordinal) ? Given(request.Signed.Header(key[3..])) : null,
    };

    /// <summary>See <see cref="PolicyRequest.Implied"/>.</summary>
    public string[]? FindImplied(string key) => ConditionKeys.StemOf(key) switch
    {
        ConditionKeys.ObjectTag when info is not null => RequestKeys.OfTag(S3Tags.Of(info), key),
        ConditionKeys.IfMatch => [.. Precondition.Match.SelectMany(SpellTag)],
        ConditionKeys.CopySource => SpellSource(withVersion: false),
        _ when Find(key) is not [] => null,
        ConditionKeys.EncryptionKey => request.KeyNames,
        Encryption when CustomerKey.IsIn(request) => null,
        Encryption => [request.Rules.Encryption?.Key is null ? DefaultEncryption.Plain : DefaultEncryption.Named],
        PayloadHash when request is { IsAnonymous: false, Signed.Method: not "" } => ["UNSIGNED-PAYLOAD"],
        "s3:x-amz-metadata-directive" => ["COPY"],
        _ => DefaultOf(key),
    };

    /// <summary>The value as it was sent. See <see cref="PolicyRequest.Unfiltered"/>.</summary>
    public string[]? FindSent(string key) => ConditionKeys.StemOf(key) switch
    {
        "s3:versionid" => RequestKeys.One(request.Query.GetValueOrDefault("versionId")),
        "s3:prefix" or "s3:delimiter" or "s3:max-keys"
            => request.Action.StartsWith("ListBucket", StringComparison.Ordinal)
                ? RequestKeys.One(request.Query.GetValueOrDefault(key[3..])) : [],
        ConditionKeys.ObjectTag => Find(key),
        _ => key.StartsWith("s3:", StringComparison.Ordinal)
            ? RequestKeys.One(request.Signed.Headers.GetValueOrDefault(key[3..])) : [],
    };

    string[] SpellSource(bool withVersion) => request.Operation is "CopyObject" or "UploadPartCopy"
        && S3Copies.SourceOf(request) is var (bucket, name, version)
            ? ConditionKeys.SpellCopySource($"{bucket}/{name}", withVersion ? version : null) : [];

    static string[]? DefaultOf(string key) => key switch
    {
        "s3:prefix" or "s3:delimiter" => [""],
        "s3:max-keys" => Of(FilesLimits.ListItemsMax),
        "s3:" + StorageClass.Header => [StorageClass.Of(FilesLimits.NoNotes)],
        _ => null,
    };

    static string[] Given(string value) => value.Length == 0 ? [] : [value];

    static string[] Of(int number) => [number.ToString(CultureInfo.InvariantCulture)];

    static string[] SpellTag(string etag) => [etag, S3Headers.Quote(etag)];
}
