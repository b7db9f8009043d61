using QuilActors.Actors.Os;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>The state of one multipart upload, and the rules for its parts.</summary>
sealed class MultipartUpload(UploadEvent.Opened opened)
{
    public static readonly FilesFailed PartsAreFixed = new(FilesError.InvalidPart,
        "an interrupted completion has fixed the parts of this upload; repeat it unchanged, or start a new upload");

    readonly SortedDictionary<uint, UploadEvent.PartKept> _parts = [];

    public UploadEvent.Opened Opened => opened;

    /// <summary>The body of its File, once completed.</summary>
    public FileBody? Result { get; private set; }

    /// <summary>Its file is being made visible.</summary>
    public bool IsCommitting => Completion is not null;

    /// <summary>Identifies the completion that is running.</summary>
    public object? Completion { get; set; }

    /// <summary>See <see cref="UploadEvent.Fixed"/>.</summary>
    public FileBody? Fixed { get; set; }

    /// <summary>See <see cref="UploadEvent.Staged"/>.</summary>
    public bool IsStaged { get; set; }

    /// <summary>When it was opened or got its newest part, in milliseconds since 1970.</summary>
    public long TouchedMs => Math.Max(opened.AtMs, _parts.Count == 0 ? 0 : _parts.Values.Max(part => part.AtMs));

    public Bytes32 File => Vocabulary.FileAddress(opened.UploadId);

    public UploadInfo Info => new(opened.UploadId, opened.Key, Instant.FromUnixMilliseconds(opened.AtMs))
    {
        Metadata = opened.Metadata,
    };

    public FileTarget Target => new(opened.Bucket, opened.Key, opened.ContentType,
        opened.Metadata.ToDictionary(pair => pair.Key, pair => pair.Value), File, opened.WrappedKey);

    public void Apply(UploadEvent.PartKept part) => _parts[part.Part] = part;

    public void Complete(FileBody result)
    {
        (Result, Fixed, IsStaged) = (result, null, false);
        _parts.Clear();
    }

    /// <summary>The events that would rebuild the current state.</summary>
    public IEnumerable<UploadEvent> Events()
    {
        List<UploadEvent> events = [opened, .. _parts.Values];
        if (Fixed is not null)
            events.Add(new UploadEvent.Fixed(opened.UploadId, Fixed.ToArray()));
        if (IsStaged)
            events.Add(new UploadEvent.Staged(opened.UploadId));
        if (Result is not null)
            events.Add(new UploadEvent.Ended(opened.UploadId, Result.ToArray()));
        return events;
    }

    public PartList List(uint after, int max)
    {
        PartInfo[] items = [.. _parts.Values.Where(part => part.Part > after).Take(max)
            .Select(part => new PartInfo(part.Part, part.Size, ETags.Bytes(part.Md5),
                Instant.FromUnixMilliseconds(part.AtMs)) { Checksum = part.Checksum })];
        var more = items.Length > 0 && _parts.Keys.Any(number => number > items[^1].Part);
        return new PartList(opened.Bucket, opened.Key, items, more) { Metadata = Target.Metadata };
    }

    public FilesResult<StartPart> Begin(BeginPart message)
    {
        if (message.Part is 0 or > FilesLimits.PartsMax)
            return new FilesFailed(FilesError.InvalidPart, $"parts are numbered 1 to {FilesLimits.PartsMax}");
        if (opened.Metadata.Any(item => item.Key is ObjectKey.NamedNote or ObjectKey.CustomerNote)
            == message.DataKey is null)
            return new FilesFailed(
                FilesError.InvalidPart, "a part must have a data key if and only if its upload uses SSE-KMS or SSE-C");
        return new StartPart(message.UploadId, message.Part, File, opened.WrappedKey, message.DataKey);
    }

    public FileBody BodyOf(
        IReadOnlyList<UploadEvent.PartKept> parts, IReadOnlyDictionary<string, string> notes, Instant now)
        => ObjectInfos.BodyOf(Target, now, ETags.OfParts(parts.Select(part => part.Md5)), true,
            [.. parts.Select(part => new Attempt(part.Attempt, part.Size))], notes);

    /// <summary>The listed parts, or what is wrong with the request.</summary>
    public FilesFailed? Select(CompleteMultipart request, out IReadOnlyList<UploadEvent.PartKept> parts)
    {
        var (references, found) = (request.Parts, new List<UploadEvent.PartKept>());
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
        for (var i = 0; i < references.Count; i++)
        {
            var (number, md5) = references[i];
            if (!_parts.TryGetValue(number, out var part) || md5.Length != 16 || ETags.Number(md5) != part.Md5)
                return new FilesFailed(FilesError.InvalidPart, $"part {number} was not stored with this ETag");
            if (i < references.Count - 1 && part.Size < FilesLimits.PartBytesMin)
                return new FilesFailed(FilesError.PartTooSmall, $"part {number} is below the minimum size of 5 MiB");
            found.Add(part);
        }
        return null;
    }
}
