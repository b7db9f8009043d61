using System.Globalization;
using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Shards;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for status, peers, frames, earnings, shards, atoms and settings.</summary>
sealed class NodeEndpoints(AdminContext context) : ICommandPalette
{
    const int FramesMax = 256;
    const int HistoryMax = 3600;
    const int AtomsMax = 1000;

    public string Name => "node";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil status, quil node info", "status", StatusAsync),
        PaletteCommand.Get("quil node peers", "peers", PeersAsync),
        PaletteCommand.Get("quil frame head", "frames/head", FrameAsync),
        PaletteCommand.Get("quil frame get", "frames/{number}", FrameAsync),
        PaletteCommand.Get("quil frame ls, quil frame watch", "frames", FramesAsync),
        PaletteCommand.Get("quil earn now", "earnings", EarningsAsync),
        PaletteCommand.Get("quil earn history", "earnings/history", HistoryAsync),
        PaletteCommand.Get("quil earn explain", "earnings/explain", new ExplainEndpoint(context).HandleAsync),
        PaletteCommand.Get("quil shard ls", "shards", ShardsAsync),
        PaletteCommand.Get("quil shard show", "shards/{id}", ShardAsync),
        PaletteCommand.Change(
            "quil shard move", HttpMethods.Post, "shards/move", new MoveEndpoint(context).HandleAsync),
        PaletteCommand.Get("quil hg ls", "hypergraph/atoms", AtomsAsync),
        PaletteCommand.Get("", "config", ConfigAsync),
    ];

    public Task StatusAsync(HttpContext http)
        => AdminReply.JsonAsync(http, Status(), AdminJson.Default.NodeStatus);

    public Task PeersAsync(HttpContext http)
        => AdminReply.JsonAsync(http, new ItemList<PeerView>(context.Feed.Peers), AdminJson.Default.Peers);

    public Task ConfigAsync(HttpContext http)
        => AdminReply.JsonAsync(http, new ItemList<ConfigEntryView>(context.Config), AdminJson.Default.ConfigEntries);

    public async Task FrameAsync(HttpContext http)
    {
        var text = http.Request.RouteValues["number"]?.ToString();
        ulong? number = null;
        if (text is not null)
            number = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed)
                ? parsed
                : throw AdminException.BadRequest("a frame number must be a non-negative integer");
        switch (await AskAsync<object>(context.Actors.Consensus, new GetFrame(number)))
        {
            case ChainFrame frame:
                await AdminReply.JsonAsync(http, context.Views.FrameOf(frame), AdminJson.Default.FrameView);
                break;
            case ChainFrameMissing { KeptFrom: { } first }:
                throw NotKept(number!.Value, first);
            default:
                throw AdminException.NotFound(
                    number is null ? "no frame is known yet" : $"no frame {number} on the head's branch",
                    "see `quil frame ls`");
        }
    }

    public async Task FramesAsync(HttpContext http)
    {
        var count = Number(http, "count", 1, FramesMax, 20);
        var from = Number(http, "from", 0, long.MaxValue, -1);
        var before = from < 0 ? (ulong?)null : (ulong)from + (ulong)count;
        var frames = await AskAsync<ChainFrames>(context.Actors.Consensus, new ListFrames(before, (int)count));
        if (frames is { Items.Count: 0, KeptFrom: { } first })
            throw NotKept((ulong)Math.Max(from, 1), first);
        var items = frames.Items.Reverse().Where(frame => from < 0 || frame.Header.Number >= (ulong)from)
            .Select(context.Views.FrameOf).ToArray();
        await AdminReply.JsonAsync(http, new ItemList<FrameView>(items), AdminJson.Default.Frames);
    }

    public async Task EarningsAsync(HttpContext http)
        => await AdminReply.JsonAsync(http, await context.EarningsAsync(), AdminJson.Default.EarningsView);

    public async Task HistoryAsync(HttpContext http)
    {
        var since = SinceOf(http);
        var ledger = await AskAsync<ChainEarnings>(context.Actors.Consensus, new GetEarnings(HistoryMax));
        var from = (context.Time.GetUtcNow() - since).ToUnixTimeMilliseconds();
        var items = ledger.History.Where(entry => entry.TimestampMs >= from).Select(AdminViews.EntryOf).ToArray();
        await AdminReply.JsonAsync(
            http, new ItemList<EarningEntryView>(items), AdminJson.Default.EarningEntries);
    }

    public async Task ShardsAsync(HttpContext http)
    {
        var list = await AskAsync<ShardList>(context.Actors.Shards, new GetShards());
        var views = list.Items.Select(shard => AdminViews.ShardOf(shard, context.Feed.Vitals));
        await AdminReply.JsonAsync(http, new ItemList<ShardView>([.. views]), AdminJson.Default.Shards);
    }

    public async Task ShardAsync(HttpContext http)
    {
        var id = http.Request.RouteValues["id"]!.ToString();
        var list = await AskAsync<ShardList>(context.Actors.Shards, new GetShards());
        var shard = list.Items.FirstOrDefault(
            item => item.ShardId.ToString(CultureInfo.InvariantCulture) == id || item.ShardAddress.ToString() == id)
            ?? throw AdminException.NotFound($"no shard {id} on this node", "see `quil shard ls`");
        await AdminReply.JsonAsync(http, AdminViews.ShardOf(shard, context.Feed.Vitals), AdminJson.Default.ShardView);
    }

    public async Task AtomsAsync(HttpContext http)
    {
        var limit = (int)Number(http, "limit", 1, AtomsMax, 100);
        var prefix = http.Request.Query["prefix"].ToString().ToLowerInvariant();
        if (prefix.Length > 64 || !prefix.All(char.IsAsciiHexDigitLower))
            throw AdminException.BadRequest("prefix must be the start of an address: up to 64 hex digits");
        var list = await AskAsync<AtomList>(context.Actors.Shards,
            new ListAtoms(null, http.Request.Query["type"].ToString(), limit) { AddressPrefix = prefix });
        var items = list.Items.Select(AdminViews.AtomOf).ToArray();
        await AdminReply.JsonAsync(http, new ItemList<AtomView>(items), AdminJson.Default.Atoms);
    }

    static AdminException NotKept(ulong frame, ulong first) => AdminException.NotFound(
        $"frame {frame} is not kept any more; this node has frames from {first} on",
        "ask a node that keeps more of them (quil.journal.keep)");

    NodeStatus Status() => context.Feed.Status
        ?? throw new AdminException(503, AdminErrors.Unavailable, "the node is starting", "try again in a second");

    Task<T> AskAsync<T>(IActorRef actor, object question) => actor.Ask<T>(question, context.AskTimeout);

    internal static long Number(HttpContext http, string name, long least, long most, long absent)
    {
        var text = http.Request.Query[name].ToString();
        if (text.Length == 0)
            return absent;
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value >= least && value <= most
            ? value
            : throw AdminException.BadRequest($"{name} must be {least} to {most}");
    }

    /// <summary>An hour when absent.</summary>
    static TimeSpan SinceOf(HttpContext http)
        => http.Request.Query["since"].ToString() is { Length: > 0 } text
            ? Since.TryParse(text, out var span) ? span
                : throw AdminException.BadRequest("since must be a number followed by s, m, h or d, such as 30m")
            : TimeSpan.FromHours(1);
}
