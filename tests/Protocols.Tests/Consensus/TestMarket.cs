using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>An account or a holder.</summary>
sealed class TestParty(int number)
{
    public byte[] Seed { get; } = number <= byte.MaxValue
        ? TestChain.Fill((byte)number).ToArray() : SHA256.HashData(BitConverter.GetBytes(number));

    public Bytes32 Key => field.IsZero ? field = new(Ed25519.PublicKeyFromSeed(Seed)) : field;

    public Bytes32 Address => ChainHashes.AddressOf(Key);
}

/// <summary>A chain with finality and a market with short periods. Every frame is checked for lost or invented units.
/// </summary>
sealed class TestMarket
{
    public const ulong Bond = MarketTerms.TiB, Price = 1_000 * MarketTerms.TiB, Wealth = 1_000_000_000;
    public const int PieceBytes = 2_048, Period = 32, Term = 4 * Period;

    readonly Dictionary<Bytes32, byte[]> _pieces = [];
    readonly Dictionary<Bytes32, PieceList> _lists = [];
    readonly Random _random = new(1);
    ulong _nonce, _given;
    byte _nextParty = 100;

    public TestMarket(
        bool isOpen = true, int members = 1, bool chargesFees = false, int level = ChainLevel.Market,
        bool isFairLaunch = false)
    {
        var profile = ConsensusProfile.Devnet with { Market = Terms, Validators = Seats, ChargesFees = chargesFees };
        Chain = new TestChain(members, profile: profile with { IsFairLaunch = isFairLaunch }, level: level);
        Head = Chain.First;
        if (isOpen)
            Apply(new TestParty(1), new MarketVote(Bond));
    }

    public static MarketTerms Terms { get; } = new(Period, Term, PieceBytes, 4 * PieceBytes);

    public static ValidatorTerms Seats { get; } = ValidatorTerms.Devnet with { LockFrames = Term };

    /// <summary>Adds what others send to the body of each frame.</summary>
    public Func<FrameBody, FrameBody> Complete { get; set; } = body => body;

    public TestChain Chain { get; }

    public FrameNode Head { get; set; }

    public bool HasFinality { get; set; } = true;

    public MarketState State => Head.State.Market;

    public Escrow EscrowOf(TestParty party) => State.EscrowOf(party.Key);

    public ChainDeal DealOf(TestParty account, TestParty holder) => State.DealOf(account.Key, holder.Key)!;

    /// <summary>A new party with these units in its escrow.</summary>
    public TestParty Party(ulong units = Wealth)
    {
        var party = new TestParty(_nextParty++);
        if (units > 0)
            Apply(party, new FundEscrow(GiveCoin(party, units), party.Address));
        return party;
    }

    public Bytes32 GiveCoin(TestParty party, ulong units)
    {
        var (coin, state) = (Coin.Of(default, (uint)_nonce++, units, party.Address, 0), Head.State);
        state = state.With(
            state.ExecutedUpTo, state.Shards, state.Ring, state.Scores, state.Seen, state.Coins.With(coin.Id, coin));
        Head = new FrameNode(Head.Frame, Head.Selector, state, Head.CumulativeWork, false, Head.MasterOutputY)
        {
            Pending = Head.Pending,
            Headers = Head.Headers,
            Mesh = Head.Mesh,
        };
        _given += units;
        return coin.Id;
    }

    /// <summary>The bond is one unit per byte.</summary>
    public static StorageOffer Offer(TestParty holder, ulong bytes = 1 << 20)
        => new(holder.Key, ["/dns/holder.example/tcp/8336"], bytes, Price, bytes);

    public TestParty Holder(ulong bytes = 1 << 20)
    {
        var holder = Party();
        Apply(holder, Offer(holder, bytes));
        return holder;
    }

    public static SetDeal Limit(TestParty account, TestParty holder, int pieces)
        => new(account.Key, holder.Key, 0, Price, (ulong)pieces * PieceBytes);

    public PieceList List(int pieces)
    {
        var list = PieceList.Empty.With(new PieceChanges([.. Enumerable.Range(0, pieces).Select(_ => NewPiece())], []));
        return _lists[list.Root] = list;
    }

    /// <param name="claimedBytes">A size that the holder cannot prove.</param>
    public CommitManifest Commit(TestParty account, TestParty holder, int pieces, long? claimedBytes = null)
    {
        var list = List(pieces);
        var manifest = new DealManifest(
            default, account.Key, holder.Key, 0, ++_nonce, default, list.Root, list.Count, list.Chunks, list.Bytes);
        if (claimedBytes is { } bytes)
            manifest = manifest with { Chunks = bytes, Bytes = bytes };
        return new CommitManifest(manifest, Ed25519.Sign(account.Seed, manifest.Digest().ToArray()));
    }

    /// <summary>Opens deals that all begin in the same frame.</summary>
    public void Store(TestParty account, params (TestParty Holder, int Pieces)[] deals)
    {
        var opened = Send([.. deals.Select(one => Sign(account, Limit(account, one.Holder, one.Pieces)))]);
        var committed = Send([.. deals.Select(one => Sign(one.Holder, Commit(account, one.Holder, one.Pieces)))]);
        Assert.All(opened.Concat(committed), result => Assert.Equal(RequestResult.Applied, result));
    }

    public PieceProof Open(PieceEntry piece, uint chunk)
    {
        ReadOnlyMemory<byte> bytes = _pieces[piece.Root];
        var rest = bytes[((int)chunk * FrameLimits.ChunkBytesMax)..];
        return new PieceProof(rest[..Math.Min(rest.Length, FrameLimits.ChunkBytesMax)].ToArray(),
            MultiProof.Create(ListRoot.LeafHashes(0, bytes.Span, FrameLimits.ChunkBytesMax), [chunk]));
    }

    /// <summary>Runs until the deal has an open challenge that is final, and returns the answer.</summary>
    public ProveDeal NextProof(TestParty account, TestParty holder)
    {
        RunUntil(() => DealOf(account, holder).OpenChallenge?.Frame <= Head.State.Final);
        return Answer(DealOf(account, holder));
    }

    public ProveDeal Answer(ChainDeal deal)
        => deal.Challenge!.Answer(deal.Account, _lists[deal.Challenge.Content.ListRoot], Open)!;

    /// <summary>These holders answer their next challenges.</summary>
    public void Prove(TestParty account, params TestParty[] holders) => Assert.All(
        Send([.. holders.Select(holder => Sign(holder, NextProof(account, holder)))]),
        result => Assert.Equal(RequestResult.Applied, result));

    /// <param name="signer">By default the account's first key.</param>
    public Voucher VoucherOf(TestParty account, TestParty holder, ulong reads, ulong work = 0, TestParty? signer = null)
        => Voucher.Issue(Chain.Genesis.Filter, DealOf(account, holder), new(reads, work), (signer ?? account).Key,
            digest => Ed25519.Sign((signer ?? account).Seed, digest.ToArray()));

    /// <summary>A winner on the newest checkpoint. Its output is invented.</summary>
    public Ticket Win(TestParty miner)
    {
        var at = Head.State.Checkpoints.Last().At;
        while (true)
        {
            var ticket = new Ticket(at, _nonce++, new byte[132], 0);
            if (ticket.Wins(miner.Key, State.Totals.Tickets!.TargetOf(at.Number)!.Value))
                return ticket.Stamped(miner.Key, TicketTerms.Devnet.StampBits);
        }
    }

    public Request Sign(TestParty signer, IRequestBody body) => new PricedRequest(body)
        .ToRequest(Chain.Genesis.Filter, _nonce++, Head.Number + 100, signer.Key).Signed(signer.Seed);

    public void Apply(TestParty signer, IRequestBody body) => Assert.Equal(RequestResult.Applied, Send(signer, body));

    public RequestResult Send(TestParty signer, IRequestBody body) => Send([Sign(signer, body)])[0];

    /// <summary>Includes the requests in one frame, and returns the results in the order of execution.</summary>
    public RequestResult[] Send(Request[] requests)
    {
        Step(requests);
        var hashes = requests.Select(request => request.RequestHash()).ToHashSet();
        RunUntil(() => Head.Executed.Any(one => hashes.Contains(one.Hash)));
        return [.. Head.Executed.Where(one => hashes.Contains(one.Hash)).Select(one => one.Result)];
    }

    public void Run(int frames)
    {
        for (var i = 0; i < frames; i++)
            Step([]);
    }

    public void RunUntil(Func<bool> isDone)
    {
        for (var i = 0; !isDone(); i++)
        {
            Assert.True(i < 4 * Term, "the condition was not reached");
            Step([]);
        }
    }

    public void Step(IReadOnlyList<Request> requests)
    {
        Chain.Pulse();
        var body = TestChain.Body(requests) with { Votes = HasFinality ? Chain.Votes(Head) : [] };
        Head = Chain.Extend(Head, Complete(body));
        var emitted = Sum([DealPool.Address, ValidatorPool.Address, LaunchShares.TicketsAddress],
            pool => Head.State.Scores.GetValueOrDefault(pool)?.Accrued ?? UInt128.Zero);
        Assert.Equal(emitted + _given, State.Totals.PoolUnits + State.Totals.BurnedUnits
            + Head.State.Validators.Pot.Units + (State.Totals.Tickets?.PotUnits ?? 0)
            + Sum(Head.State.Coins, coin => coin.Amount) + Sum(State.Offers, offer => offer.Bond)
            + Sum(State.Escrows, escrow => escrow.Balance + escrow.FeesPaid));
        Assert.Equal(Sum(State.Deals, deal => deal.Reserve(Terms)), Sum(State.Escrows, escrow => escrow.Reserved));
        Assert.Equal(Sum(State.Deals, deal => deal.Vouchers.Locked), Sum(State.Escrows, one => one.Vouchers.Locked));
        Assert.DoesNotContain(State.Escrows, escrow => escrow.Vouchers.Locked > escrow.Balance);
        Assert.Equal((UInt128)State.Totals.PaidBytes, Sum(State.Deals, deal => deal.PaidBytes));
    }

    static UInt128 Sum<T>(IEnumerable<T> items, Func<T, UInt128> units)
        => items.Aggregate(UInt128.Zero, (sum, item) => checked(sum + units(item)));

    PieceEntry NewPiece()
    {
        var bytes = new byte[PieceBytes];
        _random.NextBytes(bytes);
        var root = ListRoot.OfLeafHashes(ListRoot.LeafHashes(0, bytes, FrameLimits.ChunkBytesMax));
        _pieces[root] = bytes;
        return new PieceEntry(root, bytes.Length);
    }
}
