using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Submits an operator's reshard request and reports its progress. Part of the region's actor.</summary>
sealed class ReshardRequest(ShardSettings settings)
{
    /// <summary>The request expires unless it is included within this many frames.</summary>
    const ulong OpenFrames = 32;

    /// <summary>A generous bound on the frames from inclusion to execution.</summary>
    const ulong ExecutedFrames = 16;

    /// <summary>A generous estimate of the disk space for an atom's second copy, in journal and LSM files.</summary>
    const long AtomBytes = 1 << 10;

    Submission? _asked;

    /// <summary>The chain's newest plan; null if resharding was never requested.</summary>
    public ShardPlan? Plan { get; set; }

    /// <summary>Checks the disk space first: resharding cannot be cancelled, and deletes free no space until it
    /// ends.</summary>
    public static async Task<Measured> MeasureAsync(IActorRef region, ChangeShards wish)
    {
        var needed = AtomBytes * (await region.Ask<ShardList>(new GetShards(), Deadlines.Replica)).Items
            .Sum(static shard => shard.Atoms);
        var disk = await region.Ask<DiskSpace>(new GetDiskSpace(), Deadlines.Replica);
        return new(wish.IsSplit, !(disk.Free < needed) ? null : new ShardsStay(
            $"the new shards need {(needed >> 20) + 1} MiB of disk space, but only {disk.Free >> 20} MiB are free",
            "free disk space on all members"));
    }

    /// <param name="now">The shards that serve.</param>
    /// <param name="stage">This node's stage, if resharding is in progress.</param>
    public ShardChange Progress(ShardPlacement now, ReshardingStage stage, ulong head)
    {
        if (Plan is { Placement: var goal } && goal.Generation > now.Generation)
        {
            return new(now, goal, !Plan.IsDecided ? ShardChangeStep.Closing
                : stage == ReshardingStage.Copying ? ShardChangeStep.Copying : ShardChangeStep.Switching);
        }
        if (Plan?.Placement == now && Plan.Known.Wanted is { } bits)
            return new(now, NextGeneration(now, bits), Plan.IsFinal ? ShardChangeStep.Closing : ShardChangeStep.Asked);
        if (_asked is { IsRefused: false } asked && asked.Goal.Generation > now.Generation && head <= asked.Until)
            return new(now, asked.Goal, ShardChangeStep.Asked);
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
        var goal = NextGeneration(now, bits);
        var request = new Request(settings.Filter, (byte)RequestKind.Reshard, head,
            Canonical.ToArray(new Reshard(goal.Generation, (byte)bits)), Bytes32.Zero, 0, head + OpenFrames,
            settings.Signer.PublicKey, ReadOnlyMemory<byte>.Empty);
        var submission = _asked = new Submission(goal, head + OpenFrames + ExecutedFrames);
        var answer = await settings.Chain!.Ask<object>(new SubmitRequest(
            request with { Signature = settings.Signer.Sign(request.RequestHash()) }), Deadlines.Replica);
        submission.IsRefused = answer is RequestRefused;
        return answer is RequestRefused { Reason: var reason }
            ? new ShardsStay($"the chain refused the reshard request: {reason}", "try again in a minute")
            : new ShardChange(now, goal, ShardChangeStep.Asked);
    }

    static ShardPlacement NextGeneration(ShardPlacement now, int bits) => new(now.App, bits, now.Generation + 1);

    ShardsStay? Refuse(ShardChange state, int bits, bool isMember, ulong head)
        => !isMember ? new("only a member may split or merge shards", "run this on a member; see `quil shard members`")
            : head == 0 || settings.Chain is null ? new("the node is still loading the chain", "try again in a second")
            : state.Step != ShardChangeStep.Steady ? new($"resharding to {state.Goal.ShardCount} shards is in progress",
                "see `quil shard plan`, and try again when it says steady")
            : bits < 0 ? new("cannot merge: there is only one shard", "`quil shard split` splits it in two")
            : bits > ConsensusLimits.ShardBitsMax
                ? new($"cannot split: {state.Now.ShardCount} shards is the maximum", "`quil shard merge` halves that")
            : null;

    /// <param name="Lack">Null if this node has enough disk space.</param>
    public sealed record Measured(bool IsSplit, ShardsStay? Lack);

    sealed record Submission(ShardPlacement Goal, ulong Until)
    {
        /// <summary>Volatile because the chain's answer arrives outside the actor.</summary>
        public volatile bool IsRefused;
    }
}
