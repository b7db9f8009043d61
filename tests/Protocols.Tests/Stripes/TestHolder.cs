using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>A holder's cores on a <see cref="TestMarket"/>, with the requests of its accounts.</summary>
sealed class TestHolder
{
    public const int SizeBytes = 16 * TestMarket.PieceBytes;

    static readonly TaggedHash CredentialTag = new("qa/hold/member");

    readonly Random _random = new(1);
    readonly List<IMarketRequest> _outbox = [];

    public TestHolder(ulong units = TestMarket.Wealth, bool chargesFees = false, int level = ChainLevel.Market)
    {
        Chain = new TestMarket(chargesFees: chargesFees, level: level);
        Party = Chain.Party(units);
        Restart();
        Run(8);
    }

    public TestMarket Chain { get; }

    public TestParty Party { get; }

    public MemoryAccountDisks Disks { get; } = new();

    public HolderAccounts Accounts { get; private set; } = null!;

    public HolderMarket Market { get; private set; } = null!;

    public List<string> Warnings { get; } = [];

    /// <summary>While null, the clock keeps pace with the frames.</summary>
    public Instant? StoppedClock { get; set; }

    public Escrow Escrow => Chain.EscrowOf(Party);

    /// <summary>Takes effect at a restart.</summary>
    public TimeSpan TrashTime { get; set; }

    public void Restart()
    {
        var options = new HolderOptions(Party.Key, Party.Seed) { SizeBytes = SizeBytes, TrashTime = TrashTime };
        Accounts = new HolderAccounts(options, Disks, TestMarket.Terms);
        Market = new HolderMarket(Accounts, Chain.Chain.Genesis, _outbox.Add, Warnings.Add);
    }

    /// <summary>Polls before each frame. As in a node's pool, a proof waits until its challenge is final.</summary>
    public void Run(int frames)
    {
        for (var i = 0; i < frames; i++)
        {
            Poll();
            var ready = _outbox.FindAll(request => request is not ProveDeal proof
                || !(Chain.State.DealOf(proof.Account, Party.Key)?.Challenge?.Frame > Chain.Head.State.Final));
            _outbox.RemoveAll(ready.Contains);
            Chain.Step([.. ready.Select(request => Chain.Sign(Party, request))]);
        }
    }

    public void RunUntil(Func<bool> isDone)
    {
        for (var i = 0; !isDone(); i++)
        {
            Assert.True(i < 4 * TestMarket.Term, "the condition was not reached");
            Run(1);
        }
    }

    /// <summary>A new account with a deal that the holder has found.</summary>
    public TestParty Account(int limitPieces = 8, ulong units = TestMarket.Wealth)
    {
        var account = Chain.Party(units);
        Chain.Apply(account, TestMarket.Limit(account, Party, limitPieces));
        Assert.Equal(HolderFault.Unauthorized, Send(account, new HolderRequest.Status(default)));
        Poll();
        return account;
    }

    public HolderCore CoreOf(TestParty account) => Accounts.Find(account.Key)!.Core;

    public PieceEntry Put(TestParty account, HolderFault expected = default, int length = TestMarket.PieceBytes)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        var put = new HolderRequest.Put(StripeCodec.RootOf(bytes), bytes);
        Assert.Equal(expected, Send(account, put));
        return new PieceEntry(put.Root, length);
    }

    /// <summary>Adds new pieces and drops others, in one amendment.</summary>
    public Bytes32[] Store(TestParty account, int count, params Bytes32[] dropped)
    {
        var changes = new PieceChanges([.. Enumerable.Range(0, count).Select(_ => Put(account))], dropped);
        var next = CoreOf(account).Log.Deal.Amend(changes, CredentialOf(account), default).Manifest!;
        var signature = Ed25519.Sign(account.Seed, next.Digest().ToArray());
        Assert.Equal(HolderFault.None, Send(account, new HolderRequest.Amend(changes, next, signature)));
        return [.. changes.Added.Select(static piece => piece.Root)];
    }

    public HolderFault Get(TestParty account, Bytes32 root) => Send(account, new HolderRequest.Get(root, 0, 1));

    public HolderFault Send(TestParty account, HolderRequest request) => Send(account.Key, Encode(account, request));

    public HolderFault Send(Bytes32 from, byte[] request)
        => (HolderFault)Accounts.Begin(from, request, default, out _).RunToEnd().Response.Span[0];

    public byte[] Encode(TestParty account, HolderRequest request, Bytes32? member = null)
        => [.. request.Encode(CredentialOf(account, member)), .. request.Body.Span];

    /// <summary>At epoch 0. By default the account is its own member.</summary>
    HolderCredential CredentialOf(TestParty account, Bytes32? member = null)
    {
        var node = member ?? account.Key;
        byte[] fields = [.. account.Key.ToArray(), .. node.ToArray(), .. Party.Key.ToArray(), 0, 0, 0, 0];
        return new HolderCredential(
            account.Key, node, Party.Key, 0, Ed25519.Sign(account.Seed, CredentialTag.Of(fields).ToArray()));
    }

    void Poll()
    {
        var (state, asked) = (Chain.State, Accounts.Lookups.Take().Union(Disks.Accounts()).ToList());
        var position = new MarketPosition(new MarketHead(Chain.Head.Number, default, state.Summary), Escrow,
            state.OfferOf(Party.Key), [.. state.Deals.Where(deal => asked.Contains(deal.Account))],
            [.. Chain.Head.State.Coins.Where(coin => coin.Owner == Party.Address)]);
        var now = StoppedClock ?? new Instant((long)Chain.Head.Number * TimeSpan.TicksPerSecond);
        Market.Observe(position, asked, now).ForEach(static step => step.RunToEnd());
        Market.Offer(TestMarket.Price, ["/ip4/192.0.2.1/tcp/8670"]);
        foreach (var deal in Accounts.Deals)
            deal.Core.Maintain(new Instant((long)Chain.Head.Number * TimeSpan.TicksPerSecond));
    }
}
