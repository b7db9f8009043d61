using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>The rules for the parts of a multipart upload.</summary>
/// <param name="stored">The latest attempt at each part that the request concerns, by number.</param>
sealed class MultipartUpload(UploadBody upload, IEnumerable<PartBody> stored)
{
    public static readonly FilesFailed PartsAreFixed = new(FilesError.InvalidPart,
        "an interrupted completion has fixed the parts of this upload; repeat it unchanged, or start a new upload");

    readonly FileBody _template = upload.Template;

    FileTarget Target => new(_template.Bucket, _template.Name, _template.Octet, _template.Metadata.ToDictionary(),
        upload.File, _template.WrappedKey);

    public PartList List(int max)
    {
        PartInfo[] found = [.. stored.Take(max + 1).Select(static part => new PartInfo(part.Number, part.Attempt.Size,
            ETags.Bytes(part.Md5), Instant.FromUnixMilliseconds(part.AtMs)) { Checksum = part.Checksum })];
        return new PartList(_template.Bucket, _template.Name, [.. found.Take(max)], max > 0 && found.Length > max)
        {
            Metadata = Target.Metadata,
        };
    }

    public FilesResult<StartPart> Begin(BeginPart message)
    {
        if (message.Part is 0 or > FilesLimits.PartsMax)
            return new FilesFailed(FilesError.InvalidPart, $"parts are numbered 1 to {FilesLimits.PartsMax}");
        if (_template.Metadata.Any(item => item.Key is ObjectKey.NamedNote or ObjectKey.CustomerNote)
            == message.DataKey is null)
            return new FilesFailed(
                FilesError.InvalidPart, "a part must have a data key if and only if its upload uses SSE-KMS or SSE-C");
        return new StartPart(message.UploadId, message.Part, upload.File, _template.WrappedKey, message.DataKey);
    }

    public FileBody BodyOf(IReadOnlyList<PartBody> parts, IReadOnlyDictionary<string, string> notes, Instant now)
        => ObjectInfos.BodyOf(Target, now, ETags.OfParts(parts.Select(part => part.Md5)), true,
            [.. parts.Select(part => part.Attempt)], notes);

    /// <summary>The listed parts, or what is wrong with the request.</summary>
    public FilesFailed? Select(CompleteMultipart request, out IReadOnlyList<PartBody> parts)
    {
        var (references, found) = (request.Parts, new List<PartBody>());
        parts = found;
        if (!ObjectRules.IsMetadata(request.Notes))
            return new FilesFailed(FilesError.TooLarge, "the object's system metadata is too large");
        if (references.Count == 0)
            return new FilesFailed(FilesError.InvalidPartOrder, "no part is listed");
        for (var i = 1; i < references.Count; i++)
        {
            if (references[i].Part <= references[i - 1].Part)
                return new FilesFailed(FilesError.InvalidPartOrder,
                    $"part {references[i].Part} is listed out of order");
        }
        var byNumber = stored.ToDictionary(static part => part.Number);
        for (var i = 0; i < references.Count; i++)
        {
            var (number, md5) = references[i];
            if (!byNumber.TryGetValue(number, out var part) || md5.Length != 16 || ETags.Number(md5) != part.Md5)
                return new FilesFailed(FilesError.InvalidPart, $"part {number} was not stored with this ETag");
            if (i < references.Count - 1 && part.Attempt.Size < FilesLimits.PartBytesMin)
                return new FilesFailed(FilesError.PartTooSmall, $"part {number} is below the minimum size of 5 MiB");
            found.Add(part);
        }
        return null;
    }
}
