using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>The founder, or a holder that validates.</summary>
sealed class Party(SimKey owner, ReplicaDisk disk)
{
    /// <summary>The bond key, or the founder's member key.</summary>
    public SimKey Owner => owner;

    public ReplicaDisk Disk { get; set; } = disk;

    public SimNode Node { get; set; } = null!;

    /// <summary>The wipes of its node at the last start.</summary>
    public int Wipes { get; set; }

    public bool IsFounder => Disk.Key == owner;

    public bool IsDishonest { get; set; }

    public bool IsLeaving { get; set; }

    /// <summary>One, or two with the same key while it equivocates. They may have ended.</summary>
    public List<Replica> Replicas { get; } = [];

    /// <summary>Its part of the network during a split.</summary>
    public bool IsOnLeft { get; set; }
}

/// <summary>What survives a restart.</summary>
sealed record ReplicaDisk(SimKey Key, TimeReel Reel)
{
    /// <summary>The records of <see cref="Finality"/>.</summary>
    public IReadOnlyList<object> Votes { get; set; } = [];

    /// <summary>The frames that the key has signed, by parent.</summary>
    public Dictionary<Bytes32, Frame> Proposals { get; private init; } = [];

    public ReplicaDisk Copy()
    {
        var reel = new TimeReel(Reel.OnBranch(Reel.Oldest)!);
        foreach (var node in Reel.Frames.OrderBy(static node => node.Number))
            reel.Add(node);
        reel.MoveTo(Reel.Head);
        return this with { Reel = reel, Proposals = new(Proposals) };
    }
}
