using QuilActors.Actors.Ledger;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Graphs;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Simulation.Tests.Mishaps;

namespace QuilActors.Simulation.Tests.Years;

/// <summary>The weekly sizes of each kind of stored data. Compaction makes a size rise and fall, so it counts as
/// growing if its lowest value in the last weeks exceeds its highest in the first ones. With too few weeks for that,
/// it must rise in each.</summary>
sealed class StoredSizes
{
    public const string InBytes = ", bytes";

    const string TableJournal = "events os/table" + InBytes;

    /// <summary>The chain, the scores and the contacts remember each former server and chat identity.</summary>
    const int BytesPerLostDisk = 2 << 10;

    const int WindowWeeks = 11, SlackCount = 3, SlackBytes = 1 << 10;

    /// <summary>Histories that the product cuts at a limit which takes a test long to reach.</summary>
    static readonly Dictionary<string, long> Limits = new()
    {
        ["rows alert/event/*"] = NetworkEvents.EventsMax,
        [$"rows app-build/{BuildPart.App}/*"] = BuildRows.KeptCount,
        ["rows app-build-log/*/*"] = BuildRows.KeptCount + PreviewRules.CountMax,
        ["rows app-data/*/job"] = 50,
        [$"rows app-variables/{VariablePart.App}"] = 1,
        [$"rows app-variables/{VariablePart.App}{InBytes}"] = 32 << 10,
        ["rows graph/log/*"] = GraphLogService.RetainedMax,
        ["rows host/invitation/*"] = JoinService.InvitationsMax,
        ["rows host/removed/*"] = 1_000,
        ["rows join/invitation/*"] = JoinService.InvitationsMax,
        ["rows user-deleted/*"] = 10_000,
        ["events penalties"] = 2,
        ["events penalties" + InBytes] = Penalty.StoredMax * 100,
        ["events keys"] = 9,
        ["events keys" + InBytes] = 9 * KeyHistory.BytesMax,
        ["events audit/change" + InBytes] = new AuditSettings().BytesMax,
        ["events audit/change/*" + InBytes] = new AuditSettings().BytesMax,
        ["snapshots ledger/*"] = 3,
        ["snapshots ledger/*" + InBytes] = 2 * RewardLedger.HistoryMax * 160,
    };

    /// <summary>Nobody deletes the lines of the chat, so they are live data that grows.</summary>
    static readonly string[] Conversations = ["events comms/hidden/*", "events comms/shelf/*"];

    /// <summary>These are compacted so seldom that they may rise throughout a few weeks.</summary>
    static readonly string[] SlowCycles = ["events finality/*", "events rollback/*"];

    readonly List<Dictionary<string, long>> _weeks = [];

    /// <summary>By the other servers, during these weeks.</summary>
    public int LostDisks { get; set; }

    IEnumerable<string> Kinds => _weeks.SelectMany(static week => week.Keys).Distinct().Order(StringComparer.Ordinal);

    public void Add(Dictionary<string, long> week) => _weeks.Add(week);

    public string[] Growing() => [.. Kinds.Where(Grows).Select(Describe)];

    public void RequireLevel()
    {
        if (Growing() is [_, ..] growing)
            throw new MishapFailure($"these sizes do not level off:\n{string.Join('\n', growing)}");
    }

    public override string ToString() => string.Join('\n', Kinds.Select(Describe));

    bool Grows(string kind)
    {
        var (sizes, things) = (SizesOf(kind), kind.Replace(InBytes, "", StringComparison.Ordinal));
        if (Limits.TryGetValue(kind, out var limit))
            return sizes.Max() > limit;
        if (Limits.ContainsKey(things) || Limits.ContainsKey(things + InBytes) || Conversations.Contains(things))
            return false;
        var slack = kind == things ? SlackCount : SlackBytes + (LostDisks * BytesPerLostDisk);
        if (sizes.Length >= 2 * WindowWeeks)
            return sizes.TakeLast(WindowWeeks).Min() > sizes.Take(WindowWeeks).Max() + slack + ExplainedGrowthOf(kind);
        return !SlowCycles.Contains(things) && sizes[^1] > sizes[0] + slack
            && sizes.Zip(sizes[1..]).All(static pair => pair.First < pair.Second);
    }

    /// <summary>The table's journal holds the rows of the limited histories, and is compacted at twice the size of all
    /// rows.</summary>
    long ExplainedGrowthOf(string kind) => kind != TableJournal ? 0
        : 2 * Limits.Keys.Where(static one => one.StartsWith("rows ", StringComparison.Ordinal))
            .Select(one => SizesOf(one + InBytes)).Sum(static bytes => Math.Max(0, bytes[^1] - bytes[0]));

    long[] SizesOf(string kind) => [.. _weeks.Select(week => week.GetValueOrDefault(kind))];

    string Describe(string kind) => $"{kind}: {string.Join(' ', SizesOf(kind))}";
}
