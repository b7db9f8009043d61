using Akka.Actor;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for disk usage, garbage collection and integrity checks.</summary>
sealed class StorageEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "storage";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        DiskRoutes.GetUsage.Handle(UseAsync),
        DiskRoutes.Collect.Handle(CollectAsync),
        DiskRoutes.Check.Handle(CheckAsync),
    ];

    public async Task<StorageView> UseAsync(HttpContext http)
    {
        var use = await context.Files.AskAsync(new GetStorageUse(), http.RequestAborted);
        return new StorageView
        {
            Node = context.Feed.Status?.Name ?? "",
            LiveBytes = use.Blocks.LiveBytes,
            LiveBlocks = use.Blocks.LiveBlocks,
            StripedBytes = context.Feed.Storage is { Holders.Count: > 0 } storage ? storage.StripedBytes : null,
            OtherBytes = use.Blocks.OtherBytes,
            OtherBlocks = use.Blocks.OtherBlocks,
            StoredBytes = use.StoredBytes,
            StoredBlocks = use.StoredBlocks,
            JournalBytes = context.JournalBytes(),
            FreeBytes = use.FreeBytes,
            DiskBytes = use.DiskBytes,
        };
    }

    public async Task<CheckPage> CheckAsync(HttpContext http)
    {
        if (await DiskRoutes.Check.ReadAsync(http) is not { Bucket.Length: > 0 } request)
            throw AdminException.BadRequest("the body must be JSON with a 'bucket' field");
        return await context.Files.AskAsync<CheckPage>(request, http.RequestAborted);
    }

    public async Task<GarbageView> CollectAsync(HttpContext http)
    {
        var isDryRun = false;
        if (http.Query(DiskRoutes.DryRun) is { } given && !bool.TryParse(given, out isDryRun))
            throw AdminException.BadRequest($"'{given}' is not a valid value for dryRun: use true or false");
        if (http.Flag(DiskRoutes.Orphans))
        {
            if (isDryRun)
                throw AdminException.BadRequest("orphans have no dry run; `quil log` has their number");
            context.Actors.Shards.Tell(new ReleaseOrphans(), ActorRefs.NoSender);
        }
        var found = await context.Files.AskAsync(new CollectGarbage(isDryRun), http.RequestAborted);
        return new GarbageView(
            isDryRun, found.Blocks, found.Bytes, found.Left.OtherBytes - (isDryRun ? found.Bytes : 0));
    }
}
