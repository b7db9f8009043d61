using System.Globalization;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Intents;

/// <summary>How long an unfenced write may rely on its quorum read. If it is acknowledged within the lease, it need not
/// check its bucket again: a writer that drains waits longer between its intent and its check. After the lease, the
/// shard refuses the write if it would replace or remove anything. The members agree on it through a register of the
/// bucket, which only a fenced write changes.</summary>
static class WriteLease
{
    /// <summary>That of a bucket without the register.</summary>
    public static readonly TimeSpan Default = TimeSpan.FromMilliseconds(400);

    /// <summary>How long a raised lease stays at least, since lowering it pauses the bucket's writes.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);

    static readonly TimeSpan Max = 8 * Default;

    /// <summary>A read and a write, each of which may wait for an earlier one.</summary>
    const int RoundTripsPerWrite = 4;

    /// <param name="settings">Of the bucket.</param>
    public static TimeSpan Of(IReadOnlyDictionary<Bytes32, string> settings)
        => ushort.TryParse(settings.GetValueOrDefault(Vocabulary.WriteLease), CultureInfo.InvariantCulture, out var ms)
            && ms > Default.TotalMilliseconds ? TimeSpan.FromMilliseconds(ms) : Default;

    public static string TextOf(TimeSpan lease) => lease.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture);

    /// <summary>It grows by doubling, because each change holds up the bucket's writes.</summary>
    public static TimeSpan For(TimeSpan roundTrip)
    {
        var lease = Default;
        while (lease < Max && lease < RoundTripsPerWrite * roundTrip)
            lease *= 2;
        return lease;
    }

    /// <summary>Suffices for every member: no two are further apart than twice this node's farthest.</summary>
    public static TimeSpan ForAll(TimeSpan? farthest) => farthest is { } known ? For(2 * known) : Max;

    /// <summary>The pause that outlasts a lease, even if the rates of two clocks differ by a fifth.</summary>
    public static TimeSpan DrainOf(TimeSpan lease) => lease * 1.25;
}
