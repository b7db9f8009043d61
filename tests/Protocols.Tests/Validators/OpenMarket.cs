using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Validators;

/// <summary>A market whose founders have voted to open consensus. Its holders prove their deals, confirm their seats
/// and vote. Every frame is checked for changing at most one seat, after the last change is final.</summary>
sealed class OpenMarket
{
    public const ulong Bond = 1 << 20;

    readonly Dictionary<Bytes32, TestParty> _parties = [];
    readonly HashSet<(Bytes32 Signer, Bytes32 Seed)> _sent = [];
    Committee _committee = Committee.None;
    Evidence? _evidence;
    ulong _changedAt;
    byte _nextKey = 200;

    public OpenMarket(int holders = 4, ulong target = Bond, int founders = 1, bool chargesFees = false,
        int level = ChainLevel.Safety, bool isFairLaunch = false)
    {
        Market = new TestMarket(isOpen: false, founders, chargesFees, level, isFairLaunch) { Complete = Complete };
        foreach (var vote in (IRequestBody[])[new MarketVote(TestMarket.Bond), new ConsensusVote(target, Bond)])
            Market.Send([.. Enumerable.Range(1, founders).Select(i => Market.Sign(new TestParty(i), vote))]);
        Holders = [.. Enumerable.Range(0, holders).Select(_ => Market.Holder(Bond))];
        foreach (var holder in Holders)
            Market.Apply(_parties[holder.Key] = holder, Registration(holder));
        if (holders > 0)
            Market.Store(Account = Market.Party(), [.. Holders.Select(holder => (holder, 1))]);
    }

    public TestMarket Market { get; }

    public TestParty? Account { get; }

    public IReadOnlyList<TestParty> Holders { get; }

    /// <summary>Owners that neither vote nor confirm.</summary>
    public HashSet<Bytes32> Offline { get; } = [];

    public bool HasSeeds { get; set; } = true;

    public bool HasProofs { get; set; } = true;

    public FrameNode Head => Market.Head;

    public ValidatorState State => Head.State.Validators;

    /// <summary>A holder with a seat, without which the others still have a quorum.</summary>
    public TestParty Minor => Holders.First(holder => Of(holder).Seats is 1 or 2);

    public static OpenMarket HandedOver(int holders = 6, int level = ChainLevel.Safety)
    {
        var open = new OpenMarket(holders, level: level);
        open.Market.RunUntil(() => open.State is { IsOpen: true, Committee.FounderSeats: 0 });
        return open;
    }

    public Validator Of(TestParty holder) => State.Registry.Find(holder.Address)!;

    public TestParty SignerOf(TestParty holder) => _parties[Of(holder).Key];

    /// <param name="signer">Null for a new key.</param>
    public RegisterValidator Registration(TestParty holder, TestParty? signer = null)
    {
        signer ??= _parties[Market.Chain.Newcomer(_nextKey)] = new TestParty(_nextKey++);
        return RegisterValidator.Create(Market.Chain.Genesis.Filter, holder.Key,
            State.Registry.Find(holder.Address)?.Sequence ?? 0, signer.Seed, ["/dns/validator.example/tcp/8337"]);
    }

    /// <summary>Includes a double vote of this key, and returns the leader of that frame.</summary>
    public Seat Report(TestParty signer)
    {
        var source = Head.State.Checkpoints.Last().At;
        _evidence = Evidence.Of(VoteFor(1), VoteFor(2));
        var reporter = State.Committee.Find(TestChain.Leader(Head))!;
        Market.Run(2);
        return reporter;

        Vote VoteFor(byte target) => new Vote(Market.Chain.Genesis.Filter, source,
            new Checkpoint(source.Number + 8, TestChain.Fill(target)), signer.Address, default).Signed(signer.Seed);
    }

    FrameBody Complete(FrameBody body)
    {
        CheckSeats();
        body = TestChain.Body([.. body.Requests, .. Requests()]) with
        {
            Votes = [.. body.Votes.Where(vote => !Offline.Contains(State.SignerAt(vote.Voter)?.Owner ?? vote.Voter))],
            Evidence = _evidence is null ? [] : [_evidence],
        };
        _evidence = null;
        return body;
    }

    IEnumerable<Request> Requests()
    {
        if (HasSeeds && SeedRules.After(Head, Market.Chain.Genesis.Profile).Due is { } due)
            yield return Market.Sign(new TestParty(1), new SeedStep(due.Value, new byte[132]));
        foreach (var deal in Market.State.Deals)
        {
            if (deal.OpenChallenge is { AwaitsSeed: false } challenge && challenge.Frame <= Head.State.Final
                && HasProofs && _sent.Add((deal.Holder, challenge.Seed)))
                yield return Market.Sign(_parties[deal.Holder], Market.Answer(deal));
        }
        foreach (var winner in State.Registry.Where(one => one.IsNeeded && !Offline.Contains(one.Owner)))
        {
            foreach (var body in State.ConfirmationsDue(winner.Owner).Where(one => _sent.Add((winner.Key, one.Seed))))
                yield return Market.Sign(_parties[winner.Key], body);
        }
    }

    void CheckSeats()
    {
        var seats = State.Committee.Seats;
        Assert.All(State.Registry, one => Assert.Equal(
            (seats.Count(seat => seat.Owner == one.Owner), State.Rotation.Winners.Count(one.Owner.Equals)),
            (one.Seats, one.Draws)));
        if (State.Committee.Root == _committee.Root)
            return;
        Assert.InRange(seats.Zip(_committee.Seats).Count(pair => pair.First != pair.Second), 0, 1);
        Assert.True(_changedAt <= Head.State.Final, "a seat changed before the last change was final");
        (_committee, _changedAt) = (State.Committee, Head.Number);
    }
}
