using System.Globalization;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;

namespace QuilActors.Gateways.S3;

/// <summary>GetObject and HeadObject with ranges, parts and conditions; GetObjectAttributes.</summary>
sealed class S3Reads(FilesClient files, S3Rights rights, S3Encryption encryption)
{
    const string AttributesHeader = "x-amz-object-attributes";

    public async Task GetAsync(S3Request request)
    {
        if (request.Signed.Header(S3Encryption.Header) == Protocols.Files.Buckets.DefaultEncryption.Named)
            throw new S3Exception(S3Error.InvalidArgument($"{S3Encryption.Header} is only valid on uploads"));
        var info = await FindAsync(request);
        var part = request.Number("partNumber", 1, FilesLimits.PartsMax, 0);
        var range = part > 0 ? RangeOfPart(info, part)
            : ReadConditions.Of(request, info).AllowsRange ? ByteRange.Read(request.Signed.Header("range"), info.Size)
            : null;
        if (range is { Length: 0 } && part == 0)
            throw new S3Exception(new S3Error("InvalidRange", 416, "the object ends before the range")
            {
                Headers = new Dictionary<string, string> { ["Content-Range"] = $"bytes */{info.Size}" },
            });
        if (!HttpMethods.IsHead(request.Method))
            info = await encryption.OpenAsync(request, info);
        var response = request.Http.Response;
        S3Headers.WriteObject(response, info);
        S3Locks.Write(request, info);
        S3Headers.WriteOverrides(request);
        WriteChecksum(request, info, part, range is null);
        var (start, length) = range is { } cut ? (cut.Start, cut.Length) : (0, info.Size);
        if (range is not null && (part == 0 || info.PartSizes is not null))
        {
            response.StatusCode = StatusCodes.Status206PartialContent;
            if (length > 0)
                response.Headers.ContentRange = $"bytes {start}-{start + length - 1}/{info.Size}";
        }
        if (part > 0 && info.PartSizes is { } parts)
            response.Headers["x-amz-mp-parts-count"] = parts.Count.ToString(CultureInfo.InvariantCulture);
        response.ContentLength = (long)length;
        if (!HttpMethods.IsHead(request.Method))
            await new BlockReader(files).CopyAsync(info, start, length, response.Body, request.Aborted);
    }

    public async Task GetAttributesAsync(S3Request request)
    {
        var wanted = request.Signed.Header(AttributesHeader)
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (wanted.Length == 0)
            throw new S3Exception(S3Error.InvalidArgument($"the header {AttributesHeader} is needed"));
        var info = await FindAsync(request);
        request.Http.Response.Headers.LastModified = S3Headers.HttpTime(info.Modified);
        S3Rights.RequireNotDenied(request, "GetObjectAttributes", info);
        S3Headers.WriteVersion(request.Http.Response, info.Version);
        var checksum = ObjectChecksum.Of(info.Metadata);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("GetObjectAttributesResponse", xml =>
        {
            if (wanted.Contains("ETag"))
                xml.Element("ETag", info.ETag);
            if (wanted.Contains("Checksum") && checksum is not null)
            {
                xml.WriteStartElement("Checksum");
                checksum.Write(xml);
                xml.WriteEndElement();
            }
            if (wanted.Contains("ObjectParts") && info.PartSizes is { } parts)
                WriteParts(xml, request, info, parts, checksum);
            if (wanted.Contains("StorageClass"))
                xml.Element("StorageClass", StorageClass.Of(info.Metadata));
            if (wanted.Contains("ObjectSize"))
                xml.Element("ObjectSize", (long)info.Size);
        }));
    }

    /// <summary>Even the metadata of an SSE-C object is given only to a request with its key.</summary>
    async Task<ObjectInfo> FindAsync(S3Request request)
    {
        var info = await rights.FindAsync(request);
        CustomerKey.Open(request, info.Metadata);
        CheckConditions(request, info);
        return info;
    }

    static void WriteParts(
        System.Xml.XmlWriter xml, S3Request request, ObjectInfo info, IReadOnlyList<ulong> parts,
        ObjectChecksum? checksum)
    {
        var after = HeaderNumber(request, "x-amz-part-number-marker", 0);
        var max = Math.Min(HeaderNumber(request, "x-amz-max-parts", FilesLimits.UploadItemsMax),
            FilesLimits.UploadItemsMax);
        var last = Math.Min(parts.Count, after + max);
        xml.WriteStartElement("ObjectParts");
        xml.Element("PartsCount", parts.Count);
        xml.Element("PartNumberMarker", after);
        xml.Element("NextPartNumberMarker", last);
        xml.Element("MaxParts", max);
        xml.Element("IsTruncated", last < parts.Count);
        for (var i = after; i < last; i++)
        {
            xml.WriteStartElement("Part");
            xml.Element("PartNumber", i + 1);
            xml.Element("Size", (long)parts[i]);
            if (checksum?.OfPart(info.Metadata, i) is { } own)
                xml.Element("Checksum" + checksum.Algorithm, own);
            xml.WriteEndElement();
        }
        xml.WriteEndElement();
    }

    static int HeaderNumber(S3Request request, string name, int absent)
        => request.Signed.Header(name) is not { Length: > 0 } text ? absent
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                && value <= FilesLimits.PartsMax ? value
            : throw new S3Exception(S3Error.InvalidArgument($"{name} must be a number up to {FilesLimits.PartsMax}"));

    /// <summary>Writes the checksum of the whole object or of a part. Other ranges have none.</summary>
    static void WriteChecksum(S3Request request, ObjectInfo info, int part, bool isWhole)
    {
        if (request.Signed.Header("x-amz-checksum-mode") != "ENABLED"
            || ObjectChecksum.Of(info.Metadata) is not { } checksum)
            return;
        if (isWhole || (part > 0 && info.PartSizes is null))
            checksum.Write(request.Http.Response);
        else if (part > 0 && checksum.OfPart(info.Metadata, part - 1) is { } own)
            checksum.Write(request.Http.Response, own);
    }

    static ByteRange RangeOfPart(ObjectInfo info, int part)
    {
        IReadOnlyList<ulong> parts = info.PartSizes ?? [info.Size];
        return part <= parts.Count
            ? new ByteRange(parts.Take(part - 1).Aggregate(0UL, (sum, size) => sum + size), parts[part - 1])
            : throw new S3Exception(new S3Error("InvalidPart", 400, $"the object has no part {part}"));
    }

    static void CheckConditions(S3Request request, ObjectInfo info)
    {
        switch (ReadConditions.Of(request, info).Check(ReadConditions.Plain))
        {
            case ReadVerdict.Fails:
                throw new S3Exception(S3Error.PreconditionFailed("a condition of the request does not hold"));
            case ReadVerdict.NotModified:
                throw new S3Exception(new S3Error("NotModified", 304, "not modified")
                {
                    Headers = new Dictionary<string, string>
                    {
                        ["ETag"] = S3Headers.Quote(info.ETag),
                        ["Last-Modified"] = S3Headers.HttpTime(info.Modified),
                    },
                });
            default:
                return;
        }
    }
}
