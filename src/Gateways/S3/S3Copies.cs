using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

/// <summary>CopyObject and UploadPartCopy.</summary>
sealed class S3Copies(
    FilesClient files, BlockWriter writer, KeepAliveResponse slow, S3Rights rights, S3Encryption encryption)
{
    public const string SourceHeader = "x-amz-copy-source";

    const string RangeHeader = "x-amz-copy-source-range";
    const string VersionItem = "?versionId=";

    public static bool IsCopy(S3Request request) => request.WithHeadersOfUrl().Signed.Headers.ContainsKey(SourceHeader);

    public static (string Bucket, string Key, string? Version) SourceOf(S3Request request)
    {
        var (source, version) = (request.Signed.Header(SourceHeader), (string?)null);
        if (source.IndexOf(VersionItem, StringComparison.Ordinal) is > 0 and var mark)
            (source, version) = (source[..mark], source[(mark + VersionItem.Length)..]);
        if (!PercentEncoding.TryDecode(source.TrimStart('/'), out var path)
            || path.IndexOf('/', StringComparison.Ordinal) is var slash && (slash < 1 || slash == path.Length - 1))
            throw new S3Exception(S3Error.InvalidArgument($"{SourceHeader} must be /bucket/key"));
        return (path[..slash], path[(slash + 1)..], version);
    }

    public async Task CopyAsync(S3Request request)
    {
        S3Headers.RequirePlain(request);
        var replace = IsReplaced(request, "x-amz-metadata-directive");
        var replaceTags = IsReplaced(request, "x-amz-tagging-directive");
        var info = await SourceAsync(request, copiesTags: !replaceTags);
        if (!replace && (info.Bucket, info.Key) == (request.Bucket, request.Key)
            && !request.Signed.Header(SourceHeader).Contains(VersionItem, StringComparison.Ordinal)
            && !request.Signed.Headers.ContainsKey(StorageClass.Header)
            && !request.Signed.Headers.ContainsKey(S3Encryption.Header)
            && !CustomerKey.IsIn(request) && !CustomerKey.Protects(info.Metadata))
            throw new S3Exception(new S3Error("InvalidRequest", 400,
                "a copy onto itself must replace the metadata, storage class or encryption, or name a version"));
        var algorithm = ObjectChecksum.Announced(request)?.Name ?? ObjectChecksum.Of(info.Metadata)?.Name;
        var begin = await encryption.SealAsync(request, new BeginUpload(
            request.Bucket, request.Key, replace ? S3Headers.ContentType(request) : info.ContentType,
            S3Headers.Noted(request, replace ? S3Headers.ReadMetadata(request) : S3Headers.WithoutNotes(info.Metadata),
                replaceTags ? S3Tags.Notes(request) : S3Tags.Notes(S3Tags.Of(info))))
        {
            Condition = ConditionHeaders.Read(request.Http.Request.Headers),
            Owner = request.User?.UserId,
            Cause = request.Cause("Copy"),
        });
        await slow.SendAsync(request, async () =>
        {
            using var digests = new ContentDigests(algorithm is null ? [] : [algorithm]);
            using var content = new BlockSource(files, info, 0, info.Size, digests);
            var stored = await writer.PutAsync(begin, content.ReadAsync, () => new BodyEnd(digests.Md5)
            {
                Notes = ObjectChecksum.OfWhole(digests.Checksums)?.ToNotes() ?? FilesLimits.NoNotes,
            }, request.Aborted);
            S3Headers.WriteStored(request.Http.Response, stored.Info);
            return S3Xml.Build("CopyObjectResult", xml =>
            {
                xml.Element("LastModified", stored.Info.Modified);
                xml.Element("ETag", S3Headers.Quote(stored.Info.ETag));
                ObjectChecksum.OfWhole(digests.Checksums)?.Write(xml);
            });
        });
    }

    /// <summary>A part whose content is that of an object, or a range of it.</summary>
    public async Task CopyPartAsync(S3Request request)
    {
        var begin = S3Multipart.BeginOf(request);
        var info = await SourceAsync(request);
        var (start, length) = RangeOf(request, info.Size);
        var upload = await S3Multipart.FindAsync(files, request);
        begin = await encryption.OpenAsync(request, begin, upload);
        S3Encryption.Write(request.Http.Response, upload.Metadata);
        var algorithm = ObjectChecksum.Of(upload.Metadata)?.Name;
        await slow.SendAsync(request, async () =>
        {
            using var digests = new ContentDigests(algorithm is null ? BodyDigests.Joinable : [algorithm]);
            using var content = new BlockSource(files, info, start, length, digests);
            await writer.PutPartAsync(begin, content.ReadAsync, () => new BodyEnd(digests.Md5)
            {
                Checksum = PartChecksums.Write(digests.Checksums),
            }, request.Aborted);
            return S3Xml.Build("CopyPartResult", xml =>
            {
                xml.Element("LastModified", info.Modified);
                xml.Element("ETag", S3Multipart.ETagOf(begin, digests.Md5));
                if (algorithm is not null)
                    xml.Element("Checksum" + ObjectChecksum.AlgorithmOf(algorithm), digests.Checksums[algorithm]);
            });
        });
    }

    static bool IsReplaced(S3Request request, string directive) => request.Signed.Header(directive) switch
    {
        "" or "COPY" => false,
        "REPLACE" => true,
        var other => throw new S3Exception(
            S3Error.InvalidArgument($"{directive} must be COPY or REPLACE, not {other}")),
    };

    /// <summary>Finds the source object and checks the permissions and preconditions on it.</summary>
    async Task<ObjectInfo> SourceAsync(S3Request request, bool copiesTags = false)
    {
        var (bucket, key, version) = SourceOf(request);
        if (request.Signed.Headers.Keys.FirstOrDefault(
            name => name.StartsWith(SourceHeader + "-", StringComparison.Ordinal) && name != RangeHeader
                && !name.StartsWith(CustomerKey.SourcePrefix, StringComparison.Ordinal)
                && !name.StartsWith(ReadConditions.CopySource, StringComparison.Ordinal)) is { } unknown)
            throw new S3Exception(S3Error.NotImplemented($"the header {unknown}"));
        ObjectInfo info;
        try
        {
            var read = await rights.AdmitAsync(request.About(bucket, key, version), request.Operation, "GetObject");
            info = await rights.FindAsync(read);
            if (copiesTags && S3Tags.Of(info).Count > 0)
            {
                S3Rights.RequireNotDenied(read, "GetObjectTagging", info);
                S3Rights.RequireNotDenied(request, "PutObjectTagging");
            }
        }
        catch (FilesException marker) when (marker.Error == FilesError.IsMarker)
        {
            throw new S3Exception(new S3Error("InvalidRequest", 400, "a delete marker cannot be copied"));
        }
        if (ReadConditions.Of(request, info).Check(ReadConditions.CopySource) != ReadVerdict.Holds)
            throw new S3Exception(S3Error.PreconditionFailed("a condition on the source does not hold"));
        if (info.Version is not null)
            request.Http.Response.Headers[SourceHeader + "-version-id"] = info.Version;
        return await encryption.OpenAsync(request, info, CustomerKey.SourcePrefix);
    }

    static (ulong Start, ulong Length) RangeOf(S3Request request, ulong size)
    {
        if (request.Signed.Header(RangeHeader) is not { Length: > 0 } header)
            return (0, size);
        if (ByteRange.ReadExact(header) is not var (first, last))
            throw new S3Exception(S3Error.InvalidArgument($"{RangeHeader} must be bytes=first-last"));
        return last < size
            ? (first, last - first + 1)
            : throw new S3Exception(new S3Error(
                "InvalidRange", 416, $"the range {header} is not in the source, which has {size} bytes"));
    }
}
