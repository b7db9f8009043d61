using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class ReclaimTests
{
    readonly StewardWorld _world = new();
    readonly ModelSteward _steward;

    public ReclaimTests()
    {
        _world.AddHolders(3);
        _world.Write(StorageAtoms.SetCode(new(2, 3)));
        _world.Put(80);
        _world.Settle(_steward = _world.StartSteward());
        _world.Ledger.IsEnabled = false;
    }

    [Fact]
    public void Pieces_are_listed_again_after_all_lists_were_lost_and_a_damaged_one_is_rebuilt()
    {
        _world.Holders[0].Damage(_world.Holders[0].Pieces.First().Root);
        foreach (var holder in _world.Holders)
        {
            holder.Disk.ReplaceLog([]);
            holder.Restart();
        }
        Assert.Empty(_world.Settle(_steward).Problems);
        _world.AssertWhole();
    }

    [Fact]
    public void Needed_pieces_return_from_the_trash()
    {
        var (backup, written) = (_world.Shards.Ops.ToList(), _world.Written.ToList());
        _world.Write([.. written.Select(_world.Deletion)]);
        _world.Settle(_steward);
        Assert.All(_world.Holders, holder => Assert.Empty(holder.Pieces));
        _steward.IsDead = true;
        _world.Shards.RollBack(backup);
        var restored = _world.StartSteward();
        Assert.Equal(40, _world.Settle(restored).UnreadableStripes);
        _world.Loop.Start(new ModelSteward(_world, _world.Front).Steward.LiftFenceAsync);
        Assert.Empty(_world.Settle(restored).Problems);
        _world.AssertWhole();
    }

    [Fact]
    public void An_unlisted_second_copy_is_dropped_and_an_unknown_piece_waits_for_the_operator()
    {
        var (holder, copy, unknown) = (_world.Holders[0], _world.Holders[1].Disk.Pieces.First(), _world.RandomId());
        holder.Disk.Write(copy.Key, copy.Value);
        holder.Disk.Write(unknown, new byte[1]);
        holder.Restart();
        for (var folder = 0; folder <= byte.MaxValue; folder++)
            holder.Core.Scrub.Next(_world.Loop.Now)?.RunToEnd();
        Assert.Equal((1, 41), (_world.Settle(_steward).UnknownPieces, holder.Disk.Pieces.Count));
        _steward.Orders = StewardOrders.DropUnknown;
        Assert.Equal((0, 40), (_world.Settle(_steward).UnknownPieces, holder.Disk.Pieces.Count));
        _world.AssertWhole();
    }
}
