using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

/// <summary>As in a node: each fact is known right behind it.</summary>
sealed class KnownGarbage
{
    readonly Dictionary<AtomKey, AtomFact> _known = [];
    readonly FileGarbage _garbage;

    public KnownGarbage(Bytes32 self, IReadOnlyList<Bytes32> members, TimeSpan grace)
        => _garbage = new FileGarbage(self, members, grace, _known.GetValueOrDefault);

    public int SuspectCount => _garbage.SuspectCount;

    public void Apply(AtomFact fact, Instant now)
    {
        _garbage.Apply(fact, now);
        _known[fact.Content.Key] = fact;
        _garbage.Settle();
    }

    public bool IsDue(Instant now) => _garbage.IsDue(now);

    public IReadOnlyList<GarbageAtom> Take(Instant now, IReadOnlySet<Bytes32> open, int max, bool atOnce = false)
        => _garbage.Take(now, open, max, atOnce);

    public BlockTotals Totals() => _garbage.Totals();
}
