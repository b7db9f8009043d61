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

    readonly MarketPopulation _population;
    readonly Dictionary<Bytes32, byte[]> _members;
    readonly Queue<(ulong Frame, ChainDeal Deal)> _challenged = new();
    readonly Queue<Request> _requests = new();
    readonly Genesis _genesis;
    readonly ChainRules _rules;
    MasterLine _pulses;
    ulong _nonce;

    public MarketChain(MarketPopulation population)
    {
        _population = population;
        Bytes32[] keys = [.. Enumerable.Range(0, Members).Select(_ => population.NewKey()).Order()];
        _members = keys.ToDictionary(static key => ChainHashes.AddressOf(key), population.SeedOf);
        var profile = ConsensusProfile.Mainnet with { Market = population.Terms };
        _genesis = new Genesis(profile, keys[0], 0, new byte[] { 1 }, keys[1], 0, keys) { Level = ChainLevel.Market };
        _rules = new ChainRules(_genesis, new ScoreUnitReward(profile.SlotMilliseconds, profile.EmissionDifficulty));
        _pulses = MasterLine.Empty(profile.MasterDifficulty);
        Pulse();
        var first = _rules.First(_pulses);
        Head = first.With(first.State.With(population.ToState()));
    }

    public FrameNode Head { get; private set; }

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
        while (_challenged.TryPeek(out var next) && next.Frame <= Head.State.Final)
        {
            foreach (var proof in answer(_challenged.Dequeue().Deal))
                _requests.Enqueue(Sign(next.Deal.Holder, proof));
        }
        var included = new SortedList<Bytes32, Request>();
        while (included.Count < MarketTerms.ProofsPerFrameMax && _requests.TryDequeue(out var request))
            included.Add(request.RequestHash(), request);
        Pulse();
        var leader = Head.State.Ring.LeaderOrder(Head.Selector)[0].Address;
        var now = Head.Header.Timestamp + TimeSpan.FromMilliseconds(_genesis.Profile.SlotMilliseconds);
        var body = new FrameBody([.. included.Values], []) { Votes = CastVotes() };
        var draft = _rules.Draft(Head, body, leader, _pulses, now).Header;
        var header = draft with { VdfOutput = OutputOf(draft.VdfInput()) };
        return Canonical.ToArray(new Frame(header.Signed(_members[leader]), body));
    }

    /// <summary>What a member does with a received frame, apart from checking its VDF proof.</summary>
    public FrameNode Verify(byte[] bytes)
    {
        var frame = Frame.TryRead(bytes, out var reject);
        Require(reject);
        Require(_rules.CheckHeader(Head, frame!.Header, _pulses, frame.Header.Timestamp).Reject);
        Require(_rules.CheckSignature(Head, frame.Header));
        Require(_rules.TryJoin(Head, frame, _pulses, out var node));
        return node!;
    }

    public void Accept(FrameNode node)
    {
        foreach (var (_, deal) in node.State.Market.Deals.ChangesSince(State.Deals))
        {
            if (deal is { OpenChallenge: not null })
                _challenged.Enqueue((node.Number, deal));
        }
        Head = node;
    }

    static void Require(FrameReject reject)
    {
        if (reject != FrameReject.None)
            throw new InvalidOperationException($"the simulation is void: a frame was rejected with {reject}");
    }

    Request Sign(Bytes32 holder, ProveDeal proof) => new PricedRequest(proof)
        .ToRequest(_genesis.Filter, _nonce++, Head.Number + 96, holder).Signed(_population.SeedOf(holder));

    IReadOnlyList<Vote> CastVotes()
    {
        if (Head.StateForChild(_genesis.Profile).Checkpoints.ToArray() is not [.., var source, var target]
            || source.IsFinal)
            return [];
        var votes = _rules.Votes.Cut(Head, _members.Select(member
            => new Vote(_genesis.Filter, source.At, target.At, member.Key, default).Signed(member.Value)));
        Certificate = new VoterSet(_genesis, SignatureScheme.Ed25519, source.Voters).Certify(votes);
        return votes;
    }

    void Pulse() => _pulses = _pulses.With(
        new MasterFrame(_pulses.Next, default, _pulses.Difficulty, OutputOf(_pulses.NextInput(_genesis.Seed))));

    byte[] OutputOf(Bytes32 input)
    {
        var output = new byte[_genesis.Profile.VdfOutputBytes];
        input.CopyTo(output);
        return output;
    }
}
