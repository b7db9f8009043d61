using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Checks invariant I14 against the disks. It learns of blocks and stripes from the shards of all members, and
/// relies on neither the catalog nor the steward.</summary>
sealed class BlockLedger(World world, IReadOnlyList<SimHolder> holders)
{
    public const string Extended = "recovery-point-extended";
    public const string Invariant = "blocks-stay-recoverable";
    public const string Released = "block-released", Retired = "stripe-retired", Removed = "stripe-removed";

    readonly OsSchema _schema = new();
    readonly SortedDictionary<Bytes32, Block> _blocks = [];
    readonly SortedDictionary<Bytes32, Stripe> _living = [];

    /// <summary>Atoms that some member has seen removed or retired. Reports of lagging members cannot revive them.
    /// </summary>
    readonly HashSet<Bytes32> _ended = [];

    /// <summary>Set from a restore of old disks until the operator has dealt with it.</summary>
    public bool IsSuspended { get; set; }

    int Majority => (world.Core.Count / 2) + 1;

    /// <summary>The live blocks whose atoms have reached a majority.</summary>
    IEnumerable<Block> Acknowledged => _blocks.Values.Where(block => block.IsAcknowledged);

    public void Watch()
    {
        world.On<AtomsChanged>((node, changed) =>
        {
            foreach (var fact in changed.Facts)
            {
                Learn(node, fact);
                if (StorageAtoms.ReadPin(fact.History) is { Base: not null, Completed: not null })
                    world.Hit(Extended);
            }
        });
        if (world.Options.BuiltIn)
            world.Every(TimeSpan.FromSeconds(0.5), Check);
    }

    /// <summary>Starts again from the atoms that the members report when they next start.</summary>
    public void Forget()
    {
        _blocks.Clear();
        _living.Clear();
        _ended.Clear();
    }

    /// <summary>Describes a block whose stripes all lack a piece; null if there is none.</summary>
    public string? Degraded()
    {
        var stripes = Count();
        return Acknowledged.Where(block => (block.IsMarked || stripes.Contains(block.Hash))
                && !stripes[block.Hash].Any(one => one.Intact == one.Stripe.Roots.Count))
            .Select(block => Describe(block, stripes)).FirstOrDefault();
    }

    /// <summary>Describes a block that is still on a member's disk; null if there is none.</summary>
    public string? Unreleased() => Acknowledged.Where(block => !block.IsMarked || Copies(block) > 0)
        .Select(block => Describe(block, Count())).FirstOrDefault();

    void Learn(SimNode node, AtomFact fact)
    {
        var (address, stripe) = (fact.Content.Id.Data, StorageAtoms.ReadStripe(fact.History));
        if (!fact.Alive || stripe?.Retired is not null)
        {
            _ended.Add(address);
            _blocks.Remove(address);
            _living.Remove(address);
            if (fact.Content.TypeIri == Vocabulary.Stripe)
                world.Hit(fact.Alive ? Retired : Removed);
        }
        if (_ended.Contains(address))
            return;
        if (stripe is { IsLiving: true })
            _living[address] = stripe;
        if (_schema.BlobOf(fact.Content) is not { } blob)
            return;
        if (!_blocks.TryGetValue(address, out var block))
            _blocks[address] = block = new Block(blob.Hash);
        block.KnownTo.Add(node);
        block.IsAcknowledged |= block.KnownTo.Count >= Majority;
        block.IsMarked |= fact.History?.Get(StripedMark.Property) is not null;
    }

    /// <summary>Faults may leave an unstriped block on a minority for a while, but a member's own deletion may not.
    /// </summary>
    void Check()
    {
        if (IsSuspended)
            return;
        var stripes = Count();
        foreach (var block in Acknowledged.Where(block => world.Core.Any(node
            => node.Blobs.Deleted.Contains(block.Hash) && !node.Blobs.IsIntact(block.Hash))))
        {
            world.Hit(Released);
            if (!stripes[block.Hash].Any(one => one.Intact >= one.Stripe.K) && Copies(block) < Majority)
                world.Break(Invariant, Describe(block, stripes));
        }
    }

    int Copies(Block block) => world.Core.Count(node => node.Blobs.IsIntact(block.Hash));

    /// <summary>The living stripes of each block, with their intact pieces.</summary>
    ILookup<Bytes32, (Stripe Stripe, int Intact)> Count() => _living.Values
        .Select(stripe => (stripe, stripe.Roots.Count(root => holders.Any(holder => holder.HasIntact(root)))))
        .SelectMany(counted => counted.stripe.Blocks, (counted, block) => (block.Hash, counted))
        .ToLookup(one => one.Hash, one => one.counted);

    string Describe(Block block, ILookup<Bytes32, (Stripe Stripe, int Intact)> stripes)
        => $"{(block.IsMarked ? "striped" : "unstriped")} block {block.Hash.ToShortString()} is on {Copies(block)} "
            + "members and in " + string.Join(", ", stripes[block.Hash]
                .Select(one => $"stripe {one.Stripe.Id.ToShortString()} ({one.Stripe.Code}, {one.Intact} intact)")
                .DefaultIfEmpty("no living stripe"));

    sealed class Block(Bytes32 hash)
    {
        public Bytes32 Hash => hash;

        public HashSet<SimNode> KnownTo { get; } = [];

        public bool IsAcknowledged { get; set; }

        public bool IsMarked { get; set; }
    }
}
