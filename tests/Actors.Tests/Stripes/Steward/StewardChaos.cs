using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>One seed of the steward simulation: two stewards under random load and faults, then one that must leave
/// every stripe whole and no piece behind.</summary>
sealed class StewardChaos
{
    const int Seconds = 120;

    static readonly ErasureCode[] Codes = [new(1, 3), new(2, 4), new(3, 5)];

    readonly StewardWorld _world;
    readonly ModelSteward[] _stewards;

    StewardChaos(ulong seed, SafetyRule without)
    {
        _world = new StewardWorld(seed) { Without = without };
        _world.FaultRate = Loop.Pick([0.0005, 0.002, 0.005]);
        _world.Tuning = _world.Tuning with
        {
            StripeAfter = TimeSpan.FromSeconds(3),
            AuditInterval = TimeSpan.FromSeconds(6),
            LostAfter = TimeSpan.FromSeconds(8),
            DeleteAfter = TimeSpan.FromSeconds(10),
        };
        if (seed % 4 == 0)
            _world.Level = (ChainLevel.Market, ChainLevel.Floor);
        _world.AddHolders(7);
        _world.Write(StorageAtoms.SetCode(Loop.Pick(Codes)));
        _stewards = [_world.StartSteward(0), _world.StartSteward(1)];
    }

    EventLoop Loop => _world.Loop;

    ModelShards Shards => _world.Shards;

    public static StewardWorld Run(ulong seed, SafetyRule without = SafetyRule.None)
    {
        var chaos = new StewardChaos(seed, without);
        chaos.Loop.Start(chaos.DisturbAsync);
        chaos.Loop.Run(Seconds + 1);
        if (without == SafetyRule.None)
            chaos.Heal();
        return chaos._world;
    }

    async Task DisturbAsync()
    {
        Action<ModelShards.Replica>[] faults =
            [Split, Skew, Wipe, StopHolder, CutHolder, DestroyPieces, Drain, ChangeCode, PinStripes, Dispute, Dispute];
        // Swarm testing: each seed leaves out some kinds of faults, so that the others interact more often.
        Action<ModelShards.Replica>[] steps = [Put, Put, Delete, Delete, .. faults.Where(_ => Loop.Random.Chance(0.6))];
        for (var second = 0; second < Seconds; second++)
        {
            await Loop.DelayAsync(1);
            foreach (var index in Enumerable.Range(0, _stewards.Length).Where(index => _stewards[index].IsDead))
                _stewards[index] = _world.StartSteward(Loop.Random.Below(3), Loop.Pick([1, 1, 0.3, 30]));
            try
            {
                Loop.Pick(steps)(Loop.Pick(Shards.Members));
            }
            catch (StorageUnavailableException)
            {
                // The write stays at its member, and may arrive later.
            }
        }
    }

    void Heal()
    {
        _world.FaultRate = 0;
        Array.ForEach(_stewards, steward => steward.IsDead = true);
        // Lets the timed faults end and the late requests arrive.
        Loop.Run(30);
        Array.ForEach(Shards.Members, member => Shards.Replicate(member));
        Shards.Sync(_world.Front);
        _world.Ledger.Check();
        _world.Ledger.Pinned.Clear();
        _world.Write(_world.Front.Catalog.Pins.Select(pin => StorageAtoms.Remove(pin.Id)));
        _world.Front.Skew = TimeSpan.FromDays(3);
        var last = _world.StartSteward();
        last.Orders = StewardOrders.VerifyAll;
        _world.Settle(last);
        last.Orders = StewardOrders.DropUnknown;
        _world.Settle(last);
        _world.AssertWhole();
        Assert.Empty(last.Status.Problems);
    }

    void For(double seconds, Action<bool> set) => Loop.Start(async () =>
    {
        set(true);
        await Loop.DelayUpToAsync(seconds);
        set(false);
    });

    void Submit(ModelShards.Replica member, IEnumerable<OpBody> ops)
    {
        var written = Shards.Append(member, ops);
        if (Loop.Random.Chance(0.7))
            Shards.Replicate(member, written);
    }

    void Put(ModelShards.Replica member) => Submit(member,
        Enumerable.Range(0, 1 + Loop.Random.Below(2)).Select(_ => _world.NewBlock(Loop.Pick([17, 40, 90, 128, 128]))));

    void Delete(ModelShards.Replica member)
    {
        if (_world.Written.Count > 3)
            Submit(member, [_world.Deletion(Loop.Pick(_world.Written))]);
    }

    void Split(ModelShards.Replica member) => For(25, isOn => member.IsCutOff = isOn);

    void Skew(ModelShards.Replica member) => member.Skew = TimeSpan.FromDays(Loop.Pick([-2, 0, 2]));

    void Wipe(ModelShards.Replica member)
    {
        if (!Loop.Random.Chance(0.3))
            return;
        Array.ForEach(_stewards, steward => steward.IsDead |= steward.Member == member);
        Shards.Wipe(member);
    }

    void StopHolder(ModelShards.Replica member)
    {
        var holder = Loop.Pick(_world.Holders);
        holder.Restart();
        For(25, isOn => holder.IsDown = isOn);
    }

    void CutHolder(ModelShards.Replica member)
    {
        var (cut, holder) = (Loop.Pick(_stewards).Unreachable, Loop.Pick(_world.Holders));
        For(25, isOn => _ = isOn ? cut.Add(holder) : cut.Remove(holder));
    }

    /// <summary>Only the first holder loses pieces, and only while no stripe would lose more than its code allows.
    /// </summary>
    void DestroyPieces(ModelShards.Replica member)
    {
        var (holder, destroyed) = (_world.Holders[0], _world.Ledger.Destroyed);
        if (holder.Pieces.Count == 0 || Shards.Members.SelectMany(one => one.Catalog.Stripes())
            .Any(stripe
                => stripe.Roots.Count(root => destroyed.Contains(root) || holder.Has(root)) > stripe.Code.Parity))
            return;
        destroyed.UnionWith(holder.Pieces.Select(piece => piece.Root));
        if (Loop.Random.Chance(0.5)) holder.Restart(new MemoryHolderDisk());
        else holder.Damage(Loop.Pick([.. holder.Pieces]).Root);
    }

    void Drain(ModelShards.Replica member) => Submit(member, StorageAtoms.SetHolder(
        Loop.Pick(_world.Holders[^2..]).Record with { State = Loop.Pick([HolderState.InUse, HolderState.Draining]) }));

    void ChangeCode(ModelShards.Replica member)
    {
        if (Loop.Random.Chance(0.4))
            Submit(member, StorageAtoms.SetCode(Loop.Pick(Codes)));
    }

    /// <summary>Makes a recovery point, and keeps the last two.</summary>
    void PinStripes(ModelShards.Replica member)
    {
        var (catalog, pinned) = (member.Catalog, _world.Ledger.Pinned);
        var pin = new StoragePin(_world.RandomId(), CatalogSummary.Of(catalog).HighestPin + 1);
        Shards.Write(member, [StorageAtoms.AddPin(pin)]);
        Shards.Sync(member);
        pinned[pin.Id] = [.. catalog.Stripes()
            .Where(stripe => stripe.IsLiving && catalog.NeededBlocks(stripe.Id) is not [])];
        var old = catalog.Pins.SkipLast(2).Select(one => one.Id).ToList();
        old.ForEach(id => pinned.Remove(id));
        Shards.Write(member, [StorageAtoms.CompletePin(pin.Id, Loop.Now), .. old.Select(StorageAtoms.Remove)]);
    }

    /// <summary>Acts as further stewards that disagree: copies a piece, and names its two holders in turn.</summary>
    void Dispute(ModelShards.Replica member) => Loop.Start(async () =>
    {
        if (member.Catalog.Stripes().Where(one => one.IsLiving).ToList() is not [_, ..] stripes
            || Loop.Pick(stripes) is not { Holders: [var first, ..] keys, Roots: [var root, ..] } stripe
            || !_world.HolderOf(first).Has(root))
            return;
        var client = _world.DirectClient();
        var other = _world.Holders.First(holder => !keys.Contains(holder.Record.Key));
        await client.PutAsync(other.Record, root, _world.HolderOf(first).Disk.Pieces[root]);
        await _world.AmendAsync(other, [new(root, stripe.PieceLength)], []);
        foreach (var key in new[] { other.Record.Key, first })
        {
            Shards.Append(Loop.Pick(_stewards).Member, [StorageAtoms.SetHolders(stripe.Id, [key, .. keys.Skip(1)])]);
            await Loop.DelayUpToAsync(4);
        }
    });
}
