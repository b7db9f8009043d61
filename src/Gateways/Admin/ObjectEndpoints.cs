using System.Security.Cryptography;
using QuilActors.Actors.Admin;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for buckets and objects. Names go in the query string; simple names also work in the path.</summary>
sealed class ObjectEndpoints(AdminContext context) : ICommandPalette
{
    readonly BlockWriter _writer = new(context.Files, context.Buffers, context.Time);
    readonly DataKeys _keys = new(() => context.Services);

    public string Name => "fs";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil fs ls", "buckets", BucketsAsync),
        new("quil fs mb", HttpMethods.Put, "bucket", MakeBucketAsync),
        new("quil fs mb", HttpMethods.Put, "buckets/{bucket}", MakeBucketAsync),
        new("quil fs rb", HttpMethods.Delete, "bucket", DeleteBucketAsync),
        new("quil fs rb", HttpMethods.Delete, "buckets/{bucket}", DeleteBucketAsync),
        PaletteCommand.Get("quil fs ls", "objects", ListAsync),
        PaletteCommand.Get("quil fs versions", "versions", ListVersionsAsync),
        PaletteCommand.Get("quil fs cat, quil fs cp, quil fs stat", "object", GetAsync),
        PaletteCommand.Get("quil fs cat, quil fs cp, quil fs stat", "objects/{**target}", GetAsync),
        new("quil fs cp", HttpMethods.Put, "object", PutAsync),
        new("quil fs cp", HttpMethods.Put, "objects/{**target}", PutAsync),
        new("quil fs rm", HttpMethods.Delete, "object", DeleteAsync),
        new("quil fs rm", HttpMethods.Delete, "objects/{**target}", DeleteAsync),
    ];

    public async Task BucketsAsync(HttpContext http)
    {
        var list = await context.Files.AskAsync<BucketList>(new ListBuckets(), http.RequestAborted);
        await AdminReply.JsonAsync(
            http, new ItemList<BucketView>([.. list.Items.Select(AdminViews.BucketOf)]), AdminJson.Default.Buckets);
    }

    public async Task MakeBucketAsync(HttpContext http)
    {
        var bucket = ObjectRequestNames.Bucket(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        var made = await context.Files.AskAsync<BucketCreated>(new CreateBucket(bucket), http.RequestAborted);
        await AdminReply.JsonAsync(
            http, new BucketView(made.Bucket, made.Created), AdminJson.Default.BucketView, 201);
    }

    public async Task DeleteBucketAsync(HttpContext http)
    {
        var bucket = ObjectRequestNames.Bucket(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        await context.Files.AskAsync<BucketDeleted>(new DeleteBucket(bucket), http.RequestAborted);
        http.Response.StatusCode = 204;
    }

    public async Task ListAsync(HttpContext http)
        => await SendAsync(http, await context.Files.AskAsync<ObjectPage>(KeysOf(http), http.RequestAborted), null);

    public async Task ListVersionsAsync(HttpContext http)
    {
        var list = await context.Files.AskAsync<VersionList>(
            new ListVersions(KeysOf(http), http.Request.Query["afterVersion"].ToString()), http.RequestAborted);
        await SendAsync(http, list.Page, list.NextVersion);
    }

    public async Task GetAsync(HttpContext http)
    {
        var (bucket, key) = ObjectRequestNames.Object(http);
        if (http.Request.Query.ContainsKey("stat"))
        {
            var stat = await context.Files.AskAsync<ObjectStat>(
                new StatObject(bucket, key) { Version = VersionOf(http) }, http.RequestAborted);
            await AdminReply.JsonAsync(http, context.Views.StatOf(stat), AdminJson.Default.ObjectStatView);
            return;
        }
        var info = await context.Files.AskAsync<ObjectInfo>(
            new HeadObject(bucket, key) { Version = VersionOf(http) }, http.RequestAborted);
        if (KmsEnvelope.Of(info.Metadata) is { } named)
            info = info with
            {
                DataKey = await _keys.OpenAsync(DataKeys.Root, named, (bucket, key), http.RequestAborted),
            };
        http.Response.ContentLength = (long)info.Size;
        // A stored page must not run in the dashboard's origin.
        http.Response.ContentType = "application/octet-stream";
        http.Response.Headers.ContentDisposition = "attachment";
        http.Response.Headers.ETag = $"\"{info.ETag}\"";
        await new BlockReader(context.Files).CopyAsync(info, 0, info.Size, http.Response.Body, http.RequestAborted);
    }

    public async Task PutAsync(HttpContext http)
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
        var set = await context.Files.AskAsync<BucketInfo>(
            new HeadBucket(bucket) { MayLag = true }, http.RequestAborted);
        if (set.Rules.Encryption?.Key is { } keyId)
            begin = await _keys.SealAsync(DataKeys.Root, keyId, begin, "", http.RequestAborted);
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var stored = await _writer.PutAsync(begin,
            async (buffer, cancellation) =>
            {
                var count = await http.Request.Body.ReadAsync(buffer, cancellation);
                md5.AppendData(buffer.Span[..count]);
                return count;
            }, () => new BodyEnd(md5.GetHashAndReset()), http.RequestAborted);
        await AdminReply.JsonAsync(http, AdminViews.ObjectOf(stored.Info), AdminJson.Default.ObjectView, 201);
    }

    public async Task DeleteAsync(HttpContext http)
    {
        var (bucket, key) = ObjectRequestNames.Object(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        await context.Files.AskAsync<ObjectDeleted>(new DeleteObject(bucket, key)
        {
            Condition = ConditionHeaders.Read(http.Request.Headers),
            Version = VersionOf(http),
        }, http.RequestAborted);
        http.Response.StatusCode = 204;
    }

    static string? VersionOf(HttpContext http) => (string?)http.Request.Query["version"] is not { } version ? null
        : Protocols.Os.Versions.VersionIds.IsId(version) ? version
        : throw AdminException.NotFound($"there is no version '{version}'", "see `quil fs versions`");

    static ListObjects KeysOf(HttpContext http)
    {
        var query = http.Request.Query;
        if (query["bucket"].ToString() is not { Length: > 0 } bucket)
            throw AdminException.BadRequest("the query parameter 'bucket' is required");
        return new ListObjects(
            bucket, query["prefix"].ToString(), query["delimiter"].ToString(), query["after"].ToString(),
            (int)NodeEndpoints.Number(http, "max", 0, FilesLimits.ListItemsMax, FilesLimits.ListItemsMax));
    }

    static Task SendAsync(HttpContext http, ObjectPage page, string? nextVersion) => AdminReply.JsonAsync(http,
        new ObjectListView(
            [.. page.Items.Select(AdminViews.ObjectOf)], page.CommonPrefixes, page.IsTruncated, page.NextStartAfter)
        {
            NextVersion = nextVersion,
        }, AdminJson.Default.ObjectListView);
}
