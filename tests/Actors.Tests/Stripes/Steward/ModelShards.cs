using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>Three members with the weakest guarantees of the shards: each op travels alone and in any order, a member
/// sees ops that no majority has, and a failed write may arrive much later or vanish with a disk.</summary>
sealed class ModelShards
{
    static readonly OsSchema Rules = new();

    readonly EventLoop _loop;
    readonly Action<Op> _onDurable;
    readonly Dictionary<Op, int> _copies = [];

    /// <param name="onDurable">Gets each op when a majority first has it.</param>
    public ModelShards(EventLoop loop, Action<Op> onDurable)
    {
        (_loop, _onDurable) = (loop, onDurable);
        loop.Start(GossipAsync);
    }

    public Replica[] Members { get; } = [new(), new(), new()];

    public IEnumerable<Op> Ops => _copies.Keys;

    /// <summary>Stores ops at one member, without waiting for a majority.</summary>
    public Op[] Append(Replica author, IEnumerable<OpBody> bodies)
    {
        Op[] ops = [.. bodies.Select(body => Op.Cover(body, author.Clock.Next(_loop.Now + author.Skew), default))];
        foreach (var op in ops)
        {
            _copies[op] = 0;
            Array.ForEach(Members, member => member.Lacks.Add(op));
            Deliver(author, op);
        }
        return ops;
    }

    /// <summary>Copies these ops, or all that the member has, to one other member.</summary>
    public void Replicate(Replica from, Op[]? ops = null) => Copy(from, PeerOf(from), op => ops?.Contains(op) != false);

    public void Write(Replica author, IEnumerable<OpBody> bodies) => Replicate(author, Append(author, bodies));

    public void Sync(Replica member) => Copy(PeerOf(member), member, static _ => true);

    /// <summary>The member returns with an empty disk, and catches up with both others as a learner does.</summary>
    public void Wipe(Replica member)
    {
        foreach (var lost in Ops
            .Where(op => Members.All(other => other == member || other.Lacks.Contains(op))).ToList())
        {
            _copies.Remove(lost);
            Array.ForEach(Members, other => other.Lacks.Remove(lost));
        }
        Rebuild(member);
    }

    /// <summary>Restores all members from a backup that has these ops.</summary>
    public void RollBack(IEnumerable<Op> kept)
    {
        Ops.Except(kept).ToList().ForEach(op => _copies.Remove(op));
        Array.ForEach(Members, Rebuild);
    }

    void Rebuild(Replica member)
    {
        member.Atoms.Clear();
        member.Lacks.Clear();
        member.Catalog = new StripeCatalog(new IndexDatabase());
        Ops.ToList().ForEach(op => Deliver(member, op));
    }

    Replica PeerOf(Replica member)
        => Array.FindAll(Members, other => other != member && !other.IsCutOff && !member.IsCutOff) is [_, ..] peers
            ? _loop.Pick(peers)
            : throw new StorageUnavailableException("no majority");

    void Copy(Replica from, Replica to, Func<Op, bool> isSent)
        => to.Lacks.Where(op => !from.Lacks.Contains(op) && isSent(op)).ToList().ForEach(op => Deliver(to, op));

    void Deliver(Replica to, Op op)
    {
        to.Lacks.Remove(op);
        to.Clock.Observe(op.Hlc);
        var atom = to.Atoms[op.Key] = to.Atoms.GetValueOrDefault(op.Key)?.With(op) ?? AtomHistory.Of(op);
        if (AtomFact.Of(0, atom, Rules) is { } fact)
            to.Catalog.Apply(fact);
        if (++_copies[op] == 2)
            _onDurable(op);
    }

    async Task GossipAsync()
    {
        while (true)
        {
            await _loop.DelayAsync(0.5);
            if ((_loop.Pick(Members), _loop.Pick(Members)) is ({ IsCutOff: false } from, { IsCutOff: false } to))
                Copy(from, to, _ => _loop.Random.Chance(0.4));
        }
    }

    public sealed class Replica
    {
        public StripeCatalog Catalog { get; set; } = new(new IndexDatabase());

        public Dictionary<AtomKey, AtomHistory> Atoms { get; } = [];

        public HashSet<Op> Lacks { get; } = [];

        public HybridClock Clock { get; } = new();

        /// <summary>The error of its wall clock, which it takes for the agreed time.</summary>
        public TimeSpan Skew { get; set; }

        public bool IsCutOff { get; set; }
    }
}
