using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

/// <summary>The bucket operations, and access to the handlers for objects, listings and uploads.</summary>
sealed class S3Operations(
    S3Settings settings, FilesClient files, BlockWriter writer, KeepAliveResponse slow, Func<ServicesClient?> services)
{
    readonly S3Encryption _encryption = new(new DataKeys(services));

    public S3Rights Rights { get; } = new(files, new DataKeys(services));

    public S3Listings Listings { get; } = new(settings, files);

    public S3Reads Reads => new(files, Rights, _encryption);

    public S3Writes Writes => new(files, writer, Rights, _encryption);

    public S3Forms Forms => new(Writes);

    public S3Copies Copies => new(files, writer, slow, Rights, _encryption);

    public S3Multipart Multipart => new(settings, files, writer, slow, _encryption);

    public S3Tags Tags => new(files, Rights);

    public S3Control Control => new(files);

    public S3Locks Locks => new(files, Rights);

    public S3Cors Cors { get; } = new(files);

    public S3BucketSettings Settings { get; } = new(settings, files, services);

    public async Task ListBucketsAsync(S3Request request)
    {
        const int BucketsMax = 10_000;
        var max = request.Number("max-buckets", 1, BucketsMax, BucketsMax);
        var (prefix, after) = (request.Item("prefix"), S3Listings.ReadToken(request.Item("continuation-token")));
        var list = await files.AskAsync(
            new ListBuckets { IsEventual = request.IsEventual }, request.Aborted);
        var isHere = settings.IsInRegion(request.Item("bucket-region"));
        var found = list.Items.Where(bucket => isHere && string.CompareOrdinal(bucket.Name, after) > 0
            && bucket.Name.StartsWith(prefix, StringComparison.Ordinal)).Take(max + 1).ToArray();
        await S3Xml.SendAsync(request.Http, S3Xml.Build("ListAllMyBucketsResult", xml =>
        {
            xml.Owner(settings.OwnerId);
            if (prefix.Length > 0)
                xml.Element("Prefix", prefix);
            if (found.Length > max)
                xml.Element("ContinuationToken", S3Listings.WriteToken(found[max - 1].Name));
            xml.WriteStartElement("Buckets");
            foreach (var bucket in found.Take(max))
            {
                xml.WriteStartElement("Bucket");
                xml.Element("Name", bucket.Name);
                xml.Element("CreationDate", bucket.Created);
                xml.WriteEndElement();
            }
            xml.WriteEndElement();
        }));
    }

    public async Task HeadBucketAsync(S3Request request)
    {
        await FindBucketAsync(request);
        request.Http.Response.Headers[S3Error.RegionHeader] = settings.Region;
    }

    public async Task DeleteBucketAsync(S3Request request)
    {
        await files.AskAsync(new DeleteBucket(request.Bucket), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    public async Task GetLocationAsync(S3Request request)
    {
        await FindBucketAsync(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("LocationConstraint", xml =>
        {
            // S3 reports us-east-1 as an empty constraint.
            if (settings.Region != "us-east-1")
                xml.WriteString(settings.Region);
        }));
    }

    public async Task GetPayerAsync(S3Request request)
    {
        await FindBucketAsync(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build(
            "RequestPaymentConfiguration", static xml => xml.Element("Payer", "BucketOwner")));
    }

    public Task GetUnsetAsync(S3Request request, string subresource) => S3Unset.GetAsync(files, request, subresource);

    public Task DeleteUnsetAsync(S3Request request) => S3Unset.DeleteAsync(files, request);

    /// <summary>Accepts only an ACL that changes nothing: one whose only grantee is the owner.</summary>
    public async Task PutAclAsync(S3Request request, Authenticated signed)
    {
        S3Headers.RequirePrivate(request);
        using var body = S3Writes.OpenBody(request, signed);
        if (request.Http.Request.ContentLength is not 0)
        {
            var document = await S3Xml.ReadAsync(body, request.Aborted);
            var grants = document.DocumentElement?.Child("AccessControlList")?.Children("Grant").ToArray()
                ?? throw new S3Exception(S3Error.MalformedXml("AccessControlPolicy is needed"));
            if (grants.Any(grant => grant.Child("Grantee")?.Text("ID") is not { } id
                || (id != settings.OwnerId && id != settings.FormerOwnerId)))
                throw new S3Exception(S3Error.NoAccessControlLists());
        }
        await FindAsync(request);
    }

    public async Task GetAclAsync(S3Request request)
    {
        await FindAsync(request);
        await S3Xml.SendAsync(request.Http, S3Xml.Build("AccessControlPolicy", xml =>
        {
            const string Schema = "http://www.w3.org/2001/XMLSchema-instance";
            xml.Owner(settings.OwnerId);
            xml.WriteStartElement("AccessControlList");
            xml.WriteStartElement("Grant");
            xml.WriteStartElement("Grantee");
            xml.WriteAttributeString("xsi", "type", Schema, "CanonicalUser");
            xml.Element("ID", settings.OwnerId);
            xml.Element("DisplayName", S3Xml.OwnerName);
            xml.WriteEndElement();
            xml.Element("Permission", "FULL_CONTROL");
            xml.WriteEndElement();
            xml.WriteEndElement();
        }));
    }

    Task FindAsync(S3Request request)
        => request.Key.Length == 0
            ? FindBucketAsync(request)
            : Rights.FindAsync(request);

    Task<BucketInfo> FindBucketAsync(S3Request request) => files.AskAsync(
        new HeadBucket(request.Bucket) { IsEventual = request.IsEventual }, request.Aborted);
}
