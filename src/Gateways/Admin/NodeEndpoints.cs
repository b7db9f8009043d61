using System.Globalization;
using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for status, peers, frames, earnings, shards, atoms and settings.</summary>
sealed class NodeEndpoints(AdminContext context) : ICommandPalette
{
    const int HistoryMax = 3600;

    public string Name => "node";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        NodeRoutes.GetStatus.Handle(_ => Status()),
        NodeRoutes.ListPeers.Handle(_ => new ItemList<PeerView>(context.Feed.Peers)),
        ChainRoutes.GetHead.Handle(FrameAsync),
        ChainRoutes.GetFrame.Handle(FrameAsync),
        ChainRoutes.ListFrames.Handle(FramesAsync),
        EarningRoutes.Get.Handle(_ => context.EarningsAsync()),
        EarningRoutes.ListHistory.Handle(HistoryAsync),
        EarningRoutes.Explain.HandleRaw(new ExplainEndpoint(context).HandleAsync),
        ShardingRoutes.List.Handle(_ => ShardsAsync()),
        ShardingRoutes.Get.Handle(ShardAsync),
        ShardingRoutes.Move.Handle(new MoveEndpoint(context).HandleAsync),
        AtomRoutes.List.Handle(AtomsAsync),
        NodeRoutes.ListSettings.Handle(_ => new ItemList<ConfigEntryView>(context.Config)),
    ];

    public async Task<FrameView> FrameAsync(HttpContext http)
    {
        var text = http.Request.RouteValues[ChainRoutes.Number.Name]?.ToString();
        ulong? number = null;
        if (text is not null)
            number = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed)
                ? parsed
                : throw AdminException.BadRequest("a frame number must be a non-negative integer");
        switch (await AskAsync<object>(context.Actors.Consensus, new GetFrame(number)))
        {
            case ChainFrame frame:
                return context.Views.FrameOf(frame);
            case ChainFrameMissing { KeptFrom: { } first }:
                throw NotKept(number!.Value, first);
            default:
                throw AdminException.NotFound(
                    number is null ? "no frame is known yet" : $"no frame {number} on the head's branch",
                    "see `quil frame ls`");
        }
    }

    public async Task<ItemList<FrameView>> FramesAsync(HttpContext http)
    {
        var count = http.Number(ChainRoutes.Count);
        var from = http.OptionalNumber(ChainRoutes.From) ?? -1;
        var before = from < 0 ? (ulong?)null : (ulong)from + (ulong)count;
        var frames = await AskAsync<ChainFrames>(context.Actors.Consensus, new ListFrames(before, (int)count));
        if (frames is { Items.Count: 0, KeptFrom: { } first })
            throw NotKept((ulong)Math.Max(from, 1), first);
        var items = frames.Items.Reverse().Where(frame => from < 0 || frame.Header.Number >= (ulong)from)
            .Select(context.Views.FrameOf).ToArray();
        return new ItemList<FrameView>(items);
    }

    public async Task<ItemList<EarningEntryView>> HistoryAsync(HttpContext http)
    {
        var since = SinceOf(http);
        var ledger = await AskAsync<ChainEarnings>(context.Actors.Consensus, new GetEarnings(HistoryMax));
        var from = (context.Time.GetUtcNow() - since).ToUnixTimeMilliseconds();
        var items = ledger.History.Where(entry => entry.TimestampMs >= from).Select(AdminViews.EntryOf).ToArray();
        return new ItemList<EarningEntryView>(items);
    }

    public async Task<ItemList<ShardView>> ShardsAsync()
    {
        var list = await AskAsync<ShardList>(context.Actors.Shards, new GetShards());
        var views = list.Items.Select(shard => AdminViews.ShardOf(shard, context.Feed.Vitals));
        return new ItemList<ShardView>([.. views]);
    }

    public async Task<ShardView> ShardAsync(HttpContext http)
    {
        var id = http.PathValue(ShardingRoutes.Id);
        var list = await AskAsync<ShardList>(context.Actors.Shards, new GetShards());
        var shard = list.Items.FirstOrDefault(
            item => item.ShardId.ToString(CultureInfo.InvariantCulture) == id || item.ShardAddress.ToString() == id)
            ?? throw AdminException.NotFound($"no shard {id} on this node", "see `quil shard ls`");
        return AdminViews.ShardOf(shard, context.Feed.Vitals);
    }

    public async Task<ItemList<AtomView>> AtomsAsync(HttpContext http)
    {
        var limit = (int)http.Number(AtomRoutes.Limit);
        var prefix = http.Text(AtomRoutes.Prefix).ToLowerInvariant();
        if (prefix.Length > 64 || !prefix.All(char.IsAsciiHexDigitLower))
            throw AdminException.BadRequest("prefix must be the start of an address: up to 64 hex digits");
        var list = await AskAsync<AtomList>(context.Actors.Shards,
            new ListAtoms(null, http.Text(AtomRoutes.Type), limit) { AddressPrefix = prefix });
        var items = list.Items.Select(AdminViews.AtomOf).ToArray();
        return new ItemList<AtomView>(items);
    }

    static AdminException NotKept(ulong frame, ulong first) => AdminException.NotFound(
        $"frame {frame} is not kept any more; this node has frames from {first} on",
        "ask a node that keeps more of them (quil.journal.keep)");

    NodeStatus Status() => context.Feed.Status
        ?? throw new AdminException(503, AdminErrors.Unavailable, "the node is starting", "try again in a second");

    Task<T> AskAsync<T>(IActorRef actor, object question) => actor.Ask<T>(question, context.AskTimeout);

    /// <summary>An hour when absent.</summary>
    static TimeSpan SinceOf(HttpContext http)
        => http.Text(EarningRoutes.Since) is { Length: > 0 } text
            ? Since.TryParse(text, out var span) ? span
                : throw AdminException.BadRequest("since must be a number followed by s, m, h or d, such as 30m")
            : TimeSpan.FromHours(1);
}
