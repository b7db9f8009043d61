using System.Xml;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.S3;

/// <summary>Multipart uploads. Each part is an upload of its own inside the upload.</summary>
sealed class S3Multipart(
    S3Settings settings, FilesClient files, BlockWriter writer, KeepAliveResponse slow, S3Encryption encryption)
{
    public async Task CreateAsync(S3Request request)
    {
        S3Headers.RequirePlain(request);
        if (!ConditionHeaders.Read(request.Http.Request.Headers).IsNone)
            throw new S3Exception(S3Error.InvalidArgument("send preconditions with CompleteMultipartUpload instead"));
        var checksum = ObjectChecksum.Announced(request);
        var noted = CustomerKey.IsIn(request) ? null : checksum?.ToNotes();
        var begin = await encryption.SealAsync(request, new BeginUpload(
            request.Bucket, request.Key, S3Headers.ContentType(request),
            S3Headers.Noted(request, S3Headers.ReadMetadata(request),
                [.. S3Tags.Notes(request), .. noted ?? FilesLimits.NoNotes]),
            Multipart: true)
        { Owner = request.User?.UserId });
        var begun = await files.AskAsync(begin, request.Aborted);
        S3Encryption.Write(request.Http.Response, begin.Metadata);
        if (checksum is not null)
        {
            request.Http.Response.Headers["x-amz-checksum-algorithm"] = checksum.Algorithm;
            request.Http.Response.Headers["x-amz-checksum-type"] = checksum.Type;
        }
        await S3Xml.SendAsync(request.Http, S3Xml.Build("InitiateMultipartUploadResult", xml =>
        {
            xml.Element("Bucket", request.Bucket);
            xml.Element("Key", request.Key);
            xml.Element("UploadId", begun.UploadId.ToString());
        }));
    }

    public async Task UploadPartAsync(S3Request request, Authenticated signed)
    {
        using var body = S3Writes.OpenBody(request, signed, digests: BodyDigests.Joinable);
        var begin = BeginOf(request);
        var upload = await FindAsync(files, request);
        begin = await encryption.OpenAsync(request, begin, upload);
        S3Encryption.Write(request.Http.Response, upload.Metadata);
        await writer.PutPartAsync(begin, body.ReadAsync, () => new BodyEnd(body.Md5)
        {
            Checksum = PartChecksums.Write(body.Checksums),
        }, request.Aborted);
        request.Http.Response.Headers.ETag = ETagOf(begin, body.Md5);
        if (body.PromisedChecksum is { Key: var name, Value: var value })
            request.Http.Response.Headers[name] = value;
    }

    public static string ETagOf(BeginPart part, byte[] md5)
        => S3Headers.Quote(Convert.ToHexStringLower(new BodyEnd(md5).Under(part.DataKey).Md5));

    /// <summary>The open upload that a request names. Permissions apply to keys, so it must be of the request's key.
    /// </summary>
    public static async Task<PartList> FindAsync(FilesClient files, S3Request request, uint after = 0, int max = 0)
    {
        var upload = await files.AskAsync(new ListParts(UploadId(request), after, max), request.Aborted);
        RequireKey(request, upload.Bucket, upload.Key);
        return upload;
    }

    /// <summary>The part that a request names.</summary>
    public static BeginPart BeginOf(S3Request request)
        => request.Number("partNumber", 1, FilesLimits.PartsMax, 0) is > 0 and var part
            ? new BeginPart(UploadId(request), (uint)part)
            : throw new S3Exception(S3Error.InvalidArgument("partNumber must be 1 to 10000"));

    public async Task CompleteAsync(S3Request request, Authenticated signed)
    {
        var upload = UploadId(request);
        using var body = S3Writes.OpenBody(request, signed, isSummed: false);
        var document = await S3Xml.ReadAsync(body, request.Aborted);
        if (document.DocumentElement is not { LocalName: "CompleteMultipartUpload" } root)
            throw new S3Exception(S3Error.MalformedXml("the root element must be CompleteMultipartUpload"));
        var parts = ListedPart.ReadAll(root);
        var complete = new CompleteMultipart(
            upload, [.. parts.Select(part => new PartReference(part.Number, part.Md5))])
        {
            Condition = ConditionHeaders.Read(request.Http.Request.Headers),
            Cause = request.Cause(),
            Notes = await new CompletedChecksum(files).CheckAsync(request, parts),
        };
        await slow.SendAsync(request, async () =>
        {
            var stored = await files.AskAsync(complete, request.Aborted);
            // A repeated completion has no open upload that could have been checked.
            RequireKey(request, stored.Info.Bucket, stored.Info.Key);
            S3Headers.WriteStored(request.Http.Response, stored.Info);
            return S3Xml.Build("CompleteMultipartUploadResult", xml =>
            {
                xml.Element("Location", request.Origin + request.Signed.Path);
                xml.Element("Bucket", request.Bucket);
                xml.Element("Key", request.Key);
                xml.Element("ETag", S3Headers.Quote(stored.Info.ETag));
                ObjectChecksum.Of(stored.Info.Metadata)?.Write(xml);
            });
        });
    }

    public async Task AbortAsync(S3Request request)
    {
        await FindAsync(files, request);
        await files.AskAsync(new AbortUpload(UploadId(request)), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    public async Task ListPartsAsync(S3Request request)
    {
        var after = request.Number("part-number-marker", 0, int.MaxValue, 0);
        var max = Math.Min(
            request.Number("max-parts", 0, int.MaxValue, FilesLimits.UploadItemsMax), FilesLimits.UploadItemsMax);
        var list = await FindAsync(files, request, (uint)after, max);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListPartsResult", xml =>
        {
            xml.Element("Bucket", list.Bucket);
            xml.Element("Key", list.Key);
            xml.Element("UploadId", request.Item("uploadId"));
            xml.Owner(settings.OwnerId);
            xml.Element("StorageClass", StorageClass.Of(list.Metadata));
            xml.Element("PartNumberMarker", after);
            if (list.IsTruncated)
                xml.Element("NextPartNumberMarker", list.Items.Count == 0 ? after : list.Items[^1].Part);
            xml.Element("MaxParts", max);
            xml.Element("IsTruncated", list.IsTruncated);
            var checksum = ObjectChecksum.Of(list.Metadata);
            if (checksum is not null)
            {
                xml.Element("ChecksumAlgorithm", checksum.Algorithm);
                xml.Element("ChecksumType", checksum.Type);
            }
            foreach (var part in list.Items)
            {
                xml.WriteStartElement("Part");
                xml.Element("PartNumber", part.Part);
                xml.Element("LastModified", part.Modified);
                xml.Element("ETag", S3Headers.Quote(Convert.ToHexStringLower(part.Md5)));
                xml.Element("Size", (long)part.Size);
                if (checksum is not null && PartChecksums.Find(part, checksum.Name) is { } own)
                    xml.Element("Checksum" + checksum.Algorithm, own);
                xml.WriteEndElement();
            }
        }));
    }

    public async Task ListUploadsAsync(S3Request request)
    {
        var (prefix, delimiter) = (request.Item("prefix"), request.Item("delimiter"));
        var (keyMarker, idMarker) = (request.Item("key-marker"), request.Item("upload-id-marker"));
        Bytes32? afterId = null;
        if (keyMarker.Length > 0 && idMarker.Length > 0)
            afterId = Bytes32.TryParse(idMarker, out var id) ? id
                : throw new S3Exception(S3Error.InvalidArgument("upload-id-marker must be an upload id"));
        var max = Math.Min(
            request.Number("max-uploads", 1, int.MaxValue, FilesLimits.UploadItemsMax),
            FilesLimits.UploadItemsMax);
        var list = await files.AskAsync(new ListUploads(request.Bucket, prefix, max)
        {
            KeyMarker = keyMarker,
            UploadIdMarker = afterId,
        }, request.Aborted);
        var encode = S3Listings.Encoder(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListMultipartUploadsResult", xml =>
        {
            xml.Element("Bucket", request.Bucket);
            xml.Element("KeyMarker", encode(keyMarker));
            xml.Element("UploadIdMarker", afterId?.ToString() ?? "");
            if (list.IsTruncated)
            {
                xml.Element("NextKeyMarker", encode(list.Items[^1].Key));
                xml.Element("NextUploadIdMarker", list.Items[^1].UploadId.ToString());
            }
            xml.Element("Prefix", encode(prefix));
            if (delimiter.Length > 0)
                xml.Element("Delimiter", encode(delimiter));
            xml.Element("MaxUploads", max);
            if (request.Item("encoding-type") is { Length: > 0 } encoding)
                xml.Element("EncodingType", encoding);
            xml.Element("IsTruncated", list.IsTruncated);
            WriteUploads(xml, request, list.Items);
        }));
    }

    /// <summary>Groups one page of uploads by the delimiter, so a page can have fewer entries than were asked for.
    /// </summary>
    void WriteUploads(XmlWriter xml, S3Request request, IReadOnlyList<UploadInfo> uploads)
    {
        var (prefix, delimiter) = (request.Item("prefix"), request.Item("delimiter"));
        var encode = S3Listings.Encoder(request);
        foreach (var upload in uploads.Where(upload => CommonPrefixOf(upload.Key) is null))
        {
            xml.WriteStartElement("Upload");
            xml.Element("Key", encode(upload.Key));
            xml.Element("UploadId", upload.UploadId.ToString());
            xml.Owner(settings.OwnerId);
            xml.Element("StorageClass", StorageClass.Of(upload.Metadata.ToDictionary()));
            xml.Element("Initiated", upload.Begun);
            xml.WriteEndElement();
        }
        // An earlier page has listed the common prefix of the marker.
        var prefixes = uploads.Select(upload => CommonPrefixOf(upload.Key)).OfType<string>().Distinct()
            .Where(common => !request.Item("key-marker").StartsWith(common, StringComparison.Ordinal));
        S3Listings.WriteCommonPrefixes(xml, prefixes, encode);

        string? CommonPrefixOf(string key)
            => delimiter.Length > 0 && key.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var i
                ? key[..(i + delimiter.Length)] : null;
    }

    static void RequireKey(S3Request request, string bucket, string key)
    {
        if ((bucket, key) != (request.Bucket, request.Key))
            throw new S3Exception(new S3Error("NoSuchUpload", 404, "the upload belongs to another bucket or key"));
    }

    static Bytes32 UploadId(S3Request request)
        => Bytes32.TryParse(request.Item("uploadId"), out var id) ? id : throw NoSuchUpload();

    static S3Exception NoSuchUpload() => new(new S3Error("NoSuchUpload", 404, "no such upload is open"));
}
