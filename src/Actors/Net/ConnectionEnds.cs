using System.Buffers;
using System.Collections.Immutable;

namespace QuilActors.Actors.Net;

/// <summary>Counts why connections ended or failed to open. Reasons are grouped by their leading words, without details
/// such as a peer or an address.</summary>
sealed class ConnectionEnds
{
    /// <summary>The most distinct causes; further ones count as "other".</summary>
    internal const int CausesMax = 64;

    static readonly SearchValues<char> Details = SearchValues.Create("0123456789:,(");

    /// <summary>An immutable snapshot, which readers may keep.</summary>
    internal ImmutableSortedDictionary<string, long> Counts { get; private set; }
        = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    internal void Add(string reason)
    {
        var end = reason.AsSpan().IndexOfAny(Details);
        var cause = (end < 0 ? reason : reason[..end]).Trim();
        if (!Counts.ContainsKey(cause) && Counts.Count >= CausesMax)
            cause = "other";
        Counts = Counts.SetItem(cause, Counts.GetValueOrDefault(cause) + 1);
    }
}
