using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>Anchor event: the snapshot of a final frame, from which later forks can be validated.</summary>
sealed record AnchorKept(ChainStart Start) : ICanonical<AnchorKept>
{
    public void Write(CanonicalWriter writer) => Start.Write(writer);

    public static AnchorKept Read(ref CanonicalReader reader) => new(ChainStart.Read(ref reader));
}

/// <summary>Asks for the anchor snapshot. Answer: <see cref="AnchorRead"/>.</summary>
sealed record ReadAnchor
{
    public static ReadAnchor Instance { get; } = new();
}

/// <param name="Start">Null: frame 0 is the anchor.</param>
sealed record AnchorRead(ChainStart? Start);

/// <summary>filter-&lt;id&gt;/anchor: keeps the snapshot of a final frame while finality is stalled, as in a partition
/// into halves. Otherwise that state would be lost when the reel prunes the frame. The journal holds only the newest
/// snapshot.</summary>
sealed class AnchorLog : EventSourcedActor, IInspectable, IStateHash
{
    readonly ChainSettings _settings;
    ChainStart? _anchor, _begun;
    ulong _final;

    public AnchorLog(ChainSettings settings, IActorRef chain, IActorRef master, IActorRef scores)
    {
        _settings = settings;
        var records = new StateAssembler();
        Recover<StatePage>(records.Add);
        Recover<AnchorKept>(kept => _anchor = records.Complete(kept.Start));
        Command<ReelReady>(ready => _begun = ready.Begun?.Start);
        Command<FrameFinal>(final => _final = Math.Max(_final, final.Node.Number));
        Command<FollowHead>(head =>
        {
            if (IsDue(head.Change.To.Number))
                Background.Pipe(() => StartReads.NewestAsync(chain, master, scores), Self,
                    success: start => new AnchorRead(start ?? _begun), failure: _ => new AnchorRead(null));
        });
        Command<AnchorRead>(read =>
        {
            if (read.Start is { Root.Number: var number } start && number <= _final
                && number > (_anchor?.Root.Number ?? 0))
                Keep(start);
        });
        Command<ReadAnchor>(_ => Sender.Tell(new AnchorRead(_anchor)));
    }

    public override string PersistenceId => $"anchor/{_settings.Genesis.ShortFilter}";

    protected override bool BeginsAnywhere => true;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["frame"] = $"{_anchor?.Root.Number ?? 0}",
        ["final"] = $"{_final}",
    };

    public void WriteState(IBufferWriter<byte> to) => _anchor?.Write(new CanonicalWriter(to));

    /// <summary>Due at a snapshot frame if finality lags by half a reel, which never happens in normal
    /// operation.</summary>
    bool IsDue(ulong head) => head % (ulong)_settings.SnapshotFrames == 0
        && head >= _final + ((ulong)_settings.ReelFrames / 2);

    void Keep(ChainStart start)
    {
        var events = StateLog.EventsOf(start, _settings, static rest => new AnchorKept(rest));
        PersistAll(events, stored =>
        {
            if (stored is not AnchorKept)
                return;
            _anchor = start;
            DeleteMessages(LastSequenceNr - events.Length);
        });
    }
}

/// <summary>Assembles a <see cref="ChainStart"/> snapshot from the actors that hold its parts.</summary>
static class StartReads
{
    static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>The frame from which the chain would recover; null while that is frame 0.</summary>
    public static async Task<FrameNode?> RootAsync(IActorRef chain)
        => (await chain.Ask<RootRead>(ReadRoot.Instance, Deadline)).Root;

    /// <summary>The snapshot of this frame; null if its pulse or proof counts are not available.</summary>
    public static async Task<ChainStart?> OfAsync(FrameNode root, IActorRef master, IActorRef scores)
    {
        var pulses = await master.Ask<object>(new ReadMasters(root.Header.MasterNumber, 1), Deadline);
        var mark = (await scores.Ask<ScoresRead>(new ReadScores(root.Selector), Deadline)).Mark;
        return pulses is MastersReply { Masters: [var pulse] } && mark is not null
            ? new ChainStart(root, pulse, mark.Tallies) : null;
    }

    public static async Task<ChainStart?> NewestAsync(IActorRef chain, IActorRef master, IActorRef scores)
        => await RootAsync(chain) is { } root ? await OfAsync(root, master, scores) : null;
}
