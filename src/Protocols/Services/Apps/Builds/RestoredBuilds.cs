using System.Text.Json;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A restored network must not deploy what was under way at its backup.</summary>
static class RestoredBuilds
{
    /// <summary>Lets the next listing build the commits that the restore has cancelled. Only those have no end.
    /// </summary>
    public static void ForgetHeads(TableTransaction tx, string app)
    {
        if (tx.Get<Dictionary<string, string>>(RepositoryPoll.HeadsKey(app)) is not { } heads)
            return;
        tx.Put(RepositoryPoll.HeadsKey(app), heads
            .Where(one => BuildRows.Newest(tx, one.Key) is not { State: BuildState.Cancelled, Ended: null })
            .ToDictionary());
    }

    /// <summary>Cancels an open build, and leaves any other row as it is.</summary>
    public static Row Cancel(Row row)
    {
        if (!row.Key.StartsWith(BuildRows.Prefix, StringComparison.Ordinal)
            || JsonSerializer.Deserialize(row.Value, BuildJson.Default.BuildRow) is not { IsOpen: true } build)
            return row;
        build = build with { State = BuildState.Cancelled, Error = "the network was restored" };
        return row with { Value = JsonSerializer.SerializeToUtf8Bytes(build, BuildJson.Default.BuildRow) };
    }
}
