using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Selects what a recovery point takes over from its predecessor: the old versions of the keys whose new
/// bytes are not on holders. The members may have collected those, so they come from the predecessor's segments, in
/// two passes.</summary>
/// <param name="names">The name vertices that the new recovery point lacks.</param>
/// <param name="from">The predecessor's number.</param>
/// <param name="to">The new number.</param>
sealed class CarriedObjects(IReadOnlySet<AtomKey> names, ulong from, ulong to)
{
    readonly HashSet<AtomKey> _files = [];
    readonly HashSet<Bytes32> _blocks = [];

    public int Count => _files.Count;

    /// <summary>The ops that keep their stripes for the new pin. Write them before the old one is released.</summary>
    public List<OpBody> Retirements { get; } = [];

    /// <summary>The first pass.</summary>
    public void FindFiles(RecoverySegment segment) => _files.UnionWith(segment.Atoms
        .Where(atom => names.Contains(atom[0].Key)).SelectMany(static atom => atom.OfType<SetValue>())
        .Select(static set => set.PropertyId == Vocabulary.Current ? set.Value?.AsAtom() : null).OfType<AtomKey>());

    /// <summary>The second pass.</summary>
    public IEnumerable<OpBody[]> AtomsIn(RecoverySegment segment)
    {
        foreach (var atom in segment.Atoms)
        {
            if (atom[0] is not AddAtom { Content: var content }
                || !(names.Contains(content.Key) || (AccountAtoms.FileOf(content) is { } key && _files.Contains(key))))
                continue;
            if (AccountAtoms.Rules.BlobOf(content) is { } block)
                _blocks.Add(block.Hash);
            yield return atom;
        }
    }

    /// <summary>Moves a stripe with such blocks to the new pin. Keeping the old pin instead would keep all deleted
    /// data, so full holders could never make room for the new bytes.</summary>
    public Stripe Keep(Stripe stripe)
    {
        if (stripe.Retired is not { } retired || retired.Pin < from || retired.Pin >= to
            || !stripe.Blocks.Any(block => _blocks.Contains(block.Hash)))
            return stripe;
        Retirements.Add(StorageAtoms.Retire(stripe.Id, retired with { Pin = to }));
        return stripe with { Retired = retired with { Pin = to } };
    }
}
