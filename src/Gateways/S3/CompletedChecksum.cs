using System.Globalization;
using System.Xml;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

/// <summary>A part as the client lists it when it completes an upload.</summary>
/// <param name="Number">1 to 10,000.</param>
/// <param name="Md5">Its ETag.</param>
/// <param name="Checksums">In base64 by name, as far as the client gives any.</param>
sealed record ListedPart(uint Number, byte[] Md5, IReadOnlyDictionary<string, string> Checksums)
{
    /// <summary>The listed parts in ascending order. For a part listed twice, the last entry counts.</summary>
    public static IReadOnlyList<ListedPart> ReadAll(XmlElement list)
    {
        var parts = new List<ListedPart>();
        foreach (var part in list.Children("Part").Select(Read))
        {
            if (parts.Count > 0 && part.Number < parts[^1].Number)
                throw new S3Exception(new S3Error("InvalidPartOrder", 400, "part numbers must be in ascending order"));
            if (parts.Count > 0 && part.Number == parts[^1].Number)
                parts.RemoveAt(parts.Count - 1);
            parts.Add(part);
        }
        return parts.Count > 0 ? parts : throw new S3Exception(S3Error.MalformedXml("at least one Part is required"));
    }

    static ListedPart Read(XmlElement part)
    {
        var etag = part.Text("ETag")?.Trim().Trim('"') ?? "";
        if (!uint.TryParse(part.Text("PartNumber"), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            || number is 0 or > FilesLimits.PartsMax)
            throw new S3Exception(S3Error.MalformedXml("each Part needs a PartNumber from 1 to 10000 and an ETag"));
        if (etag.Length != 32 || !etag.All(char.IsAsciiHexDigit))
            throw new S3Exception(new S3Error("InvalidPart", 400, $"the ETag of part {number} must be 32 hex digits"));
        return new ListedPart(number, Convert.FromHexString(etag), BodyDigests.Names
            .Select(name => KeyValuePair.Create(name, part.Text("Checksum" + ObjectChecksum.AlgorithmOf(name)) ?? ""))
            .Where(pair => pair.Value.Length > 0).ToDictionary());
    }
}

/// <summary>Computes a multipart object's checksum and size from its parts, and compares them with the client's.
/// </summary>
sealed class CompletedChecksum(FilesClient files)
{
    const string SizeHeader = "x-amz-mp-object-size";

    /// <returns>The system metadata that stores the checksum; empty if there is none.</returns>
    public async Task<IReadOnlyDictionary<string, string>> CheckAsync(
        S3Request request, IReadOnlyList<ListedPart> listed)
    {
        var given = ObjectChecksum.Given(request);
        if (await FindAsync(request, 0, 0) is not { } begun)
            return FilesLimits.NoNotes;
        if (CustomerKey.IsIn(request))
            CustomerKey.Open(request, begun.Metadata);
        if (given is not null && CustomerKey.Protects(begun.Metadata))
            throw Invalid($"the parts of an SSE-C upload keep no checksums; send {given.Name} only with each part");
        await CheckSizeAsync(request, listed);
        if ((ObjectChecksum.Of(begun.Metadata) ?? given) is not { } wanted)
            return FilesLimits.NoNotes;
        if (given is not null && given.Name != wanted.Name)
            throw Invalid($"the upload was begun with {wanted.Algorithm}, not {given.Algorithm}");
        var stored = await PartsAsync(request);
        var parts = new List<(byte[] Checksum, ulong Size)>();
        foreach (var part in listed)
        {
            // The completion itself rejects a missing or mismatched part.
            if (!stored.TryGetValue(part.Number, out var kept) || !kept.Md5.AsSpan().SequenceEqual(part.Md5))
                return FilesLimits.NoNotes;
            if (PartChecksums.Find(kept, wanted.Name) is not { } checksum)
                return given is null
                    ? FilesLimits.NoNotes
                    : throw Invalid($"part {part.Number} was stored without {wanted.Algorithm}");
            if (part.Checksums.TryGetValue(wanted.Name, out var said) && said != checksum)
                throw new S3Exception(new S3Error(
                    "InvalidPart", 400, $"part {part.Number} does not have this {wanted.Algorithm}"));
            parts.Add((Convert.FromBase64String(checksum), kept.Size));
        }
        var value = PartChecksums.Join(wanted, parts);
        return given is null || given.Value == value
            ? (wanted with { Value = value }).ToNotes([.. parts.Select(part => part.Checksum)])
            : throw new S3Exception(new S3Error(
                "BadDigest", 400, $"the {wanted.Algorithm} of the combined parts does not match the request"));
    }

    async Task CheckSizeAsync(S3Request request, IReadOnlyList<ListedPart> listed)
    {
        if (request.Signed.Header(SizeHeader) is not { Length: > 0 } expected)
            return;
        var stored = await PartsAsync(request);
        if (!listed.All(part => stored.ContainsKey(part.Number)))
            return;
        var size = listed.Sum(part => (long)stored[part.Number].Size);
        if (!long.TryParse(expected, CultureInfo.InvariantCulture, out var number) || number != size)
            throw Invalid($"{SizeHeader} is {expected}, but the listed parts have {size} bytes");
    }

    async Task<Dictionary<uint, PartInfo>> PartsAsync(S3Request request)
    {
        var parts = new Dictionary<uint, PartInfo>();
        for (uint after = 0; ;)
        {
            var page = await FindAsync(request, after, FilesLimits.UploadItemsMax);
            foreach (var part in page?.Items ?? [])
                parts.Add(part.Part, part);
            if (page is not { IsTruncated: true })
                return parts;
            after = page.Items[^1].Part;
        }
    }

    /// <summary>Null for an upload that is no longer open, since a completion may be retried.</summary>
    async Task<PartList?> FindAsync(S3Request request, uint after, int max)
    {
        try
        {
            return await S3Multipart.FindAsync(files, request, after, max);
        }
        catch (FilesException failed) when (failed.Error == FilesError.NoSuchUpload)
        {
            return null;
        }
    }

    static S3Exception Invalid(string message) => new(new S3Error("InvalidRequest", 400, message));
}
