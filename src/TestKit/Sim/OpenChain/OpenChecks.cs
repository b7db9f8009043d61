using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>Watches every frame on every branch, and what each node holds to be final.</summary>
sealed class OpenChecks(World world, IReadOnlyList<Party> parties, FrameNode first)
{
    public const string NoFork = "no-conflicting-finals", UnitsConserved = "units-are-conserved",
        HonestBondsStay = "honest-bonds-stay";

    public const string FullAttack = "attack-with-all-seats", Forked = "ledger-forked";

    const string BondBurned = "bond-burned", KeyReplaced = "seat-took-new-key", SeedMissing = "epoch-without-seed",
        FounderGone = "founder-lost-last-seat", DealProved = "seeded-challenge-answered";

    readonly Dictionary<Bytes32, FrameNode> _frames = new() { [first.Selector] = first };
    readonly HashSet<Bytes32> _finals = [first.Selector];
    readonly UInt128 _units = UnitsOf(first.State);
    ulong _openedAt;
    ulong? _healedAt;

    /// <summary>The last frame that two final branches share; null without a fork.</summary>
    FrameNode? _fork;

    public static IReadOnlyList<string> Coverage { get; }
        = [FullAttack, Forked, BondBurned, KeyReplaced, SeedMissing, FounderGone, DealProved];

    public IReadOnlyDictionary<Bytes32, FrameNode> Frames => _frames;

    /// <summary>The checks that fail the run.</summary>
    public HashSet<string> Enabled { get; } = [FrameChecks.RootsAgree];

    /// <summary>The newest frame that is final anywhere.</summary>
    public FrameNode Final { get; private set; } = first;

    /// <summary>The highest frame among those with the newest finality.</summary>
    public FrameNode Tip { get; private set; } = first;

    IEnumerable<Replica> Honest => parties.Where(static party => !party.IsDishonest).Select(party => party.Replicas[0]);

    public void OnFrame(FrameNode node)
    {
        if (!_frames.TryAdd(node.Selector, node))
            return;
        var (state, before) = (node.State, _frames[node.Header.ParentSelector].State);
        if ((state.Final, node.Number).CompareTo((Tip.State.Final, Tip.Number)) > 0)
            Tip = node;
        if (state.Final > before.Final)
            OnFinal(Ancestors(node).First(ancestor => ancestor.Number == state.Final));
        if ((UnitsOf(state) == _units ? MarketChecks.SupplyFault(state) : "creates or destroys units") is { } fault)
            Break(UnitsConserved, $"frame {node.Number} {fault}");
        foreach (var slashed in state.Validators.Registry.Where(static one => one.Status == ValidatorStatus.Slashed))
        {
            world.Hit(BondBurned);
            if (HonestParty(slashed.Owner) is { } party)
                Break(HonestBondsStay, $"frame {node.Number} burns the bond of {party.Node}");
        }
        Cover(before.Validators, state);
    }

    /// <summary>Even dishonest leaders make valid frames here.</summary>
    public void OnRejected(Party party, FrameValidated judged)
        => Break(FrameChecks.RootsAgree, $"{party.Node} rejects frame {judged.Header.Number}: {judged.Reject}");

    public void OnStored(Replica replica, object record)
    {
        if (record is FinalityCertificate)
            OnFinal(_frames[replica.Finality.Final.Selector]);
        else if (record is Evidence evidence && evidence.Accused() is { } key
            && HonestParty(replica.Reel.Head.State.Validators.SignerAt(key)?.Owner ?? key) is { } party)
            Break(HonestBondsStay, $"{replica.Party.Node} has evidence against {party.Node}: two {evidence.Kind}");
    }

    /// <summary>Whether each honest node has a final frame above all frames that existed at the first call.</summary>
    public bool FinalityResumed()
    {
        _healedAt ??= _frames.Values.Max(static node => node.Number);
        return Honest.All(one => Math.Min(one.Finality.Final.Number, one.Reel.Head.State.Final) > _healedAt);
    }

    /// <summary>After a fork: whether an honest node has evidence against more than a third of the seats.</summary>
    public bool ForkIsAttributed() => _fork is null || Honest.Any(replica => OpenLedger.Seats < 3 * _fork.State.Voters
        .Where(voter => replica.Finality.Breaches.ContainsKey(voter.Address)).Sum(static voter => voter.Weight));

    void OnFinal(FrameNode node)
    {
        if (_fork is not null || _finals.Contains(node.Selector))
            return;
        var shared = Ancestors(node).First(ancestor => _finals.Contains(ancestor.Selector));
        if (shared != Final)
        {
            _fork = shared;
            world.Hit(Forked);
            Break(NoFork, $"frames {Final.Number} and {node.Number} are final, but part after frame {shared.Number}");
            return;
        }
        _finals.UnionWith(Ancestors(node).TakeWhile(one => one != shared).Select(static one => one.Selector));
        Final = node;
    }

    void Cover(ValidatorState before, ChainState state)
    {
        var now = state.Validators;
        if (before.Committee.Seats.Zip(now.Committee.Seats).Any(static pair
            => pair.First.Owner == pair.Second.Owner && pair.First.Key != pair.Second.Key))
            world.Hit(KeyReplaced);
        if (before.Committee.FounderSeats > 0 && now.Committee.FounderSeats == 0)
            world.Hit(FounderGone);
        if (!before.IsOpen)
            _openedAt = Tip.Number;
        if (now.Seeds.ForLeaders.IsZero)
            return;
        if (!now.Seeds.Recent.Exists(static seed => seed.IsRevealed))
            world.Hit(SeedMissing);
        if (state.Market.Deals.Any(deal => deal.Challenge is { IsAnswered: true } paid && paid.Frame > _openedAt))
            world.Hit(DealProved);
    }

    /// <summary>All coins, balances, bonds and burned units, less what was emitted into escrows.</summary>
    static UInt128 UnitsOf(ChainState state) => state.Coins.Select(static coin => coin.Amount)
        .Concat(state.Market.Escrows.Select(static one => one.Balance + one.Bond + one.FeesPaid - one.EmissionEarned))
        .Aggregate(static (sum, units) => sum + units);

    Party? HonestParty(Bytes32 owner) => parties.FirstOrDefault(one => !one.IsDishonest && one.Owner.Address == owner);

    IEnumerable<FrameNode> Ancestors(FrameNode? node)
    {
        for (; node is not null; node = _frames.GetValueOrDefault(node.Header.ParentSelector))
            yield return node;
    }

    void Break(string check, string what)
    {
        if (Enabled.Contains(check))
            world.Break(check, what);
    }
}
