using System.Security.Cryptography;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>An account with the production steward, catalog, holder client and holder core, and tiny blocks.</summary>
sealed class StewardWorld
{
    /// <summary>Stands for a block of 1 MiB.</summary>
    public const int BlockBytes = 128;

    static readonly byte[] ClusterKey = new byte[32];

    readonly Dictionary<Bytes32, byte[]> _blocks = [];

    public StewardWorld(ulong seed = 1)
    {
        (Loop, Ledger) = (new EventLoop(seed), new DurabilityLedger(Holders));
        Shards = new ModelShards(Loop, Ledger.Apply);
    }

    public EventLoop Loop { get; }

    public ModelShards Shards { get; }

    public DurabilityLedger Ledger { get; }

    public AccountKey Account { get; } = new(ClusterKey, new EchoSignatures());

    public List<ModelHolder> Holders { get; } = [];

    /// <summary>The atoms of the blocks that nobody has tried to delete.</summary>
    public List<AtomKey> Written { get; } = [];

    /// <summary>Unstriped blocks that no member can read.</summary>
    public HashSet<Bytes32> Unreadable { get; } = [];

    public StorageTuning Tuning { get; set; } = StorageTuning.Devnet with
    {
        PieceBytes = BlockBytes,
        BatchBytes = 48 * BlockBytes,
    };

    /// <summary>The chance that a steward stalls at an ordinary step.</summary>
    public double FaultRate { get; set; }

    public (int First, int Now) Level { get; set; } = (ChainLevel.Highest, ChainLevel.Highest);

    public SafetyRule Without { get; init; }

    /// <summary>The member through which tests act.</summary>
    public ModelShards.Replica Front => Shards.Members[0];

    public Stripe[] Stripes => [.. Front.Catalog.Stripes()];

    public static PieceMask MaskOf(Bytes32 stripe) => new(ClusterKey, stripe);

    public Bytes32 RandomId() => new(Loop.Random.Bytes(Bytes32.Length));

    public void AddHolders(int count, long? blocks = null, string? zone = null)
    {
        for (; count > 0; count--)
        {
            var record = new HolderRecord(RandomId(), $"h{Holders.Count + 1}", [], zone);
            Holders.Add(new ModelHolder(record, new HolderOptions(record.Key, new byte[32])
            {
                Account = Account.PublicKey,
                Signatures = Account.Signatures,
                SizeBytes = blocks * BlockBytes,
            }));
            Write(StorageAtoms.SetHolder(record));
        }
    }

    public DealRound? Deals { get; set; }

    public ModelSteward StartSteward(int member = 0, double clockRate = 1)
    {
        var steward = new ModelSteward(this, Shards.Members[member]) { ClockRate = clockRate };
        Loop.Start(steward.RunAsync);
        return steward;
    }

    public void Write(params IEnumerable<OpBody> ops) => Shards.Write(Front, ops);

    public void Put(int count, int bytes = BlockBytes)
        => Write(Enumerable.Range(0, count).Select(_ => NewBlock(bytes)));

    public OpBody NewBlock(int bytes)
    {
        var data = Loop.Random.Bytes(bytes);
        var hash = new Bytes32(SHA256.HashData(data));
        var atom = FileAtoms.Block(RandomId(), 0, (uint)bytes - BlockCipher.TagBytes, new SealedBlock(hash, data, 0));
        _blocks[hash] = data;
        Written.Add(atom.Key);
        return new AddAtom(atom);
    }

    public OpBody Deletion(AtomKey block)
    {
        Written.Remove(block);
        return new RemoveAtom(block, 0);
    }

    /// <summary>A client whose requests arrive at once.</summary>
    public HolderClient DirectClient(uint epoch = 0) => new((address, head, body, _)
        => Task.FromResult<HolderResult<HolderBytes>>(new HolderBytes(
            HolderOf(address.Key).Serve(default, [.. head, .. body.Span], Loop.Now))),
        default, Account, epoch, Loop.Random.Bytes);

    /// <summary>Amends a list at once, as a further steward of these members.</summary>
    public Task AmendAsync(ModelHolder holder, IReadOnlyList<PieceEntry> added, IReadOnlyList<Bytes32> dropped)
    {
        var deal = holder.Core.Log.Deal;
        var intent = AmendmentIntent.Next(holder.Record.Key, RandomId(), [], deal, new PieceChanges(added, dropped));
        foreach (var member in Shards.Members)
            Shards.Append(member, StorageAtoms.SetIntent(intent));
        return DirectClient().AmendAsync(holder.Record, deal, added, dropped);
    }

    public ModelHolder HolderOf(Bytes32 key) => Holders.Single(holder => holder.Record.Key == key);

    /// <summary>A released block is decoded from the last k pieces that are where its stripe says.</summary>
    public ReadOnlyMemory<byte> Read(ModelShards.Replica member, Bytes32 block)
    {
        if (!Ledger.IsReleased(block))
            return Unreadable.Contains(block) ? null : _blocks[block];
        if (member.Catalog.StripesOf(block) is not [{ Holders: { } keys } stripe, ..])
            return default;
        var sources = keys.Select(HolderOf).Index()
            .Where(one => !one.Item.IsDown && one.Item.Has(stripe.Roots[one.Index]))
            .Select(one => (one.Index, (ReadOnlyMemory<byte>)one.Item.Disk.Pieces[stripe.Roots[one.Index]]))
            .TakeLast(stripe.K).ToList();
        if (sources.Count < stripe.K)
            return default;
        var (mask, (start, length)) = (MaskOf(stripe.Id), stripe.Locate(block)!.Value);
        var parts = StripeCodec.Rebuild(mask, sources, [.. Enumerable.Range(0, stripe.K)]);
        foreach (var (index, part) in parts.Index())
            mask.Apply(index, 0, part, part);
        return parts.SelectMany(part => part).ToArray().AsMemory(start, length);
    }

    /// <summary>Runs until the steward has been idle for longer than any of its timeouts.</summary>
    public StorageStatusView Settle(ModelSteward steward)
    {
        steward.IdleRounds = 0;
        var rounds = 4 + (Tuning.DeleteAfter / Tuning.RoundInterval);
        Assert.True(Loop.Run(1_000, () => steward.IdleRounds > rounds), "the steward never becomes idle");
        return steward.Status;
    }

    /// <summary>Every block is striped and reads back, and the running holders store exactly the stripes' pieces.
    /// </summary>
    public void AssertWhole()
    {
        Ledger.Check();
        Assert.Equal(0, Front.Catalog.UnstripedBytes);
        foreach (var (hash, data) in _blocks.Where(block => Front.Catalog.IsLive(block.Key)))
            Assert.True(Read(Front, hash).Span.SequenceEqual(data), "a block does not read back");
        Assert.All(Stripes,
            stripe => Assert.True(stripe.IsLiving && stripe.Holders!.Distinct().Count() == stripe.Code.N));
        Assert.Equal(Stripes.SelectMany(stripe => stripe.Holders!.Zip(stripe.Roots)).Order(),
            Holders.Where(holder => !holder.IsDown).SelectMany(holder => holder.Pieces
                .Select(piece => (holder.Record.Key, holder.Has(piece.Root) ? piece.Root : default))).Order());
    }

    /// <summary>Costs nothing. Nobody forges signatures here.</summary>
    sealed class EchoSignatures : SignatureScheme
    {
        public override byte[] Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> message) => [.. message, .. message];

        public override bool Verify(
            ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
            => signature.StartsWith(message);
    }
}
