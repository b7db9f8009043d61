using System.Xml;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Gateways.S3;

/// <summary>PutObject, DeleteObject, DeleteObjects.</summary>
sealed class S3Writes(FilesClient files, BlockWriter writer, S3Rights rights, S3Encryption encryption)
{
    const int DeletesMax = 1000;

    /// <summary>Concurrent deletes per request. Each waits for a majority, so a thousand in sequence would outlast the
    /// client's timeout.</summary>
    const int DeletesAtOnce = 32;

    public async Task PutAsync(S3Request request, Authenticated signed)
    {
        using var body = OpenBody(request, signed);
        await StoreAsync(request, "Put", body, body.ReadAsync);
    }

    /// <summary>Stores a single-part object and writes the response headers.</summary>
    /// <param name="request">Describes the object.</param>
    /// <param name="kind">Put or Post, for bucket events.</param>
    /// <param name="body">Knows the digests.</param>
    /// <param name="read">Reads that body.</param>
    public async Task<ObjectInfo> StoreAsync(S3Request request, string kind, SignedBody body, ReadBody read)
    {
        S3Headers.RequirePlain(request);
        var begin = await encryption.SealAsync(request, new BeginUpload(
            request.Bucket, request.Key, S3Headers.ContentType(request),
            S3Headers.Noted(request, S3Headers.ReadMetadata(request), S3Tags.Notes(request)))
        {
            Condition = ConditionHeaders.Read(request.Http.Request.Headers),
            Owner = request.User?.UserId,
            Cause = request.Cause(kind),
        });
        var stored = await writer.PutAsync(begin, body.PromisedLength, read, () => new BodyEnd(body.Md5)
        {
            Notes = ObjectChecksum.OfWhole(body.Checksums)?.ToNotes() ?? FilesLimits.NoNotes,
        }, request.Aborted);
        request.Http.Response.Headers.ETag = S3Headers.Quote(stored.Info.ETag);
        S3Headers.WriteStored(request.Http.Response, stored.Info);
        ObjectChecksum.OfWhole(body.Checksums)?.Write(request.Http.Response);
        return stored.Info;
    }

    public async Task DeleteAsync(S3Request request)
    {
        var response = request.Http.Response;
        S3Locks.AuditBypass(request);
        var deleted = await DeleteAsync(request, ConditionHeaders.Read(request.Http.Request.Headers), request.Cause());
        if (deleted.Marker is not null)
            response.Headers[S3Headers.MarkerHeader] = "true";
        S3Headers.WriteVersion(response, request.Version() ?? deleted.Marker);
        response.StatusCode = 204;
    }

    public async Task DeleteManyAsync(S3Request request, Authenticated signed)
    {
        using var body = OpenBody(request, signed);
        var document = await S3Xml.ReadAsync(body, request.Aborted);
        if (document.DocumentElement is not { LocalName: "Delete" } root)
            throw new S3Exception(S3Error.MalformedXml("the root element must be Delete"));
        var deletes = root.Children("Object").ToArray();
        var keys = deletes.Select(node => node.Text("Key") ?? "").ToArray();
        if (keys.Length is 0 or > DeletesMax || keys.Contains(""))
            throw new S3Exception(S3Error.MalformedXml("1 to 1,000 objects with keys are needed"));
        var quiet = root.Text("Quiet") == "true";
        await files.AskAsync(new HeadBucket(request.Bucket) { MayLag = true }, request.Aborted);
        var (cause, audit) = (request.Cause(), AuditedRequest.Of(request.Http));
        var (failures, markers) = (new S3Error?[keys.Length], new string?[keys.Length]);
        await Parallel.ForAsync(0, keys.Length, new ParallelOptions
        {
            MaxDegreeOfParallelism = DeletesAtOnce,
            CancellationToken = request.Aborted,
        }, async (i, _) =>
        {
            try
            {
                var one = request.About(request.Bucket, keys[i], deletes[i].Text("VersionId"));
                await rights.RequireAsync(one with { Precondition = ConditionOf(deletes[i]) });
                lock (failures)
                    S3Locks.AuditBypass(one);
                markers[i] = (await DeleteAsync(one, ConditionOf(deletes[i]), cause)).Marker;
            }
            catch (Exception exception) when (S3Error.From(exception) is { } error)
            {
                failures[i] = error;
            }
            var version = deletes[i].Text("VersionId") is [_, ..] id ? $" versionId={id}" : "";
            lock (failures)
                audit.AddItem($"{request.Bucket}/{keys[i]}{version}", failures[i]?.Code ?? AuditRecord.Ok);
        });
        await S3Xml.SendAsync(request.Http, S3Xml.Build("DeleteResult", xml =>
        {
            for (var i = 0; i < keys.Length; i++)
            {
                var failed = failures[i];
                if (failed is null && quiet)
                    continue;
                xml.WriteStartElement(failed is null ? "Deleted" : "Error");
                xml.Element("Key", keys[i]);
                if (deletes[i].Text("VersionId") is { Length: > 0 } version)
                    xml.Element("VersionId", version);
                if (markers[i] is { } marker)
                {
                    xml.Element("DeleteMarker", true);
                    xml.Element("DeleteMarkerVersionId", marker);
                }
                if (failed is not null)
                {
                    xml.Element("Code", failed.Code);
                    xml.Element("Message", failed.Message);
                }
                xml.WriteEndElement();
            }
        }));
    }

    Task<ObjectDeleted> DeleteAsync(S3Request request, ObjectCondition condition, Cause cause)
        => files.AskAsync(new DeleteObject(request.Bucket, request.Key)
        {
            Version = request.Version(),
            Condition = condition,
            Bypasses = S3Locks.Bypasses(request),
            Cause = cause,
        }, request.Aborted);

    static ObjectCondition ConditionOf(XmlElement delete) => new()
    {
        Match = delete.Text("ETag") is { } tag ? ConditionHeaders.Tags(tag) : [],
        Size = delete.Text("Size") is { } size ? ConditionHeaders.ReadSize(size) : null,
        Modified = delete.Text("LastModifiedTime") is { } time ? ConditionHeaders.ReadTime(time) : null,
    };

    /// <summary>The body of a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="signed">How it is protected.</param>
    /// <param name="isSummed">Whether a checksum in the headers is that of the body.</param>
    /// <param name="digests">Computed if the client gives none.</param>
    internal static SignedBody OpenBody(
        S3Request request, Authenticated signed, bool isSummed = true, IEnumerable<string>? digests = null)
    {
        var promise = BodyPromise.Read(
            isSummed ? request.Signed : request.Signed.Without(BodyDigests.Names), signed.Mode);
        if (promise.Length is null && request.Http.Request.Headers.TransferEncoding.Count == 0)
            throw new S3Exception(new S3Error("MissingContentLength", 411, "the length of the body must be known"));
        if (promise.Length > FilesLimits.ObjectBytesMax)
            throw new S3Exception(new S3Error("EntityTooLarge", 400, "the body is over 5 GiB"));
        return new SignedBody(
            request.Http.Request.Body, signed, promise, promise.ChecksumName.Length > 0 ? null : digests);
    }
}
