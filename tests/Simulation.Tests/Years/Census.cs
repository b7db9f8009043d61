using System.Text.RegularExpressions;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Simulation.Tests.Mishaps;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Years;

/// <summary>Counts what a server, the holders and the backups' bucket store. Each kind of row and of stream has its own
/// count, so that a small leak is not hidden by a large and steady part.</summary>
static partial class Census
{
    /// <summary>The parts of a key that tell one thing of a kind from another.</summary>
    [GeneratedRegex(@"[^/]*\d[^/]*")]
    static partial Regex Identifier { get; }

    public static async Task<Dictionary<string, long>> TakeAsync(Role role, SimNode node)
    {
        var table = Part.Expect<TableSeen>(await role.Cluster.FilesAsync(node, new ReadTable()));
        var sizes = new Dictionary<string, long>
        {
            ["blocks"] = node.Blobs.Count,
            ["backup files"] = role.Network.Backups.Files.Count,
            ["pieces"] = PiecesOf(role),
        };
        foreach (var row in Part.Expect<TableView>(table.View).Rows.Under(""))
            Add(sizes, "rows", row.Key, row.Bytes);
        return await AddJournalAsync(sizes, node);
    }

    public static Task<Dictionary<string, long>> TakeAsync(Role role, ValidatorMachine machine) => AddJournalAsync(
        new() { ["pieces"] = PiecesOf(role), ["retired folders"] = machine.Ledger.Retired.Count }, machine.Ledger.Node);

    static long PiecesOf(Role role) => role.Network.Holders.Sum(static holder => holder.Disk.Pieces.Count);

    static async Task<Dictionary<string, long>> AddJournalAsync(Dictionary<string, long> sizes, SimNode node)
    {
        foreach (var (id, _) in node.Journal.EventsNow)
        {
            foreach (var stored in node.Journal.RowsNow(id))
                Add(sizes, "events", id, stored.Message.Length);
            foreach (var snapshot in await node.Snapshots.Catalog.List(id))
                Add(sizes, "snapshots", id, snapshot.Bytes);
        }
        return sizes;
    }

    static void Add(Dictionary<string, long> sizes, string store, string key, long bytes)
    {
        var kind = $"{store} {string.Join('/', Identifier.Replace(key, "*").Split('/').Take(3))}";
        sizes[kind] = sizes.GetValueOrDefault(kind) + 1;
        sizes[kind + StoredSizes.InBytes] = sizes.GetValueOrDefault(kind + StoredSizes.InBytes) + bytes;
    }
}
