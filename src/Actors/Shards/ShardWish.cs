using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Changeover;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>An operator's wish for more shards or fewer, and how far it has come. Part of the region's actor.</summary>
sealed class ShardWish(ShardSettings settings)
{
    /// <summary>In which a frame must include it.</summary>
    const ulong OpenFrames = 32;

    /// <summary>From there until it is executed, generously.</summary>
    const ulong ExecutedFrames = 16;

    /// <summary>Of the disk for an atom's second copy, in the journal and on the shelves, generously.</summary>
    const long AtomBytes = 1 << 10;

    (ShardPlacement Goal, ulong Until)? _asked;

    /// <summary>The newest word of the chain; null where nobody has ever asked for other shards.</summary>
    public ShardPlan? Plan { get; set; }

    /// <summary>Once begun it cannot be taken back, and until its end deleting makes no room.</summary>
    public static async Task<Measured> MeasureAsync(IActorRef region, ChangeShards wish)
    {
        var needed = AtomBytes * (await region.Ask<ShardList>(new GetShards(), Deadlines.Replica)).Items
            .Sum(static shard => shard.Atoms);
        var disk = await region.Ask<DiskSpace>(new GetDiskSpace(), Deadlines.Replica);
        return new(wish.IsSplit, !(disk.Free < needed) ? null : new ShardsStay(
            $"the new shards need {(needed >> 20) + 1} MiB beside the old ones, and {disk.Free >> 20} are free",
            "make room on the disks of all members"));
    }

    /// <param name="now">The shards that serve.</param>
    /// <param name="stage">Of the changeover, if one is under way.</param>
    public ShardChange Tell(ShardPlacement now, ChangeoverStage stage, ulong head)
    {
        if (Plan is { Placement: var goal } && goal.Generation > now.Generation)
        {
            return new(now, goal, !Plan.IsDecided ? ShardChangeStep.Closing
                : stage == ChangeoverStage.Copying ? ShardChangeStep.Copying : ShardChangeStep.Switching);
        }
        if (Plan?.Placement == now && Plan.Known.Wanted is { } bits)
            return new(now, Behind(now, bits), Plan.IsFinal ? ShardChangeStep.Closing : ShardChangeStep.Asked);
        if (_asked is var (wanted, until) && wanted.Generation > now.Generation && head <= until)
            return new(now, wanted, ShardChangeStep.Asked);
        return new(now, now, Plan?.HasSettled(now.Generation) == false
            ? ShardChangeStep.Settling
            : ShardChangeStep.Steady);
    }

    /// <returns><see cref="ShardChange"/> or <see cref="ShardsStay"/>.</returns>
    public async Task<object> AskAsync(Measured wish, ShardChange state, bool isMember, ulong head)
    {
        var (now, bits) = (state.Now, state.Now.ShardBits + (wish.IsSplit ? 1 : -1));
        if (state.Step is not (ShardChangeStep.Steady or ShardChangeStep.Settling) && state.Goal.ShardBits == bits)
            return state;
        if ((Refuse(state, bits, isMember, head) ?? wish.Lack) is { } refused)
            return refused;
        var goal = Behind(now, bits);
        var request = new Request(settings.Filter, (byte)RequestKind.Reshard, head,
            Canonical.ToArray(new Reshard(goal.Generation, (byte)bits)), Bytes32.Zero, 0, head + OpenFrames,
            settings.Signer.PublicKey, ReadOnlyMemory<byte>.Empty);
        _asked = (goal, head + OpenFrames + ExecutedFrames);
        return await settings.Chain!.Ask<object>(new SubmitRequest(
            request with { Signature = settings.Signer.Sign(request.RequestHash()) }), Deadlines.Replica)
            is RequestRefused { Reason: var reason }
            ? new ShardsStay($"the chain refused the wish: {reason}", "try again in a minute")
            : new ShardChange(now, goal, ShardChangeStep.Asked);
    }

    static ShardPlacement Behind(ShardPlacement now, int bits) => new(now.App, bits, now.Generation + 1);

    ShardsStay? Refuse(ShardChange state, int bits, bool isMember, ulong head)
        => !isMember ? new("only a member may ask for other shards", "ask one; see `quil shard members`")
            : head == 0 || settings.Chain is null ? new("the chain is being read", "try again in a second")
            : state.Step != ShardChangeStep.Steady ? new($"the change to {state.Goal.ShardCount} shards is not over",
                "see `quil shard plan`, and try again when it says steady")
            : bits < 0 ? new("there is one shard only", "`quil shard split` makes two of it")
            : bits > ConsensusLimits.ShardBitsMax
                ? new($"{state.Now.ShardCount} shards are the most", "`quil shard merge` makes half as many")
            : null;

    /// <param name="Lack">Null when this node has the room.</param>
    public sealed record Measured(bool IsSplit, ShardsStay? Lack);
}
