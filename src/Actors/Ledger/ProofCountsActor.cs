using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>Counts of one prover on the head's branch; rejected ones since the start.</summary>
sealed record ProofCounts(ulong Accepted, ulong Missed, ulong Rejected)
{
    public static ProofCounts None { get; } = new(0, 0, 0);
}

/// <summary>To the ledger: answer with these counts.</summary>
/// <param name="Rejected">The newest refused proofs.</param>
sealed record EarningsWithCounts(
    GetEarnings Query, IReadOnlyDictionary<Bytes32, ProofCounts> Counts, IReadOnlyList<ProofRejected> Rejected);

/// <summary>Asks for the proof counts after this frame. Answer: <see cref="ScoresRead"/>.</summary>
sealed record ReadScores(Bytes32 Frame);

/// <param name="Mark">Null where it is not known.</param>
sealed record ScoresRead(ScoresMark? Mark);

/// <summary>filter-&lt;id&gt;/scores: which proofs were accepted and missed on the head's branch. Journal:
/// <see cref="ScoresClosed"/>, <see cref="ScoresUndone"/>, <see cref="ScoresBegun"/>.</summary>
sealed class ProofCountsActor : HeadFollower
{
    /// <summary>Refused proofs that are remembered.</summary>
    const int RejectedMax = 256;

    readonly SortedDictionary<Bytes32, ProofCounts> _counts = [];
    readonly Queue<ProofRejected> _rejected = [];

    /// <summary>The counts at current and future snapshot frames, covering a little more than the reel.</summary>
    readonly List<ScoresMark> _marks = [];
    readonly int _marksMax;

    public ProofCountsActor(ChainSettings settings, IActorRef ledger)
        : base(settings)
    {
        _marksMax = settings.ReelFrames / settings.SnapshotFrames + 4;
        Recover<ScoresClosed>(Apply);
        Recover<ScoresUndone>(Apply);
        Recover<ScoresBegun>(Apply);
        Command<ReadScores>(read => Sender.Tell(new ScoresRead(_marks.Find(mark => mark.Frame == read.Frame))));
        Command<ProofRejected>(rejected =>
        {
            Count(rejected.Prover, so => so with { Rejected = so.Rejected + 1 });
            _rejected.Enqueue(rejected);
            if (_rejected.Count > RejectedMax)
                _rejected.Dequeue();
        });
        Command<GetEarnings>(query => ledger.Forward(new EarningsWithCounts(
            query, new SortedDictionary<Bytes32, ProofCounts>(_counts), [.. _rejected])));
    }

    public override string PersistenceId => $"scores/{Settings.Genesis.ShortFilter}";

    public override IReadOnlyDictionary<string, object?> Inspect() => _counts.ToDictionary(
        pair => pair.Key.ToShortString(),
        object? (pair) =>
            $"{pair.Value.Accepted} accepted, {pair.Value.Missed} missed, {pair.Value.Rejected} rejected");

    public override object TakeSnapshot() => Snapshot();

    public override void WriteState(IBufferWriter<byte> to) => Snapshot().Write(new CanonicalWriter(to));

    ScoresSnapshot Snapshot() => new(Mark(), [.. _marks]);

    /// <summary>Omits provers that have only rejected proofs, since rejections are not journaled.</summary>
    ScoresMark Mark() => new(Last, [.. _counts.Where(pair => pair.Value is not { Accepted: 0, Missed: 0 })
        .Select(pair => new ProofTally(pair.Key, pair.Value.Accepted, pair.Value.Missed))]);

    protected override object Begun(ChainBegun begun)
        => new ScoresBegun(new ScoresMark(begun.Start.Root.Selector, begun.Start.Tallies));

    protected override object Joined(FrameNode node) => ScoresClosed.Of(node);

    protected override object Left(FrameNode node, Bytes32 head)
        => new ScoresUndone(ScoresClosed.Of(node), node.Header.ParentSelector);

    protected override void Apply(object stored)
    {
        switch (stored)
        {
            case ScoresClosed closed: Apply(closed); break;
            case ScoresUndone undone: Apply(undone); break;
            case ScoresBegun begun: Apply(begun); break;
            default: Apply((ScoresSnapshot)stored); break;
        }
    }

    void Apply(ScoresSnapshot snapshot)
    {
        Apply(snapshot.Last);
        _marks.AddRange(snapshot.Marks);
    }

    void Apply(ScoresBegun begun)
    {
        foreach (var (prover, counts) in _counts.ToArray())
            _counts[prover] = ProofCounts.None with { Rejected = counts.Rejected };
        _marks.Clear();
        Apply(begun.Mark);
    }

    void Apply(ScoresMark mark)
    {
        Last = mark.Frame;
        foreach (var (prover, accepted, missed) in mark.Tallies)
            Count(prover, so => so with { Accepted = accepted, Missed = missed });
    }

    void Apply(ScoresClosed closed)
    {
        foreach (var (prover, _) in closed.Accepted)
            Count(prover, so => so with { Accepted = so.Accepted + 1 });
        foreach (var (prover, _) in closed.Missed)
            Count(prover, so => so with { Missed = so.Missed + 1 });
        Last = closed.Selector;
        if (closed.Frame % (ulong)Settings.SnapshotFrames != 0)
            return;
        _marks.Add(Mark());
        if (_marks.Count > _marksMax)
            _marks.RemoveAt(0);
    }

    void Apply(ScoresUndone undone)
    {
        foreach (var (prover, _) in undone.Closed.Accepted)
            Count(prover, so => so with { Accepted = so.Accepted - 1 });
        foreach (var (prover, _) in undone.Closed.Missed)
            Count(prover, so => so with { Missed = so.Missed - 1 });
        Last = undone.Parent;
        _marks.RemoveAll(mark => mark.Frame == undone.Closed.Selector);
    }

    void Count(Bytes32 prover, Func<ProofCounts, ProofCounts> change)
        => _counts[prover] = change(_counts.GetValueOrDefault(prover) ?? ProofCounts.None);
}
