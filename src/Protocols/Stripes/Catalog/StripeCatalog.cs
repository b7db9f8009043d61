using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A projection of the shards: stripes, their blocks, holders, pins and the code. Facts may repeat and arrive
/// in any order across atoms. Stripes and blocks are kept in the index. Not thread-safe, and its lazy sequences are
/// valid only until the next change.</summary>
/// <remarks>A block that has not arrived yet looks like a deleted one. Before acting on a block's absence, catch up
/// with a majority <i>after</i> seeing its stripe.</remarks>
sealed class StripeCatalog(IndexDatabase index)
{
    const int RemovedPiecesMax = 8_192;

    static readonly OsSchema Rules = new();

    readonly BlockRows _blocks = new(index);
    readonly StripeRows _stripes = new(index);
    readonly CatalogTable _changed = new(index, CatalogRow.Changed);
    readonly IndexCounter _highestOrder = index.Counter("highest order");
    readonly SortedDictionary<Bytes32, HolderRecord> _holders = [];
    readonly SortedDictionary<Bytes32, StoragePin> _pins = [];
    readonly SortedDictionary<Bytes32, AmendmentIntent> _intents = [];
    readonly SortedDictionary<Bytes32, VoucherRecord> _vouchers = [];
    HashSet<Bytes32> _removed = [], _removedEarlier = [];

    public ErasureCode? Code { get; private set; }

    public AccountFence? Fence { get; private set; }

    /// <summary>There is a fence, or one was lifted.</summary>
    public bool WasFenced { get; private set; }

    public MarketChoice? Market { get; private set; }

    /// <summary>An immutable list, by name.</summary>
    public IReadOnlyList<HolderRecord> Holders { get; private set; } = [];

    /// <summary>An immutable list, by number.</summary>
    public IReadOnlyList<StoragePin> Pins => [.. _pins.Values.OrderBy(static pin => pin.Number)];

    /// <summary>An immutable list.</summary>
    public IReadOnlyList<VoucherRecord> Vouchers => [.. _vouchers.Values];

    /// <summary>At least the order of every stripe, including unconfirmed and retired ones.</summary>
    public ulong HighestOrder => unchecked((ulong)_highestOrder.Value);

    public long StripeCount => _stripes.Count;

    /// <summary>The size of the live blocks that are marked as striped.</summary>
    public long StripedBytes => _blocks.StripedBytes;

    public long UnstripedBytes => _blocks.UnstripedBytes;

    /// <summary>Differs between catalogs. After resharding or a restart, a new one may not report earlier changes.
    /// </summary>
    public object Identity { get; } = new();

    /// <summary>Whether the fact is kept in memory, and so must be applied again after a restart.</summary>
    public static bool IsResident(AtomFact fact) => fact.Content.TypeIri switch
    {
        Vocabulary.Stripe => !fact.Alive,
        Vocabulary.Holder or Vocabulary.Pin or Vocabulary.Storage or Vocabulary.Amendment or Vocabulary.StorageMarket
            or Vocabulary.Voucher => fact.Alive,
        _ => false,
    };

    public void Apply(AtomFact fact)
    {
        var (address, atom) = (fact.Content.Id.Data, fact.Alive ? fact.History : null);
        switch (fact.Content.TypeIri)
        {
            case Vocabulary.Stripe:
                SetStripe(address, StorageAtoms.ReadStripe(atom));
                if (_removed.Count >= RemovedPiecesMax)
                    (_removedEarlier, _removed) = (_removed, []);
                _removed.UnionWith(StorageAtoms.ReadRemovedPieces(fact.History));
                break;
            case Vocabulary.Holder:
                Set(_holders, address, StorageAtoms.ReadHolder(atom));
                Holders = [.. _holders.Values.OrderBy(static holder => holder.Name, StringComparer.Ordinal)];
                break;
            case Vocabulary.Pin:
                Set(_pins, address, StorageAtoms.ReadPin(atom));
                break;
            case Vocabulary.Storage when fact.Content.Key == StorageAtoms.Root:
                (Code, Fence) = (StorageAtoms.ReadCode(atom), StorageAtoms.ReadFence(atom));
                WasFenced = StorageAtoms.WasFenced(atom);
                break;
            case Vocabulary.Amendment:
                Set(_intents, address, StorageAtoms.ReadIntent(atom));
                break;
            case Vocabulary.Voucher:
                Set(_vouchers, address, StorageAtoms.ReadVoucher(atom));
                break;
            case Vocabulary.StorageMarket:
                Market = StorageAtoms.ReadMarket(atom);
                break;
            default:
                if (Rules.BlobOf(fact.Content) is { } blob && _blocks.Set(blob, address, atom))
                    TouchStripesOf([blob]);
                break;
        }
    }

    public AmendmentIntent[] IntentsOf(Bytes32 holder) => [.. _intents.Values.Where(one => one.Holder == holder)];

    public Stripe? Find(Bytes32 id) => _stripes.Find(id);

    /// <summary>All stripes by id, lazily.</summary>
    public IEnumerable<Stripe> Stripes(Bytes32? after = null) => _stripes.After(after);

    /// <summary>The id of a stripe in any state that has a piece with this root.</summary>
    public Bytes32? StripeOfPiece(Bytes32 root) => _stripes.OfPiece(root);

    /// <summary>Whether a recent tombstone names this piece, which a late amendment may have listed since.</summary>
    public bool WasRemoved(Bytes32 root) => _removed.Contains(root) || _removedEarlier.Contains(root);

    /// <summary>Every stripe that lists a block: the living ones first, and then the highest first.</summary>
    public IReadOnlyList<Stripe> StripesOf(Bytes32 block)
        => [.. _stripes.Listing(block).Select(Find).OfType<Stripe>()
            .OrderByDescending(static stripe => (stripe.IsLiving, stripe.Rank))];

    /// <summary>The live blocks of a stripe that no higher living stripe lists, whether marked or not.</summary>
    public IReadOnlyList<BlobRef> NeededBlocks(Bytes32 id)
    {
        if (Find(id) is not { } stripe)
            return [];
        var supersedes = new Dictionary<Bytes32, bool> { [id] = false };
        return [.. stripe.Blocks.Where(block => IsLive(block.Hash) && !_stripes.Listing(block.Hash).Any(Supersedes))];

        bool Supersedes(Bytes32 other) => supersedes.TryGetValue(other, out var known)
            ? known
            : supersedes[other] = Find(other) is { IsLiving: true } found && found.Rank.CompareTo(stripe.Rank) > 0;
    }

    public bool IsLive(Bytes32 block) => _blocks.AtomsOf(block).Any();

    /// <summary>Checks the index against blocks whose live atoms a shard has just read.</summary>
    /// <exception cref="IndexDamagedException">It lacks one of them, and has been cleared.</exception>
    public bool ConfirmLive(IEnumerable<Bytes32> blocks)
    {
        if (blocks.All(IsLive))
            return true;
        index.Clear();
        throw new IndexDamagedException("the index of stripes lacks a block that is in use, and will be rebuilt");
    }

    /// <summary>Whether a live atom of the block is marked, so that members may have released it.</summary>
    public bool IsStriped(Bytes32 block) => _blocks.AtomsOf(block).Any(static atom => atom.IsStriped);

    /// <summary>The live Block or File vertices that name a block.</summary>
    public IReadOnlyList<AtomKey> AtomsOf(Bytes32 block)
        => [.. _blocks.AtomsOf(block).Select(static atom => StorageAtoms.KeyOf(atom.Address))];

    /// <summary>The blocks with a live atom that is not marked, each once, oldest first, lazily.</summary>
    public IEnumerable<UnstripedBlock> Unstriped() => _blocks.Unstriped();

    /// <summary>The ops that mark the live, unmarked atoms of a stripe's blocks; none unless it is living. Write them
    /// at once: the mark of an atom that was purged meanwhile has no effect, but is never purged itself.</summary>
    public IReadOnlyList<OpBody> MarksOf(Bytes32 stripe) => Find(stripe) is { IsLiving: true } living
        ? [.. living.Blocks.SelectMany(block => _blocks.AtomsOf(block.Hash)).Where(static atom => !atom.IsStriped)
            .Select(static atom => StripedMark.Set(StorageAtoms.KeyOf(atom.Address)))]
        : [];

    /// <summary>The stripes that were added or removed, or whose registers or needed blocks may have changed, since
    /// they were last returned. There can be only one consumer.</summary>
    public IReadOnlyList<Bytes32> TakeChanged(int max)
    {
        var keys = _changed.Under([]).Take(max).Select(static row => row.Key).ToList();
        keys.ForEach(_changed.Remove);
        return keys.ConvertAll(static key => new Bytes32(key));
    }

    void SetStripe(Bytes32 id, Stripe? stripe)
    {
        if (!_stripes.Set(id, stripe, out var before))
            return;
        _highestOrder.Value = unchecked((long)Math.Max(HighestOrder, stripe?.Order ?? 0));
        _changed.Set(id.ToArray(), []);
        if (before is { IsLiving: true } != stripe is { IsLiving: true })
            TouchStripesOf((stripe ?? before!).Blocks);
    }

    void TouchStripesOf(IEnumerable<BlobRef> blocks)
    {
        foreach (var id in blocks.SelectMany(block => _stripes.Listing(block.Hash)).Distinct().ToList())
            _changed.Set(id.ToArray(), []);
    }

    static void Set<T>(SortedDictionary<Bytes32, T> rows, Bytes32 address, T? row) where T : class
    {
        if (row is null) rows.Remove(address);
        else rows[address] = row;
    }
}
