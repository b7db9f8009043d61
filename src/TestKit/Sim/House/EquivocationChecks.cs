using QuilActors.Actors.Chain;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks for equivocation (I13): across restarts, a member never publishes two frames on one parent or two
/// conflicting votes. Its record is reset when its disk is wiped.</summary>
sealed class EquivocationChecks
{
    public const string OneFramePerParent = "one-frame-per-parent", VotesAgree = "votes-agree";

    readonly World _world;
    readonly Dictionary<(SimNode Node, int Wipes), Signed> _signed = [];

    public EquivocationChecks(World world, HouseNetwork network)
    {
        _world = world;
        (string, string) Topics() => (TopicNames.Frames(network.Genesis), TopicNames.Votes(network.Genesis));
        var (frames, votes) = Topics();
        network.Rewound += _ => (frames, votes) = Topics();
        world.On<Publish>((node, publish) =>
        {
            if (!IsOn || (publish.Topic != frames && publish.Topic != votes))
                return;
            if (!_signed.TryGetValue((node, node.Wipes), out var signed))
                _signed.Add((node, node.Wipes), signed = new Signed());
            // The same message passes through several actors.
            if (ReferenceEquals(signed.Last, publish))
                return;
            signed.Last = publish;
            if (publish.Topic == votes && Canonical.TryRead<ProvedVote>(publish.Data.Span, out var proved))
                OnVote(node, signed.Votes, proved.Vote);
            else if (!Liars.Contains(node) && Frame.TryRead(publish.Data.Span, out _) is { } frame)
                OnFrame(node, signed.Frames, frame.Header);
        });
    }

    /// <summary>Whether a breach fails the run.</summary>
    public bool IsOn { get; set; }

    /// <summary>The nodes that equivocate on purpose.</summary>
    public HashSet<SimNode> Liars { get; } = [];

    void OnFrame(SimNode node, Dictionary<Bytes32, Bytes32> made, FrameHeader header)
    {
        var (parent, selector) = (header.ParentSelector, header.Selector());
        if (!made.TryAdd(parent, selector) && made[parent] != selector)
            _world.Break(OneFramePerParent, $"{node.Name} made two frames on {parent.ToShortString()}");
    }

    /// <summary>Votes are sorted by target; those with a target at or before the new source cannot conflict.</summary>
    void OnVote(SimNode node, List<Vote> votes, Vote vote)
    {
        for (var i = votes.Count - 1; i >= 0 && votes[i].Target.Number > vote.Source.Number; i--)
        {
            if (votes[i].Contradicts(vote))
                _world.Break(VotesAgree, $"{node.Name} voted from {votes[i].Source} to {votes[i].Target} and from "
                    + $"{vote.Source} to {vote.Target}");
        }
        var before = votes.FindLastIndex(other => other.Target.Number <= vote.Target.Number);
        if (before < 0 || votes[before].Target != vote.Target)
            votes.Insert(before + 1, vote);
    }

    sealed class Signed
    {
        public Publish? Last { get; set; }

        /// <summary>By parent.</summary>
        public Dictionary<Bytes32, Bytes32> Frames { get; } = [];

        public List<Vote> Votes { get; } = [];
    }
}
