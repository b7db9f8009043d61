using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Selects what a recovery point takes over from its predecessor: the old versions of the keys whose new
/// bytes are not on holders. The members may have collected those, so they come from the predecessor's segments, in
/// two passes.</summary>
/// <param name="names">The name vertices that the new recovery point lacks.</param>
/// <param name="cut">The new recovery point's view of the buckets.</param>
/// <param name="lowestPin">The catalog's. A late retirement can name a pin below the predecessor's.</param>
/// <param name="to">The new number.</param>
sealed class CarriedObjects(IReadOnlySet<AtomKey> names, AccountAtoms cut, ulong lowestPin, ulong to)
{
    /// <summary>The bucket of each name and File that was found.</summary>
    readonly Dictionary<AtomKey, Bytes32> _buckets = [];

    /// <summary>Buckets that were deleted since. A new one of that name may have other readers.</summary>
    readonly HashSet<Bytes32> _deleted = [];
    readonly HashSet<Bytes32> _blocks = [];

    public int Count => names.Count(IsCarried);

    /// <summary>The ops that keep their stripes for the new pin. Write them before the old one is released.</summary>
    public List<OpBody> Retirements { get; } = [];

    /// <summary>The first pass.</summary>
    public void FindFiles(RecoverySegment segment)
    {
        foreach (var atom in segment.Atoms)
        {
            if (atom[0] is not AddAtom { Content: var content })
                continue;
            // The times are compared only for equality, so a wrong clock loses no object.
            if (content.TypeIri == Vocabulary.Bucket
                && TimeOf(Get(atom, Vocabulary.Created)) != TimeOf(cut.Find(content.Key)?.Get(Vocabulary.Created)))
                _deleted.Add(content.Id.Data);
            if (names.Contains(content.Key) && Get(atom, Vocabulary.Current) is { } file
                && ObjectNameBody.TryRead(content.Body.Span, out var name))
                _buckets[content.Key] = _buckets[file.AsAtom()] = Vocabulary.BucketAddress(name.Bucket);
        }
    }

    /// <summary>The second pass.</summary>
    public IEnumerable<OpBody[]> AtomsIn(RecoverySegment segment)
    {
        foreach (var atom in segment.Atoms)
        {
            if (atom[0] is not AddAtom { Content: var content }
                || !IsCarried(AccountAtoms.FileOf(content) ?? content.Key))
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
        if (stripe.Retired is not { } retired || retired.Pin < lowestPin || retired.Pin >= to
            || !stripe.Blocks.Any(block => _blocks.Contains(block.Hash)))
            return stripe;
        Retirements.Add(StorageAtoms.Retire(stripe.Id, retired with { Pin = to }));
        return stripe with { Retired = retired with { Pin = to } };
    }

    static Value? Get(OpBody[] atom, Bytes32 property)
        => atom.OfType<SetValue>().LastOrDefault(set => set.PropertyId == property)?.Value;

    static long? TimeOf(Value? value) => value is { Tag: ValueTag.I64 } ? value.AsI64() : null;

    bool IsCarried(AtomKey key) => _buckets.TryGetValue(key, out var bucket) && !_deleted.Contains(bucket);
}
