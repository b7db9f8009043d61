using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Tests.Chain;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Market;

/// <summary>A client with two nodes: a scripted one, and then the server of a chain with real VDF proofs.</summary>
public sealed class MarketClientTests : IDisposable
{
    static readonly MarketNode Scripted = new(default, ["scripted"]), Honest = new(default, ["honest"]);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly ChainWorld _world = new(1, orderDelay: 2) { HasRealProofs = true };
    readonly IActorRef _server;
    Func<byte[], byte[]>? _script;
    byte[] _last = [];

    public MarketClientTests()
    {
        _world.Genesis = _world.Genesis with { Level = ChainLevel.Market };
        _world.Start();
        _server = Node.System!.ActorOf(MarketServer.Props(_world.Genesis, Node.Identity, Node.Net, Node.Consensus));
        _world.Run(30);
    }

    ChainNode Node => _world.Nodes[0];

    public void Dispose() => _world.Dispose();

    [Fact]
    public void A_request_takes_effect_or_is_refused_with_the_reason()
    {
        var client = Client(Honest);
        var head = Read(client).Value!.Head;

        Assert.Contains("escrow balance", Submit(new WithdrawEscrow(1, 0)), StringComparison.Ordinal);
        Assert.Null(Submit(new MarketVote(7)));
        Assert.False(Read(client).Value!.Head.Totals.IsOpen);
        _world.Run(40);
        Assert.Equal(7UL, Read(client).Value!.Head.Totals.BondPerTiB);

        string? Submit(IRequestBody body) => Node.Wait(() => client.SubmitAsync(
            body, head, Node.Identity.PublicKey, request => request.Signed(Node.Identity.Seed)));
    }

    [Fact]
    public void A_node_that_goes_back_in_time_is_replaced()
    {
        var client = Client(Scripted, Honest);
        Assert.True(Read(client).IsOk);
        var old = _last;
        Assert.IsType<RequestAccepted>(
            Node.Wait(() => _server.Ask<object>(new SubmitOwn(new MarketVote(7), 8), Second)));
        _world.Run(40);
        Assert.True(Read(client).Value!.Head.Totals.IsOpen);
        var calls = 0;
        _script = _ =>
        {
            calls++;
            return old;
        };

        Assert.True(Read(client).Value!.Head.Totals.IsOpen);
        Assert.True(Read(client).IsOk);
        Assert.Equal(1, calls);
    }

    [Fact]
    public void A_node_whose_finality_has_stalled_is_replaced()
    {
        var client = Client(Scripted, Honest);
        var (frame, old) = (Read(client).Value!.Head.Frame, _last);
        _script = _ => old;
        _world.Run(64);

        Assert.Equal(frame, Read(client).Value!.Head.Frame);
        Assert.True(Read(client).Value!.Head.Frame > frame);
    }

    [Fact]
    public void Offers_come_in_pages_and_an_invented_state_fails_the_VDF_proof()
    {
        Assert.True(Read(Client(Honest)).IsOk);
        Assert.True(Canonical.TryRead<MarketAnswer>(_last.AsSpan(1), out var real));
        var random = new SeededBytes(1);
        var offers = Enumerable.Range(0, (2 * MarketQuery.RecordsMax) + 1)
            .Select(_ => new StorageOffer(new Bytes32(random.Next(32)), ["address"], 1, 1, 1))
            .Aggregate(MarketState.None.Offers, (map, offer) => map.With(offer.Key, offer));
        var state = _world.Genesis.FirstState().With(MarketState.None with { Offers = offers });
        var header = real.Balance.Header with { StateRoot = state.StateRoot };
        var invented = new FinalMarket(real.Balance.Certificate, header, state, VoterTrail.None);
        _script = call => invented.Respond((MarketQuery)MarketWire.ReadCall(call)!);
        var trusting = Client(MarketChecker.Trusting(SignatureScheme.Ed25519), [Scripted]);

        Assert.Equal(offers.ToArray(), Node.Wait(() => trusting.OffersAsync()).Value!.Offers);
        Assert.Contains("VDF proof", Read(Client(Scripted)).Failure, StringComparison.Ordinal);
        Assert.Empty(Node.Wait(() => Client(Scripted, Honest).OffersAsync()).Value!.Offers);
    }

    [Theory]
    [InlineData(2_001)]
    [InlineData(20)]
    public void Coins_come_in_pages(int count)
    {
        Assert.True(Read(Client(Honest)).IsOk);
        Assert.True(Canonical.TryRead<MarketAnswer>(_last.AsSpan(1), out var real));
        var (owner, first) = (Node.Identity.Address, _world.Genesis.FirstState());
        var coins = Enumerable.Range(0, count).Select(i => Coin.Of(default, (uint)i, (uint)(1 + (i % 3)), owner, 1));
        var state = first.With(0, first.Shards, first.Ring, first.Scores, first.Seen,
            CoinRules.None.WithAll(coins, static coin => coin.Id));
        var final = new FinalMarket(
            real.Balance.Certificate, real.Balance.Header with { StateRoot = state.StateRoot }, state, VoterTrail.None);
        _script = call => final.Respond((MarketQuery)MarketWire.ReadCall(call)!);
        var client = Client(MarketChecker.Trusting(SignatureScheme.Ed25519), [Scripted]);

        var statement = Node.Wait(() => client.CoinsAsync(owner)).Value!;

        Assert.Equal((count, count), (statement.Coins.Count, statement.Coins.Distinct().Count()));
        Assert.Null(statement.Warning);
    }

    MarketResult<MarketPosition> Read(MarketClient client) => Node.Wait(() => client.AccountAsync(Bytes32.Zero));

    MarketClient Client(params MarketNode[] nodes) => Client(MarketChecker.Real(_world.Genesis), nodes);

    MarketClient Client(MarketChecker checker, MarketNode[] nodes)
        => new(_world.Genesis, () => nodes, SendAsync, checker, () => Clock.Now(Node.System!));

    async Task<MarketResult<byte[]>> SendAsync(MarketNode node, byte[] call, TimeSpan timeout)
    {
        if (node == Scripted && _script is not null)
            return _script(call);
        var received = new RequestReceived(PeerId.FromEd25519(new byte[32]), MarketWire.ProtocolId, call);
        return _last = (await _server.Ask<SendResponse>(received, timeout)).Payload.ToArray();
    }
}
