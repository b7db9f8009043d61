using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for disk usage, garbage collection and integrity checks.</summary>
sealed class StorageEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>Fits a prefix and a key with every byte escaped.</summary>
    const int CheckBytesMax = 16 << 10;

    public string Name => "storage";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil fs df", "storage", UseAsync),
        new("quil fs gc", HttpMethods.Post, "storage/gc", CollectAsync),
        new("quil fs check", HttpMethods.Post, "storage/check", CheckAsync),
    ];

    public async Task UseAsync(HttpContext http)
    {
        var use = await context.Files.AskAsync<StorageUse>(new GetStorageUse(), http.RequestAborted);
        await AdminReply.JsonAsync(http, new StorageView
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
        }, AdminJson.Default.StorageView);
    }

    public async Task CheckAsync(HttpContext http)
    {
        if (await AdminReply.ReadAsync(http, CheckJson.Default.CheckRequest, CheckBytesMax)
            is not { Bucket.Length: > 0 } request)
            throw AdminException.BadRequest("the body must be JSON with a 'bucket' field");
        await AdminReply.JsonAsync(
            http, await context.Files.AskAsync<CheckPage>(request, http.RequestAborted), CheckJson.Default.CheckPage);
    }

    public async Task CollectAsync(HttpContext http)
    {
        var isDryRun = false;
        if (http.Request.Query.TryGetValue("dryRun", out var given) && !bool.TryParse(given, out isDryRun))
            throw AdminException.BadRequest($"'{given}' is not a valid value for dryRun: use true or false");
        var found = await context.Files.AskAsync<GarbageCollected>(new CollectGarbage(isDryRun), http.RequestAborted);
        await AdminReply.JsonAsync(http,
            new GarbageView(isDryRun, found.Blocks, found.Bytes, found.Left.OtherBytes - (isDryRun ? found.Bytes : 0)),
            AdminJson.Default.GarbageView);
    }
}
