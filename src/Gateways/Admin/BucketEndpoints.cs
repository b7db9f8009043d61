using System.Text;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for bucket configuration. Bucket policies do not restrict the admin API.</summary>
sealed class BucketEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "bucket";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        BucketRoutes.Get.Handle(ShowAsync),
        BucketRoutes.SetVersioning.HandleRaw(
            http => SetAsync(http, BucketSetting.Versioning, http.Text(BucketRoutes.Status))),
        BucketRoutes.SetPolicy.HandleRaw(SetPolicyAsync),
        BucketRoutes.Publish.HandleRaw(PublishAsync),
        BucketRoutes.DeletePolicy.HandleRaw(http => SetAsync(http, BucketSetting.Policy, null)),
        DiskRoutes.Expire.Handle(ExpireAsync),
    ];

    public async Task<BucketView> ShowAsync(HttpContext http)
    {
        var bucket = await FindAsync(http);
        return AdminViews.BucketOf(bucket) with
        {
            Documents = Enum.GetValues<BucketSetting>().Where(setting => bucket.TextOf(setting) is not null)
                .ToDictionary(AdminViews.NameOf, setting => bucket.TextOf(setting)!),
        };
    }

    public async Task SetPolicyAsync(HttpContext http)
    {
        var bytes = new byte[BucketPolicy.BytesMax + 1];
        var length = await http.Request.Body.ReadAtLeastAsync(bytes, bytes.Length, false, http.RequestAborted);
        var text = Encoding.UTF8.GetString(bytes, 0, length);
        try
        {
            text = await BucketPolicies.PrepareAsync(
                text, ObjectRequestNames.Bucket(http), context.Services, http.RequestAborted);
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Unavailable)
        {
            throw new AdminException(503, AdminErrors.Unavailable, refusal.Message, "see `quil status`");
        }
        catch (Refusal wrong)
        {
            throw AdminException.BadRequest(wrong.Message);
        }
        await SetAsync(http, BucketSetting.Policy, text);
    }

    public async Task PublishAsync(HttpContext http)
    {
        var (bucket, prefix) = (await FindAsync(http), http.Text(BucketRoutes.Prefix));
        if (prefix.AsSpan().ContainsAny("*?$"))
            throw AdminException.BadRequest("the prefix must not contain '*', '?' or '$'");
        var text = BucketPolicy.PublicReading(bucket.Name, prefix);
        if (bucket.TextOf(BucketSetting.Policy) is { } other && other != text)
            throw new AdminException(409, AdminErrors.Conflict, $"'{bucket.Name}' already has another policy",
                $"see `quil fs policy {bucket.Name}`; --remove deletes it");
        await SetAsync(http, BucketSetting.Policy, text);
    }

    public async Task<ExpiredView> ExpireAsync(HttpContext http)
    {
        var expired = await context.Files.AskAsync(new ExpireObjects(), http.RequestAborted);
        return new ExpiredView(expired.Versions, expired.Uploads);
    }

    Task<BucketInfo> FindAsync(HttpContext http)
        => context.Files.AskAsync(new HeadBucket(ObjectRequestNames.Bucket(http)), http.RequestAborted);

    async Task SetAsync(HttpContext http, BucketSetting setting, string? text)
    {
        var bucket = ObjectRequestNames.Bucket(http);
        await context.Files.RequireWritableAsync(bucket, http.RequestAborted);
        await context.Files.AskAsync(new SetBucket(bucket, setting, text), http.RequestAborted);
        http.Response.StatusCode = 204;
    }
}
