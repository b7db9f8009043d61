using System.Security.Cryptography;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for buckets and objects. Names go in the query string; simple names also work in the path.</summary>
sealed class ObjectEndpoints(AdminContext context) : ICommandPalette
{
    readonly BlockWriter _writer = new(context.Files, context.Buffers, context.Time);

    public string Name => "fs";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        BucketRoutes.List.Handle(BucketsAsync),
        BucketRoutes.Create.Handle(MakeBucketAsync),
        BucketRoutes.CreateByPath.Handle(MakeBucketAsync),
        BucketRoutes.Delete.HandleRaw(DeleteBucketAsync),
        BucketRoutes.DeleteByPath.HandleRaw(DeleteBucketAsync),
        ObjectRoutes.List.Handle(ListAsync),
        ObjectRoutes.ListVersions.Handle(ListVersionsAsync),
        ObjectRoutes.Get.HandleRaw(GetAsync),
        ObjectRoutes.GetByPath.HandleRaw(GetAsync),
        ObjectRoutes.Put.Handle(PutAsync),
        ObjectRoutes.PutByPath.Handle(PutAsync),
        ObjectRoutes.Delete.HandleRaw(DeleteAsync),
        ObjectRoutes.DeleteByPath.HandleRaw(DeleteAsync),
    ];

    public async Task<ItemList<BucketView>> BucketsAsync(HttpContext http)
    {
        var list = await context.Files.AskAsync(new ListBuckets(), http.RequestAborted);
        return new ItemList<BucketView>([.. list.Items.Select(AdminViews.BucketOf)]);
    }

    public async Task<BucketView> MakeBucketAsync(HttpContext http)
    {
        var bucket = ObjectRequestNames.Bucket(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        var made = await context.Files.AskAsync(new CreateBucket(bucket), http.RequestAborted);
        return new BucketView(made.Bucket, made.Created);
    }

    public async Task DeleteBucketAsync(HttpContext http)
    {
        var bucket = ObjectRequestNames.Bucket(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        await context.Files.AskAsync(new DeleteBucket(bucket), http.RequestAborted);
        http.Response.StatusCode = 204;
    }

    public async Task<ObjectListView> ListAsync(HttpContext http)
        => ViewOf(await context.Files.AskAsync(KeysOf(http), http.RequestAborted), null);

    public async Task<ObjectListView> ListVersionsAsync(HttpContext http)
    {
        var list = await context.Files.AskAsync(
            new ListVersions(KeysOf(http), http.Text(ObjectRoutes.AfterVersion)), http.RequestAborted);
        return ViewOf(list.Page, list.NextVersion);
    }

    public async Task GetAsync(HttpContext http)
    {
        var (bucket, key) = ObjectRequestNames.Object(http);
        if (http.Query(ObjectRoutes.Stat) is not null)
        {
            var stat = await context.Files.AskAsync(
                new StatObject(bucket, key) { Version = VersionOf(http) }, http.RequestAborted);
            await AdminReply.JsonAsync(http, context.Views.StatOf(stat), ObjectRoutes.Get.Response);
            return;
        }
        var info = await context.Files.AskAsync(
            new HeadObject(bucket, key) { Version = VersionOf(http) }, http.RequestAborted);
        if (CustomerKey.Protects(info.Metadata))
            throw new AdminException(409, AdminErrors.Conflict, "the object is encrypted with a customer's key (SSE-C)",
                "read it with an S3 client and that key");
        if (KmsEnvelope.Of(info.Metadata) is { } named)
            info = info with
            {
                DataKey = await DataKeysOf(http).OpenAsync(DataKeys.Root, named, (bucket, key), http.RequestAborted),
            };
        http.Response.ContentLength = (long)info.Size;
        // A stored page must not run in the dashboard's origin.
        http.Response.ContentType = "application/octet-stream";
        http.Response.Headers.ContentDisposition = "attachment";
        http.Response.Headers.ETag = $"\"{info.ETag}\"";
        await new BlockReader(context.Files).CopyAsync(info, 0, info.Size, http.Response.Body, http.RequestAborted);
    }

    public async Task<ObjectView> PutAsync(HttpContext http)
    {
        var (bucket, key) = ObjectRequestNames.Object(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        var type = http.Request.ContentType is { Length: > 0 } given ? given : "application/octet-stream";
        if (!S3Headers.CanCarry(type))
            throw AdminException.BadRequest("the content type must not contain a control character");
        var begin = new BeginUpload(bucket, key, type, new Dictionary<string, string>())
        {
            Condition = ConditionHeaders.Read(http.Request.Headers),
        };
        var set = await context.Files.AskAsync(
            new HeadBucket(bucket) { MayLag = true }, http.RequestAborted);
        if (set.Rules.Encryption?.Key is { } keyId)
            begin = await DataKeysOf(http).SealAsync(DataKeys.Root, keyId, begin, "", http.RequestAborted);
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var stored = await _writer.PutAsync(begin, (ulong?)http.Request.ContentLength,
            async (buffer, cancellation) =>
            {
                var count = await http.Request.Body.ReadAsync(buffer, cancellation);
                md5.AppendData(buffer.Span[..count]);
                return count;
            }, () => new BodyEnd(md5.GetHashAndReset()), http.RequestAborted);
        return AdminViews.ObjectOf(stored.Info);
    }

    public async Task DeleteAsync(HttpContext http)
    {
        var (bucket, key) = ObjectRequestNames.Object(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        await context.Files.AskAsync(new DeleteObject(bucket, key)
        {
            Condition = ConditionHeaders.Read(http.Request.Headers),
            Version = VersionOf(http),
        }, http.RequestAborted);
        http.Response.StatusCode = 204;
    }

    static string? VersionOf(HttpContext http) => http.Query(ObjectRoutes.Version) is not { } version ? null
        : Protocols.Files.Objects.VersionIds.IsId(version) ? version
        : throw AdminException.NotFound($"there is no version '{version}'", "see `quil fs versions`");

    static ListObjects KeysOf(HttpContext http) => new(
        http.RequiredText(ObjectRoutes.Bucket), http.Text(ObjectRoutes.Prefix), http.Text(ObjectRoutes.Delimiter),
        http.Text(ObjectRoutes.After), (int)http.Number(ObjectRoutes.Max));

    static ObjectListView ViewOf(ObjectPage page, string? nextVersion)
        => new(
            [.. page.Items.Select(AdminViews.ObjectOf)], page.CommonPrefixes, page.IsTruncated, page.NextStartAfter)
        {
            NextVersion = nextVersion,
        };

    DataKeys DataKeysOf(HttpContext http) => new(() => context.Services, http.Features.Get<AdminCaller>()?.Name);
}
