using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Black-box safety and liveness checks for a <see cref="HouseNetwork"/>, based on the nodes' events and
/// replies.</summary>
sealed class HouseChecks
{
    /// <summary>These checks treat a frame as final once a quorum has this many frames on top of it.</summary>
    const int FinalDepth = 4;

    /// <summary>How many new frames after healing prove that the chain is live.</summary>
    const int NewFrames = 5;

    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(5);

    /// <summary>The time after a start within which all nodes must agree on new frames.</summary>
    static readonly TimeSpan StartMax = TimeSpan.FromSeconds(30);

    readonly World _world;
    readonly int _quorum;
    readonly List<Branch> _branches = [];
    readonly SortedDictionary<ulong, Bytes32> _final = [];
    readonly HouseNetwork _network;
    readonly FinalityChecks _finality;

    internal HouseChecks(World world, HouseNetwork network)
    {
        (_world, _network) = (world, network);
        _quorum = 2 * world.Nodes.Count(node => !node.IsHolder) / 3 + 1;
        _finality = network.Invariants.Finality;
        world.OnHeal(() => _healedAt = _branches.Select(branch => branch.Head).DefaultIfEmpty().Max());
        world.Describe = node => $"head {HeadOf(node)} {BranchOf(node).HeadSelector.ToShortString()}";
        world.On<HeadChanged>(OnHead);
        world.On<ChainRecovered>(OnRecovered);
        network.Rewound += frame =>
        {
            _healedAt = Math.Min(_healedAt, frame);
            _branches.ForEach(branch => branch.Forget());
            _final.Clear();
        };
    }

    internal static IReadOnlyDictionary<string, Action<HouseChecks>> Always { get; }
        = new SortedDictionary<string, Action<HouseChecks>>(StringComparer.Ordinal)
        {
            ["one-final-frame-per-height"] = checks => checks._checksFinal = true,
            [EquivocationChecks.OneFramePerParent] = checks => checks._network.Invariants.Signed.IsOn = true,
            ["durable-head-survives"] = checks => checks._checksDurable = true,
            ["chain-never-stops"] = checks => checks._world.AlwaysOn<ChainStopped>(
                "chain-never-stops", (node, stopped) => $"{node.Name}: {stopped.Reason}"),
            ["every-start-goes-on"] = checks => checks.WatchStarts(),
            [FinalityChecks.Name] = checks => checks._finality.IsOn = true,
            ["past-is-bounded"] = checks => checks._world.On<HeadChanged>(checks.CheckPast),
        };

    internal static IReadOnlyDictionary<string, Func<HouseChecks, bool>> Eventually { get; }
        = new SortedDictionary<string, Func<HouseChecks, bool>>(StringComparer.Ordinal)
        {
            ["heads-equal"] = checks => checks.HeadsAreEqual(),
            ["chain-goes-on"] = checks => checks.GoesOn(),
            ["finality-goes-on"] = checks => checks._finality.GoesOn(checks._healedAt),
            ["earned-equals-emitted"] = checks => checks.EarnedEqualsEmitted(),
        };

    internal static IReadOnlyDictionary<string, Action<HouseChecks>> Sometimes { get; }
        = new SortedDictionary<string, Action<HouseChecks>>(StringComparer.Ordinal)
        {
            ["head-reorganised"] = checks => checks._world.On<HeadChanged>((_, head) =>
            {
                if (head.Undone.Count > 0)
                    checks._world.Hit("head-reorganised");
            }),
            ["node-recovered-a-chain"] = checks => checks._world.On<ChainRecovered>((_, recovered) =>
            {
                if (recovered.Head.Number > 0)
                    checks._world.Hit("node-recovered-a-chain");
            }),
            ["frame-with-work"] = checks => checks._world.On<HeadChanged>((_, head) =>
            {
                if (head.Applied.Any(applied => applied.Body.Work.Count > 0))
                    checks._world.Hit("frame-with-work");
            }),
            ["frame-final"] = checks => checks._world.Sometimes("frame-final", _ => checks._final.Count > 0),
        };

    ulong _healedAt;
    bool _checksFinal;
    bool _checksDurable;

    /// <summary>The number of a node's head; 0 before the first frame.</summary>
    public ulong HeadOf(SimNode node) => BranchOf(node).Head;

    Branch BranchOf(SimNode node)
    {
        while (_branches.Count <= node.Index)
            _branches.Add(new Branch());
        return _branches[node.Index];
    }

    void OnHead(SimNode node, HeadChanged head)
    {
        var branch = BranchOf(node);
        if (branch.HeadSelector == head.HeadSelector)
            return;
        foreach (var applied in head.Applied)
            branch.Frames[applied.Header.Number] = applied.Selector;
        var deep = branch.Head < FinalDepth ? 0 : branch.Head + 1 - FinalDepth;
        branch.Set(head.Head.Number, head.HeadSelector);
        if (!_checksFinal)
            return;
        if (head.Applied.Count > 0)
            deep = Math.Min(deep, head.Applied[0].Header.Number);
        for (; deep + FinalDepth <= head.Head.Number; deep++)
            OnDeep(branch, deep);
    }

    /// <summary>A head is announced only after it is synced, so only a wiped disk may roll it back.</summary>
    void OnRecovered(SimNode node, ChainRecovered recovered)
    {
        var branch = BranchOf(node);
        if (branch.Starts == node.Starts)
            return;
        branch.Starts = node.Starts;
        if (node.Wipes != branch.Wipes)
        {
            branch.Wipes = node.Wipes;
            branch.Forget();
        }
        else if (_checksDurable && recovered.Head.Number < branch.Head && branch.Frames.Count > 0
            && !branch.Frames.ContainsValue(recovered.HeadSelector))
            _world.Break("durable-head-survives",
                $"{node.Name} announced head {branch.Head} and recovered another branch at {recovered.Head.Number}");
        else if (_checksDurable && recovered.Head.Number < branch.Head)
            _world.Break("durable-head-survives",
                $"{node.Name} announced head {branch.Head} and recovered {recovered.Head.Number}");
    }

    /// <summary>A frame can only become final by the branch that has just grown.</summary>
    void OnDeep(Branch grown, ulong number)
    {
        if (!grown.IsDeep(number))
            return;
        var candidate = grown.Frames[number];
        var isKnown = _final.TryGetValue(number, out var final);
        if ((isKnown && final == candidate)
            || _branches.Count(b => b.IsDeep(number) && b.Frames[number] == candidate) < _quorum)
            return;
        if (isKnown)
            _world.Break("one-final-frame-per-height",
                $"frame {number} is {final.ToShortString()} and {candidate.ToShortString()}");
        else
            _final.Add(number, candidate);
    }

    /// <summary>Checks compaction: a stream has at most three events per frame that is retained, within reorg range or
    /// since the last snapshot.</summary>
    void CheckPast(SimNode node, HeadChanged head)
    {
        const int Between = 1_000;
        if (head.Head.Number % Between != 0)
            return;
        var most = 3 * ((int)(_network.Keep.Frames ?? 0) + ConsensusLimits.ReelFrames + Between);
        foreach (var (id, events) in node.Journal.EventsNow)
        {
            if (events > most)
                _world.Break("past-is-bounded", $"{node.Name}: {id} has {events} events, more than {most}");
        }
    }

    /// <summary>Whether all agree on a head well past the one at healing; frames already proved then are not
    /// enough.</summary>
    bool GoesOn() => AgreeOn(_healedAt + NewFrames);

    bool AgreeOn(ulong head) => BranchOf(_world.Core[0]).Head >= head && HeadsAreEqual();

    /// <summary>Counts from the last start of any node; while one is down nothing is expected.</summary>
    void WatchStarts()
    {
        var (startedAt, awaited) = (TimeSpan.Zero, 0UL);
        _world.On<ChainRecovered>((_, _) =>
            (startedAt, awaited) = (_world.Now, _branches.Max(branch => branch.Head) + NewFrames));
        _world.On<HeadChanged>((_, _) =>
        {
            if (AgreeOn(awaited))
                awaited = 0;
        });
        _world.Always("every-start-goes-on", _ => awaited > 0 && _world.Now - startedAt > StartMax
            && _world.Core.All(node => node.IsUp) ? $"no frame {awaited} that all agree on" : null);
    }

    bool HeadsAreEqual()
    {
        var first = BranchOf(_world.Core[0]);
        return first.Head > 0
            && _world.Core.All(node => node.IsUp && BranchOf(node).HeadSelector == first.HeadSelector);
    }

    bool EarnedEqualsEmitted()
    {
        var node = _world.Core.First(n => n.IsUp);
        var earnings = _world.Await(
            () => ((HouseView)node.View!).Actors.Consensus.Ask<ChainEarnings>(new GetEarnings(0), AskMax), 2 * AskMax);
        var earned = earnings.Provers.Aggregate(
            UInt128.Zero, (sum, prover) => sum + prover.AccruedUnits + prover.ConfirmedUnits);
        return earned == earnings.TotalEmittedUnits;
    }

    /// <summary>A node's current branch, as it announced it.</summary>
    sealed class Branch
    {
        public SortedDictionary<ulong, Bytes32> Frames { get; } = [];

        public ulong Head { get; private set; }

        public Bytes32 HeadSelector { get; private set; }

        public int Starts { get; set; } = 1;

        public int Wipes { get; set; }

        public bool IsDeep(ulong number) => number + FinalDepth <= Head && Frames.ContainsKey(number);

        public void Set(ulong head, Bytes32 selector)
        {
            for (var above = head + 1; Frames.Remove(above); above++)
            {
            }
            (Head, HeadSelector) = (head, selector);
        }

        public void Forget()
        {
            Frames.Clear();
            (Head, HeadSelector) = (0, default);
        }
    }
}
