using Akka.Dispatch;
using QuilActors.Actors.Inspection;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>The run queue of actor turns (mailbox runs). Order depends on the actor and the scheduling event, never on
/// the order within that event, because Akka.NET iterates children and subscribers by hash codes that differ between
/// runs.</summary>
sealed class ReadyTurns(Chaos chaos, SimRandom sched, ulong seed)
{
    /// <summary>Turns among which the change points of a priority schedule are spread.</summary>
    const ulong PctHorizonTurns = 2_000_000;

    readonly Dictionary<(int Node, int Life, long Actor), ulong> _lowered = [];
    readonly HashSet<ulong> _changes = Changes(chaos, sched);
    readonly PriorityQueue<Turn, (ulong Place, long Actor, long Seq)> _turns = new();
    long _seq;
    ulong _picked;

    public int Count => _turns.Count;

    /// <summary>The event that scheduled the next turn.</summary>
    public long FirstCause => _turns.Peek().Cause;

    public bool IsInOrder => chaos.Mode != ChaosMode.Random;

    /// <param name="cause">The number of the scheduling event.</param>
    /// <param name="process">Whose turn it is.</param>
    /// <param name="work">The turn.</param>
    public void Add(long cause, SimProcess process, IThreadPoolWorkItem work)
    {
        var actor = ActorOf(work);
        var place = chaos.Mode switch
        {
            ChaosMode.Random => Trace.Mix(Trace.Mix(Key(process, actor), (ulong)cause), seed),
            ChaosMode.Pct => actor == 0 ? 0 : Priority(process, actor),
            _ => (ulong)cause,
        };
        _turns.Enqueue(new Turn(cause, process, work), (place, actor, _seq++));
    }

    /// <summary>Takes the next one; there is at least one.</summary>
    public Turn Take()
    {
        var turn = _turns.Dequeue();
        if (chaos.Mode == ChaosMode.Pct && _changes.Contains(++_picked) && ActorOf(turn.Work) is not 0 and var actor)
            _lowered[(turn.Process.Node.Index, turn.Process.Number, actor)]
                = ulong.MaxValue - PctHorizonTurns + _picked;
        return turn;
    }

    /// <summary>The actor's number; 0 for work other than a mailbox run.</summary>
    static long ActorOf(IThreadPoolWorkItem work)
        => work is Mailbox { MessageQueue: InspectedQueue queue } ? queue.Number : 0;

    /// <summary>Priorities drop only when a turn is dequeued, so no queued turn has a stale one.</summary>
    ulong Priority(SimProcess process, long actor)
        => _lowered.Count > 0
            && _lowered.TryGetValue((process.Node.Index, process.Number, actor), out var lowered)
                ? lowered
                : Trace.Mix(Key(process, actor), seed) >> 1;

    static ulong Key(SimProcess process, long actor)
        => Trace.Mix(((ulong)process.Node.Index << 20) + (ulong)process.Number, (ulong)actor);

    static HashSet<ulong> Changes(Chaos chaos, SimRandom sched)
    {
        var changes = new HashSet<ulong>();
        for (var i = 0; chaos.Mode == ChaosMode.Pct && i < chaos.ChangePoints; i++)
            changes.Add(sched.Below(PctHorizonTurns));
        return changes;
    }

    internal readonly struct Turn(long cause, SimProcess process, IThreadPoolWorkItem work)
    {
        public readonly long Cause = cause;
        public readonly SimProcess Process = process;
        public readonly IThreadPoolWorkItem Work = work;
    }
}
