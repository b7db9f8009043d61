using System.Text;
using System.Xml;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>ListObjects, versions 1 and 2, and ListObjectVersions.</summary>
sealed class S3Listings(S3Settings settings, FilesClient files)
{
    public async Task V1Async(S3Request request)
    {
        var marker = request.Item("marker");
        var (page, max) = await AskAsync(request, marker);
        var encode = Encoder(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListBucketResult", xml =>
        {
            // Clients decode all of this answer but the prefix.
            xml.Element("Prefix", request.Item("prefix"));
            WriteHead(xml, request, page, max, encode);
            xml.Element("Marker", encode(marker));
            if (page.IsTruncated)
                xml.Element("NextMarker", encode(page.NextStartAfter));
            WriteItems(xml, page, encode, settings.OwnerId);
        }));
    }

    public async Task V2Async(S3Request request)
    {
        var token = request.Item("continuation-token");
        var startAfter = request.Item("start-after");
        var (page, max) = await AskAsync(request, token.Length > 0 ? ReadToken(token) : startAfter);
        var encode = Encoder(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListBucketResult", xml =>
        {
            xml.Element("Prefix", encode(request.Item("prefix")));
            WriteHead(xml, request, page, max, encode);
            xml.Element("KeyCount", page.Items.Count + page.CommonPrefixes.Count);
            if (request.Query.ContainsKey("continuation-token"))
                xml.Element("ContinuationToken", token);
            if (page.IsTruncated)
                xml.Element("NextContinuationToken", WriteToken(page.NextStartAfter));
            if (startAfter.Length > 0)
                xml.Element("StartAfter", encode(startAfter));
            WriteItems(xml, page, encode, request.Item("fetch-owner") == "true" ? settings.OwnerId : "");
        }));
    }

    public async Task VersionsAsync(S3Request request)
    {
        var (marker, version) = (request.Item("key-marker"), request.Item("version-id-marker"));
        if (version.Length > 0 && (marker.Length == 0 || !VersionIds.IsId(version)))
            throw new S3Exception(S3Error.InvalidArgument("version-id-marker must be a version id of key-marker"));
        var asked = new ListVersions(Question(request, marker), version);
        var ((page, next), max) = (await files.AskAsync(asked, request.Aborted), asked.Keys.Max);
        var encode = Encoder(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListVersionsResult", xml =>
        {
            xml.Element("Prefix", encode(request.Item("prefix")));
            WriteHead(xml, request, page, max, encode);
            xml.Element("KeyMarker", encode(marker));
            xml.Element("VersionIdMarker", version);
            if (page.IsTruncated)
            {
                xml.Element("NextKeyMarker", encode(page.NextStartAfter));
                if (next.Length > 0)
                    xml.Element("NextVersionIdMarker", next);
            }
            WriteItems(xml, page, encode, settings.OwnerId, "Version");
        }));
    }

    /// <summary>With encoding-type=url keys are percent-encoded, so that any key is legal XML.</summary>
    internal static Func<string, string> Encoder(S3Request request) => request.Item("encoding-type") switch
    {
        "" => static text => text,
        "url" => static text => PercentEncoding.Encode(text, keepSlash: true),
        _ => throw new S3Exception(S3Error.InvalidArgument("encoding-type must be url")),
    };

    async Task<(ObjectPage Page, int Max)> AskAsync(S3Request request, string startAfter)
    {
        var asked = Question(request, startAfter);
        return (await files.AskAsync(asked, request.Aborted), asked.Max);
    }

    static ListObjects Question(S3Request request, string startAfter)
        => new(request.Bucket, request.Item("prefix"), request.Item("delimiter"), startAfter, Math.Min(
            request.Number("max-keys", 0, int.MaxValue, FilesLimits.ListItemsMax), FilesLimits.ListItemsMax))
        { IsEventual = request.IsEventual };

    static void WriteHead(
        XmlWriter xml, S3Request request, ObjectPage page, int max, Func<string, string> encode)
    {
        xml.Element("Name", request.Bucket);
        if (request.Item("delimiter") is { Length: > 0 } delimiter)
            xml.Element("Delimiter", encode(delimiter));
        xml.Element("MaxKeys", max);
        if (request.Item("encoding-type") is { Length: > 0 } encoding)
            xml.Element("EncodingType", encoding);
        xml.Element("IsTruncated", page.IsTruncated);
    }

    static void WriteItems(
        XmlWriter xml, ObjectPage page, Func<string, string> encode, string ownerId, string element = "Contents")
    {
        foreach (var item in page.Items)
        {
            xml.WriteStartElement(item.IsMarker ? "DeleteMarker" : element);
            xml.Element("Key", encode(item.Key));
            if (element == "Version")
            {
                xml.Element("VersionId", item.Version ?? VersionIds.Null);
                xml.Element("IsLatest", item.IsLatest);
            }
            xml.Element("LastModified", item.Modified);
            if (!item.IsMarker)
            {
                xml.Element("ETag", S3Headers.Quote(item.ETag));
                xml.Element("Size", (long)item.Size);
                xml.Element("StorageClass", StorageClass.Of(item.Metadata));
            }
            if (ownerId.Length > 0)
                xml.Owner(ownerId);
            xml.WriteEndElement();
        }
        WriteCommonPrefixes(xml, page.CommonPrefixes, encode);
    }

    internal static void WriteCommonPrefixes(XmlWriter xml, IEnumerable<string> prefixes, Func<string, string> encode)
    {
        foreach (var prefix in prefixes)
        {
            xml.WriteStartElement("CommonPrefixes");
            xml.Element("Prefix", encode(prefix));
            xml.WriteEndElement();
        }
    }

    internal static string WriteToken(string startAfter)
        => Convert.ToHexStringLower(Encoding.UTF8.GetBytes(startAfter));

    internal static string ReadToken(string token)
    {
        try
        {
            return new UTF8Encoding(false, true).GetString(Convert.FromHexString(token));
        }
        catch (Exception exception) when (exception is FormatException or DecoderFallbackException)
        {
            throw new S3Exception(S3Error.InvalidArgument("the continuation token is invalid"));
        }
    }
}
