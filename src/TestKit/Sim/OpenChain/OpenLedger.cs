using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.OpenChain;

sealed record SimKey(byte[] Seed, Bytes32 Public, Bytes32 Address);

/// <summary>The genesis, rules and keys of a simulated market with one founder. The profile is <c>devnet</c> with more
/// seats, a faster rotation, and seeds of two steps.</summary>
sealed class OpenLedger
{
    public const int Seats = 14;

    public const ulong Bond = 1_000_000;

    const int ChunkBytes = 32;

    readonly SimRandom _random;
    readonly byte[] _chunk = new byte[ChunkBytes];
    readonly PieceList _pieces;
    PulseWindow _pulses;
    ulong _nonce;

    public OpenLedger(SimRandom random, Instant start)
    {
        _random = random;
        (Founder, Account) = (NewKey(), NewKey());
        var profile = ConsensusProfile.Devnet with
        {
            Validators = ValidatorTerms.Devnet with { Seats = Seats, RotationFrames = 32 },
            Seeds = SeedTerms.Devnet with { Steps = 2 },
        };
        Genesis = new Genesis(profile, Account.Address, start.UnixMilliseconds, _chunk, default, 0, [Founder.Public])
        {
            Level = ChainLevel.Highest,
        };
        Rules = new ChainRules(
            Genesis, new ScoreUnitReward(profile.SlotMilliseconds, profile.EmissionDifficulty), Signatures);
        _pulses = PulseWindow.Empty(profile.MasterDifficulty);
        _pieces = PieceList.Empty.With(new PieceChanges([new(ListRoot.LeafHash(0, _chunk), ChunkBytes)], []));
    }

    public static IReadOnlyList<string> Addresses { get; } = ["/ip4/127.0.0.1/tcp/1"];

    public SimSignatures Signatures { get; } = new();

    public SimKey Founder { get; }

    /// <summary>Has a deal with each holder.</summary>
    public SimKey Account { get; }

    public Genesis Genesis { get; }

    public ChainRules Rules { get; }

    public ConsensusProfile Profile => Genesis.Profile;

    public SimKey NewKey()
    {
        var seed = _random.Bytes(Bytes32.Length);
        var key = new OpSigner(seed).PublicKey;
        Signatures.Register(key, seed);
        return new SimKey(seed, key, ChainHashes.AddressOf(key));
    }

    /// <summary>Pulses cannot fork, so all nodes share one clock.</summary>
    public PulseWindow PulsesAt(TimeSpan time)
    {
        while (_pulses.Next <= time.TotalMilliseconds / Profile.PulseMilliseconds)
        {
            var output = Prove(_pulses.NextInput(Genesis.Seed));
            _pulses = _pulses.With(new MasterFrame(_pulses.Next, default, _pulses.Difficulty, output));
        }
        return _pulses;
    }

    /// <summary>Stands in for a VDF.</summary>
    public byte[] Prove(Bytes32 input)
    {
        var output = new byte[Profile.VdfOutputBytes];
        input.CopyTo(output);
        return output;
    }

    public bool IsProof(Bytes32 input, ReadOnlyMemory<byte> output) => output.Span.SequenceEqual(Prove(input));

    public Request Sign(IRequestBody body, SimKey signer, ulong expires)
        => new PricedRequest(body).ToRequest(Genesis.Filter, _nonce++, expires, signer.Public).Signed(signer.Seed);

    public ProveDeal Answer(DealChallenge challenge) => challenge.Answer(
        Account.Public, _pieces, (piece, chunk) => new PieceProof(_chunk, MultiProof.Create([piece.Root], [chunk])))!;

    /// <summary>Frame 0, in which each holder has a coin, a bonded offer and a deal.</summary>
    public FrameNode First(IReadOnlyList<SimKey> holders)
    {
        var market = (MarketState.None with { Totals = new MarketTotals { BondPerTiB = Bond } })
            .With(new Escrow(Account.Address) { Funded = Emission.UnitsPerQuil });
        var coins = CoinRules.None;
        foreach (var (index, holder) in holders.Index())
        {
            var offer = new StorageOffer(holder.Public, Addresses, MarketTerms.TiB, MarketTerms.TiB, Bond);
            var deal = new ChainDeal(Account.Public, holder.Public, offer.Price, Profile.Market.Deposit(Bond), 0)
            {
                LimitBytes = ChunkBytes,
                Content = new DealContent(1, _pieces.Root, _pieces.Chunks, ChunkBytes),
                Due = Profile.Validators.NoticeFrames + (ulong)index,
            };
            market = (market with { Offers = market.Offers.With(offer.Key, offer) })
                .With(new Escrow(holder.Address) { Funded = Bond, Bond = Bond }).With(deal, Profile.Market);
            var coin = Coin.Of(holder.Address, 0, Bond, holder.Address, 0);
            coins = coins.With(coin.Id, coin);
        }
        var first = Rules.First(PulsesAt(TimeSpan.Zero));
        var state = first.State;
        return first.With(state.With(0, state.Shards, state.Ring, state.Scores, state.Seen, coins).With(market));
    }

    /// <summary>The same frame as if the handover were over: the validators have power, and the seats in turn.
    /// </summary>
    public FrameNode HandedOver(FrameNode first, IReadOnlyList<(SimKey Holder, SimKey Signer)> validators)
    {
        var state = ValidatorState.None with
        {
            Opening = new Opening(Bond, Bond, OpensAt: 1),
            Committee = Committee.OfFounders(first.State.Ring, Seats),
            Rotation = Rotation.Of(Seats),
        };
        foreach (var (holder, signer) in validators)
        {
            var stake = new Stake { Bond = Bond, ProvedAt = 1 };
            state = state.With(new Validator(holder.Address, signer.Public, Addresses).With(stake, 0))
                .With(new SigningKey(signer.Public, holder.Address));
        }
        var seating = new Recovery(Genesis.Filter, 0, [.. validators.Select(static one => one.Signer.Public)]);
        state = new SeatChanges(0, Profile.Validators).Recover(state, seating, first.State.Ring);
        return first.With(first.State.With(state));
    }
}
