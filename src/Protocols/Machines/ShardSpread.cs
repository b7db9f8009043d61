using System.Globalization;
using System.Numerics;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Protocols.Machines;

/// <summary>Deterministic shard allocation and rebalancing. Groups are assigned to machines (their homes), and 2^d
/// shards use the first 2^d groups. The first 2, 4, 8 ... groups are each balanced across the machines, so the shards
/// stay balanced after resharding.</summary>
static class ShardSpread
{
    /// <summary>Small enough for the whole allocation to fit into one cluster message.</summary>
    const uint Groups = 256;

    /// <summary>Only one in this many shards moves at a time, because a move delays writes.</summary>
    const int ShardsPerMove = 16;

    /// <summary>The allocation group of a shard.</summary>
    public static uint GroupOf(uint shard) => ShardPlacement.IndexIn(shard) % Groups;

    /// <summary>Chooses the machine for an unallocated group.</summary>
    /// <param name="group">Its number.</param>
    /// <param name="homes">The groups of each machine, of which there is at least one.</param>
    public static string HomeOf(uint group, IReadOnlyDictionary<string, uint[]> homes)
    {
        var machines = homes.OrderBy(static _ => 0);
        for (var end = BitOperations.RoundUpToPowerOf2(group + 1); end <= Groups; end *= 2)
        {
            var first = end;
            machines = machines.ThenBy(one => one.Value.Count(other => other < first));
        }
        return machines.ThenBy(static one => one.Key, StringComparer.Ordinal).First().Key;
    }

    /// <summary>The groups to rebalance next; empty if the allocation is balanced.</summary>
    /// <param name="homes">The groups of each machine.</param>
    public static IReadOnlyList<uint> Moves(IReadOnlyDictionary<string, uint[]> homes)
    {
        var atOnce = MovesAtOnce(homes.Values.Sum(static groups => groups.Length));
        for (var end = 2u; end <= Groups && homes.Count > 1; end *= 2)
        {
            uint[] surplus = [.. Surplus([.. homes.OrderBy(static one => one.Key, StringComparer.Ordinal)
                .Select(one => new Stack<uint>(one.Value.Where(group => group < end).Order()))]).Take(atOnce)];
            if (surplus.Length > 0)
                return surplus;
        }
        return [];
    }

    /// <summary>How many of so many shards may move at a time.</summary>
    public static int MovesAtOnce(int shards) => 1 + shards / ShardsPerMove;

    /// <summary>Formats shard numbers as ranges: <c>0-3,7</c>.</summary>
    /// <param name="shards">Ascending.</param>
    public static string Tell(IReadOnlyList<int> shards)
    {
        var runs = new List<string>();
        for (var i = 0; i < shards.Count; i++)
        {
            var first = shards[i];
            while (i + 1 < shards.Count && shards[i + 1] == shards[i] + 1)
                i++;
            runs.Add(first == shards[i]
                ? first.ToString(CultureInfo.InvariantCulture)
                : string.Create(CultureInfo.InvariantCulture, $"{first}-{shards[i]}"));
        }
        return string.Join(',', runs);
    }

    /// <summary>Parses the output of <see cref="Tell"/>, up to the maximum number of shards.</summary>
    public static IEnumerable<uint> Read(string told) => told.Split(',').SelectMany(static run =>
    {
        var ends = run.Split('-');
        return uint.TryParse(ends[0], CultureInfo.InvariantCulture, out var first)
            && uint.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last) && first <= last
                ? Enumerable.Sequence(first, last, 1u)
                : [];
    }).Take(1 << ShardPlacement.ShardBitsMax);

    /// <summary>Moves groups from the fullest machine to the emptiest until they differ by at most one.</summary>
    static IEnumerable<uint> Surplus(Stack<uint>[] homes)
    {
        while (true)
        {
            var (most, least) = (homes.MaxBy(static one => one.Count)!, homes.MinBy(static one => one.Count)!);
            if (most.Count - least.Count < 2)
                yield break;
            least.Push(most.Pop());
            yield return least.Peek();
        }
    }
}
