using QuilActors.Actors.Files;
using QuilActors.Actors.Spaces;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that enable, list and disable the relays of private spaces, and list and delete spaces.</summary>
sealed class RelayEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "private";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        RelayRoutes.List.Handle(ListAsync), RelayRoutes.Enable.Handle(EnableAsync),
        RelayRoutes.Disable.Handle(DisableAsync), RelayRoutes.Spaces.Handle(ListSpacesAsync),
        RelayRoutes.Remove.Handle(RemoveAsync),
    ];

    FilesClient Files => context.Files;

    async Task<ItemList<RelayView>> ListAsync(HttpContext http)
    {
        var relays = new List<RelayView>();
        var buckets = await Files.AskAsync(new ListBuckets(), http.RequestAborted);
        foreach (var bucket in buckets.Items.Where(static one => one.Rules.Relay is not null))
            relays.Add(await ViewAsync(bucket, http.RequestAborted));
        return new(relays);
    }

    /// <summary>A new relay is first reserved, then gets its quota, and only then serves. Each step can be repeated.
    /// </summary>
    async Task<RelayView> EnableAsync(HttpContext http)
    {
        var (bucket, cancel) = (http.PathValue(RelayRoutes.Bucket), http.RequestAborted);
        var quota = new StorageQuota(bucket, "bucket", bucket, http.Number(RelayRoutes.Quota));
        var settings = new SpaceRelaySettings(IsEnabled: true, http.Flag(RelayRoutes.Open),
            http.Number(RelayRoutes.SpaceBytes), (int)http.Number(RelayRoutes.Creations));
        await Files.RequireWritableAsync(bucket, cancel);
        await Files.TryCreateBucketAsync(bucket, cancel);
        if ((await Files.AskAsync(new HeadBucket(bucket), cancel)).Rules.Relay is null)
            await Files.AskAsync(new SetRelay(bucket, settings with { IsEnabled = false }), cancel);
        await Files.AskAsync(new SetQuota(bucket, quota), cancel);
        await Files.AskAsync(new SetRelay(bucket, settings), cancel);
        return await ViewAsync(await RelayOfAsync(http), cancel);
    }

    async Task<RelayView> DisableAsync(HttpContext http)
    {
        var bucket = await RelayOfAsync(http);
        var settings = http.Flag(RelayRoutes.Unprotect) ? null : bucket.Rules.Relay! with { IsEnabled = false };
        await Files.AskAsync(new SetRelay(bucket.Name, settings), http.RequestAborted);
        return await ViewAsync(bucket, http.RequestAborted) with { IsEnabled = false };
    }

    async Task<SpaceListView> ListSpacesAsync(HttpContext http)
    {
        var (bucket, after) = (await RelayOfAsync(http), RelayKeys.Head(http.Text(RelayRoutes.After)));
        var page = await Files.AskAsync(
            new ListObjects(bucket.Name, RelayKeys.Heads, "", after, FilesLimits.ListItemsMax), http.RequestAborted);
        var spaces = page.Items.Select(static one => RelayFormat.ViewOf(DigestOf(one.Key), one.Metadata));
        return new([.. spaces.OfType<SpaceView>()], page.IsTruncated ? DigestOf(page.NextStartAfter) : null);

        static string DigestOf(string key) => key[RelayKeys.Heads.Length..];
    }

    async Task<SpaceView> RemoveAsync(HttpContext http)
    {
        var (bucket, text) = (await RelayOfAsync(http), http.RequiredText(RelayRoutes.Space).Trim().ToLowerInvariant());
        var space = SpaceId.TryParse(text, out var id) ? RelayKeys.DigestOf(id)
            : RelayKeys.IsDigest(text) ? text
            : throw AdminException.BadRequest("name the space by its digest of 40 hexadecimal digits, or its id of 32");
        AuditedRequest.Of(http).Note($"digest={space}");
        try
        {
            return await Files.AskRelayAsync(new RemoveSpace(bucket.Name, space), http.RequestAborted);
        }
        catch (Refusal refusal)
        {
            throw refusal.Code == RelayCodes.NoSpace
                ? AdminException.NotFound(refusal.Message, $"see `quil private relay ls {bucket.Name}`")
                : new AdminException(503, AdminErrors.Unavailable, refusal.Message, "try again");
        }
    }

    async Task<BucketInfo> RelayOfAsync(HttpContext http)
    {
        var name = http.PathValue(RelayRoutes.Bucket);
        return await Files.FindBucketAsync(name, http.RequestAborted) is { Rules.Relay: not null } bucket ? bucket
            : throw AdminException.NotFound($"there is no relay '{name}'", "see `quil private relay ls`");
    }

    async Task<RelayView> ViewAsync(BucketInfo bucket, CancellationToken cancel)
        => RelaySweeper.ViewOf(bucket, await Files.AskAsync(new GetQuotaUse(bucket.Name), cancel))!;
}
