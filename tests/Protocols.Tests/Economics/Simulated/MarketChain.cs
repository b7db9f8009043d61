using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>A chain with the mainnet profile, four members and a populated market. The production rules build and
/// validate every frame, with real signatures and votes; only the VDF outputs are invented. Leaders include whatever
/// holders send, so that the validity rules alone decide what is paid.</summary>
sealed class MarketChain
{
    public const int Members = 4;

    /// <summary>Enough for a challenge to become final, and for its answer to be executed.</summary>
    public const int SettleFrames = 40;

    /// <summary>Far shorter than on mainnet, so that a run has many epochs.</summary>
    public const int EpochFrames = 16;

    readonly MarketPopulation _population;
    readonly Queue<(ulong Frame, ChainDeal Deal)> _challenged = new();
    readonly Queue<Request> _requests = new();
    readonly Genesis _genesis;
    readonly ChainRules _rules;
    PulseWindow _pulses;
    ulong _nonce;

    /// <param name="validators">Null for a market whose consensus is not open.</param>
    public MarketChain(MarketPopulation population, ValidatorState? validators = null, ulong epochFrames = EpochFrames)
    {
        _population = population;
        Bytes32[] keys = [.. Enumerable.Range(0, Members).Select(_ => population.NewKey()).Order()];
        var profile = ConsensusProfile.Mainnet with
        {
            Market = population.Terms,
            Validators = ValidatorTerms.Mainnet with { EpochFrames = epochFrames, ConfirmFrames = EpochFrames },
            Seeds = SeedTerms.Mainnet with { Steps = 1 },
        };
        var level = validators is null ? ChainLevel.Market : ChainLevel.Highest;
        _genesis = new Genesis(profile, keys[0], 0, new byte[] { 1 }, keys[1], 0, keys) { Level = level };
        _rules = new ChainRules(_genesis, new ScoreUnitReward(profile.SlotMilliseconds, profile.EmissionDifficulty));
        _pulses = PulseWindow.Empty(profile.MasterDifficulty);
        Pulse();
        var first = _rules.First(_pulses);
        Head = first.With(first.State.With(population.ToState()).With(validators ?? ValidatorState.None));
    }

    public FrameNode Head { get; private set; }

    /// <summary>Whether the checkpoint with this number gets no votes.</summary>
    public Func<ulong, bool> IsStalled { get; init; } = static _ => false;

    public MarketState State => Head.State.Market;

    /// <summary>The newest one.</summary>
    public FinalityCertificate? Certificate { get; private set; }

    /// <summary>Runs until the answers to all challenges of this many frames have been executed.</summary>
    public void Run(ulong frames, Func<ChainDeal, ProveDeal[]> answer)
    {
        while (Head.Number < frames + SettleFrames)
            Accept(Verify(Lead(deal => deal.Challenge!.Frame <= frames ? answer(deal) : [])));
        if (_requests.Count > 0 || Head.Pending.Any(static frame => frame.Requests.Count > 0))
            throw new InvalidOperationException("the simulation is void: some answers were not executed");
    }

    /// <summary>The encoded next frame.</summary>
    /// <param name="answer">What a deal's holder sends once its challenge is final.</param>
    public byte[] Lead(Func<ChainDeal, ProveDeal[]> answer)
    {
        var (draft, body) = Draft(answer);
        var header = draft with { VdfOutput = OutputOf(draft.VdfInput()) };
        var key = LeaderSchedule.KeyOf(Head.State, header.Prover)!.Value;
        return Canonical.ToArray(new Frame(header.Signed(_population.SeedOf(key)), body));
    }

    /// <summary>The next frame without VDF output and signature.</summary>
    /// <param name="delay">How long the head's leader has withheld it.</param>
    public Frame Draft(Func<ChainDeal, ProveDeal[]> answer, TimeSpan delay = default)
    {
        while (_challenged.TryPeek(out var next) && next.Frame <= Head.State.Final)
        {
            foreach (var proof in answer(_challenged.Dequeue().Deal))
                _requests.Enqueue(Sign(next.Deal.Holder, proof));
        }
        var included = new SortedList<Bytes32, Request>();
        while (included.Count < MarketTerms.ProofsPerFrameMax && _requests.TryDequeue(out var request))
            included.Add(request.RequestHash(), request);
        foreach (var request in ValidatorRequests())
            included.Add(request.RequestHash(), request);
        Pulse();
        var now = Head.Header.Timestamp + delay + TimeSpan.FromMilliseconds(_genesis.Profile.SlotMilliseconds);
        var body = new FrameBody([.. included.Values], []) { Votes = CastVotes() };
        return _rules.Draft(Head, body, LeaderSchedule.Order(Head).First(), _pulses, now);
    }

    /// <summary>What a member does with a received frame, apart from checking its VDF proof.</summary>
    public FrameNode Verify(byte[] bytes)
    {
        var frame = Frame.TryRead(bytes, out var reject);
        Require(reject);
        Require(_rules.CheckHeader(Head, frame!.Header, _pulses, frame.Header.Timestamp).Reject);
        Require(_rules.CheckSignature(Head, frame.Header));
        return Join(frame);
    }

    public FrameNode Join(Frame frame)
    {
        Require(_rules.TryJoin(Head, frame, _pulses, out var node));
        return node!;
    }

    public void Accept(FrameNode node)
    {
        foreach (var (_, deal) in node.State.Market.Deals.ChangesSince(State.Deals))
        {
            if (deal is { OpenChallenge.AwaitsSeed: false })
                _challenged.Enqueue((node.Number, deal));
        }
        Head = node;
    }

    public static byte[] OutputOf(Bytes32 input)
    {
        var output = new byte[ConsensusProfile.Mainnet.VdfOutputBytes];
        input.CopyTo(output);
        return output;
    }

    static void Require(FrameReject reject)
    {
        if (reject != FrameReject.None)
            throw new InvalidOperationException($"the simulation is void: a frame was rejected with {reject}");
    }

    Request Sign(Bytes32 key, IRequestBody body) => new PricedRequest(body)
        .ToRequest(_genesis.Filter, _nonce++, Head.Number + 96, key).Signed(_population.SeedOf(key));

    IEnumerable<Request> ValidatorRequests()
    {
        var state = Head.State.Validators;
        if (SeedRules.After(Head, _genesis.Profile).Due is { } due)
            yield return Sign(state.Committee.Seats[0].Key, new SeedStep(due.Value, OutputOf(due.Value)));
        foreach (var draw in state.Rotation.Draws.Where(draw => draw.ClosesAt == Head.Number + EpochFrames))
            yield return Sign(state.Registry.Find(draw.Winner)!.Key, new ConfirmSeats(draw.Seed));
    }

    IReadOnlyList<Vote> CastVotes()
    {
        if (Head.StateForChild(_genesis.Profile).Checkpoints.ToArray() is not [.., var source, var target]
            || source.IsFinal || IsStalled(source.At.Number))
            return [];
        var votes = _rules.Votes.Cut(Head, source.Voters.Select(voter
            => new Vote(_genesis.Filter, source.At, target.At, voter.Address, default)
                .Signed(_population.SeedOf(voter.PublicKey))));
        Certificate = new VoterSet(_genesis, SignatureScheme.Ed25519, source.Voters).Certify(votes);
        return votes;
    }

    void Pulse() => _pulses = _pulses.With(
        new MasterFrame(_pulses.Next, default, _pulses.Difficulty, OutputOf(_pulses.NextInput(_genesis.Seed))));
}
