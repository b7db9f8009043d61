using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>Members whose data is older than that of their holders, without any newer recovery point.</summary>
public sealed class StaleMemberTests
{
    readonly StewardWorld _world = new();
    ModelSteward? _steward;

    List<ModelHolder> Holders => _world.Holders;

    Bytes32[] Listed => [.. Holders.SelectMany(holder => holder.Pieces).Select(piece => piece.Root)];

    FenceCause? Cause => _world.Front.Catalog.Fence?.Cause;

    [Theory]
    [InlineData(ChainLevel.Safety)]
    [InlineData(ChainLevel.Market)]
    public void Old_data_drops_neither_newer_pieces_nor_those_that_it_has_deleted(int first)
    {
        _world.Level = (first, ChainLevel.Floor);
        Start();
        var listed = RestoreBackup();
        var status = Restart();
        Assert.Equal(listed, Listed);
        Assert.Contains("`quil account restore`", Assert.Single(status.Problems), StringComparison.Ordinal);
        Assert.All(_world.Shards.Members, member => Assert.NotNull(member.Catalog.Fence));
        Prune();
        Assert.Equal(listed, Listed);
    }

    [Fact]
    public void Nothing_is_dropped_while_the_holders_with_the_newer_pieces_are_down()
    {
        Start();
        _world.AddHolders(3);
        var listed = RestoreBackup();
        Holders[3..].ForEach(holder => holder.IsDown = true);
        Assert.Contains(Restart().Problems, text => text.Contains("h4, h5, h6 may have", StringComparison.Ordinal));
        Assert.Null(Cause);
        Holders[4].IsDown = false;
        Settle();
        Assert.Equal(FenceCause.PieceList, Cause);
        Assert.Equal(listed, Listed);
    }

    [Fact]
    public void A_lifted_fence_keeps_the_newer_pieces_and_stays_lifted_when_an_absent_holder_returns()
    {
        Start();
        RestoreBackup();
        Holders[0].IsDown = true;
        Assert.NotNull(Restart().Fence);
        _world.Loop.Start(new ModelSteward(_world, _world.Shards.Members[1]).Steward.LiftFenceAsync);
        Settle();
        Holders[0].IsDown = false;
        Assert.True(Settle() is { Fence: null, UnknownPieces: 6 });
        Assert.Empty(Prune().Problems);
        _world.AssertWhole();
    }

    [Fact]
    public void A_lifted_fence_stays_lifted_when_a_holder_of_the_newer_members_is_added()
    {
        Start();
        RestoreBackup(newHolders: 1);
        Assert.NotNull(Restart().Fence);
        _world.Loop.Start(new ModelSteward(_world, _world.Front).Steward.LiftFenceAsync);
        Settle();
        _world.Write(StorageAtoms.SetHolder(Holders[3].Record));
        Assert.True(Settle() is { Fence: null, UnknownPieces: 6 });
    }

    [Fact]
    public void A_second_copy_that_takes_the_intended_revision_is_detected()
    {
        Start();
        var (holder, revision) = (Holders[0], Holders[0].Core.Log.Deal.Revision);
        _world.Put(2);
        Assert.True(_world.Loop.Run(
            10, () => _world.Front.Catalog.IntentsOf(holder.Record.Key).Any(intent => intent.Revision > revision)));
        _world.Loop.Start(() => _world.DirectClient().AmendAsync(holder.Record, holder.Core.Log.Deal, [], []));
        Settle();
        Assert.Equal((FenceCause.PieceList, revision + 1), (Cause, holder.Core.Log.Deal.Revision));
    }

    [Fact]
    public void A_holder_that_shows_old_lists_sets_no_fence_and_stops_no_deletion()
    {
        Start();
        _world.Ledger.IsEnabled = false;
        var old = Holders[0].Disk.Copy();
        DeleteAll();
        _world.Put(2);
        Settle();
        foreach (var disk in new[] { new(), Holders[0].Disk.Copy(), old })
        {
            Holders[0].Restart(disk);
            Assert.Null(Restart().Fence);
        }
        DeleteAll();
        Assert.Empty(Settle().Problems);
        Assert.Empty(Listed);
    }

    [Fact]
    public void A_newer_account_epoch_stops_all_work_even_after_its_witness_has_gone()
    {
        Start();
        var listed = Listed;
        _world.Loop.Start(() => _world.DirectClient(epoch: 1).StatusAsync(Holders[0].Record));
        DeleteAll();
        Settle();
        Holders[0].IsDown = true;
        _world.Loop.Start(new ModelSteward(_world, _world.Front).Steward.LiftFenceAsync);
        Assert.Contains("superseded", Assert.Single(Restart().Problems), StringComparison.Ordinal);
        Assert.Equal(listed, Listed);
    }

    [Fact]
    public void A_fenced_steward_still_attends_to_the_rent_unless_it_is_superseded()
    {
        Start();
        RestoreBackup();
        var fences = new HashSet<FenceCause?>();
        _world.Deals = demand =>
        {
            fences.Add(demand.Catalog.Fence?.Cause);
            return Task.FromResult(StorageSupply.None with { View = new(default, "", 1, 1) { Problems = ["rent"] } });
        };
        var status = Restart();
        Assert.True(StorageStatusBuilder.Merge(CatalogSummary.Of(_world.Front.Catalog), status)
            is { Fence: not null, Problems: [_, "rent"] });
        _world.Loop.Start(() => _world.DirectClient(epoch: 1).StatusAsync(Holders[0].Record));
        Assert.Contains("superseded", Assert.Single(Settle().Problems), StringComparison.Ordinal);
        Assert.Equal(FenceCause.PieceList, Assert.Single(fences));
    }

    [Fact]
    public void Rented_holders_that_never_answered_are_named_even_if_too_few_others_do()
    {
        Start();
        _steward!.IsDead = true;
        foreach (var holder in Holders[1..])
        {
            holder.IsDown = true;
            _world.Write(StorageAtoms.SetHolder(holder.Record with { IsRented = true }));
        }
        Assert.Contains(Restart().Problems, text => text.Contains("h2, h3 may have", StringComparison.Ordinal)
            && text.Contains("`quil storage drain NAME`", StringComparison.Ordinal));
    }

    [Fact]
    public void An_intent_still_covers_an_earlier_attempt_that_arrives_late()
    {
        PieceChanges late = new([new(_world.RandomId(), 1)], []), retry = new([], []);
        var intent = AmendmentIntent.Next(
            default, default, [AmendmentIntent.Next(default, default, [], Deal.None, late)], Deal.None, retry);
        var list = Deal.None.Amend(late, HolderCredential.Issue(_world.Account, default, default, 0), default);
        Assert.Equal(ListOrigin.Own, AmendmentIntent.OriginOf(list.Manifest, [intent], 0, areComplete: true));
    }

    void Start()
    {
        _world.AddHolders(3, blocks: 100);
        _world.Write(StorageAtoms.SetCode(new(2, 3)));
        for (var batch = 0; batch < 2; batch++)
        {
            _world.Put(4);
            Restart();
        }
    }

    /// <summary>Writes two stripes, returns to the data before them, and deletes all blocks of that.</summary>
    Bytes32[] RestoreBackup(int newHolders = 0)
    {
        var backup = _world.Shards.Ops.ToList();
        _world.AddHolders(newHolders);
        _world.Put(4);
        Settle();
        _world.Ledger.IsEnabled = false;
        _world.Shards.RollBack(backup);
        DeleteAll();
        return Listed;
    }

    void DeleteAll() => _world.Write([.. _world.Written.ToList().Select(_world.Deletion)]);

    StorageStatusView Prune()
    {
        _steward!.Orders = StewardOrders.DropUnknown;
        return Settle();
    }

    StorageStatusView Restart()
    {
        _steward?.IsDead = true;
        _steward = _world.StartSteward();
        return Settle();
    }

    StorageStatusView Settle() => _world.Settle(_steward!);
}
