using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Proving;

/// <summary>Computes one share of a proof for its parent on a dedicated thread, in slices so that it can be
/// stopped.</summary>
sealed class ProofShareWorker : ReceiveActor
{
    /// <summary>A wildcard in a reply without forms: whichever block the share waits for is lost.</summary>
    public const int AnyBlock = -1;

    const int SliceCompositions = 256;

    readonly VdfArithmetic _arithmetic;

    ProofShareWorker(VdfArithmetics arithmetics, ProofShare share, ulong runId)
    {
        _arithmetic = arithmetics.Create();
        Receive<Slice>(slice =>
        {
            if (share.Advance(_arithmetic, SliceCompositions))
                Context.Parent.Tell(new ShareDone(share));
            else if (share.Wanted is { } block)
                Context.Parent.Tell(new VdfCheckpoints.LoadForms(runId, block));
            else
                Self.Tell(slice);
        });
        Receive<VdfCheckpoints.FormsLoaded>(loaded =>
        {
            if (share.Wanted is not { } block || (loaded.Block != block && loaded.Block != AnyBlock))
                return;
            share.Give(loaded.Checkpoint);
            Self.Tell(new Slice());
        });
        Self.Tell(new Slice());
    }

    public static Props Props(VdfArithmetics arithmetics, ProofShare share, ulong runId)
        => NodeProps.Of(() => new ProofShareWorker(arithmetics, share, runId))
            .WithDispatcher(NodeSystem.PinnedDispatcher);

    protected override void PostStop() => _arithmetic.Dispose();

    internal sealed record ShareDone(ProofShare Share);

    sealed record Slice;
}
