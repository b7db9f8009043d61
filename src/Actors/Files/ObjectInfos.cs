using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Converts between File vertices and the object descriptions that gateways use.</summary>
static class ObjectInfos
{
    public static ObjectInfo Of(Bytes32 file, FileBody body, bool withParts = true)
        => new(body.Bucket, body.Name, body.Size, body.ETag, body.Octet,
            Instant.FromUnixMilliseconds(body.CreatedMs),
            body.Metadata.ToDictionary(pair => pair.Key, pair => pair.Value), file, body.BlockCount,
            withParts && body.IsMultipart ? [.. body.Attempts.Select(attempt => attempt.Size)] : null);

    public static ObjectInfo Of(FileRow file, BucketRules rules, bool isLatest = true, bool withParts = true)
        => Of(file.Address, file.Body, withParts) with
        {
            Tags = file.Tags,
            Version = rules.Versioning == Versioning.Never ? null : file.VersionId,
            IsLatest = isLatest,
            IsMarker = file.IsMarker,
            Retention = file.Retention,
            LegalHold = file.LegalHold,
            Expiry = isLatest && withParts ? rules.Lifecycle?.OfCurrent(file) : null,
        };

    /// <summary>Why there is no such object.</summary>
    public static FilesFailed Absent(string bucket, string key, string? version, NameState state)
        => (version is null || (version == VersionIds.Null && state.Rules.Versioning == Versioning.Never)
            ? new FilesFailed(FilesError.NoSuchKey, $"there is no object '{key}' in '{bucket}'")
            : state.Meant is null ? new FilesFailed(FilesError.NoSuchVersion, $"'{key}' has no version '{version}'")
            : new FilesFailed(FilesError.IsMarker, "the version is a delete marker")) with
        {
            Marker = state.Meant?.File.VersionId,
        };

    public static FileBody BodyOf(
        FileTarget target, Instant now, UInt128 md5, bool isMultipart, IReadOnlyList<Attempt> attempts,
        IReadOnlyDictionary<string, string> notes)
        => new(target.Key, attempts.Aggregate(0UL, (sum, attempt) => sum + attempt.Size), target.ContentType,
            target.Bucket, md5, isMultipart, now.UnixMilliseconds, target.WrappedKey, attempts,
            [.. target.Metadata.Where(pair => !notes.ContainsKey(pair.Key)).Concat(notes)
                .OrderBy(pair => pair.Key, Utf8Order.Instance)]);
}
