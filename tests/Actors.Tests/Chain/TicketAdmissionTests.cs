using System.Net;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Three members after a fair launch, whose verifiers take as long as those of a secure network.</summary>
public sealed class TicketAdmissionTests : IDisposable
{
    static readonly TimeSpan Check = TimeSpan.FromMilliseconds(160);

    readonly ChainWorld _world = new(3, change: static profile => profile with { IsFairLaunch = true })
    { CheckTime = Check };
    readonly Dictionary<Bytes32, object> _answers = [];
    readonly IActorRef _submitter;
    readonly TicketRound _round;
    (FrameHeader Header, ChainState State)? _final;
    int _keys;

    public TicketAdmissionTests()
    {
        _world.Genesis = _world.Genesis with { Level = ChainLevel.Highest };
        _world.Start();
        _submitter = Node.System!.ActorOf(NodeProps.Of(() => new Submitter(_answers)));
        Assert.True(_world.Run(30, () => Node.Head > 2));
        foreach (var member in _world.Nodes)
            Node.Ask<RequestAccepted>(new SubmitRequest(Signed(new MarketVote(1 << 20), member.Identity.Seed)));
        Assert.True(_world.Run(90, () => Final()?.State.Market.IsOpen == true));
        var (header, state) = Final()!.Value;
        _round = new MarketHead(header.Number, header.Timestamp, state.Market.Summary) { Selector = header.Selector() }
            .TicketRound(_world.Profile.Tickets)!;
    }

    ChainNode Node => _world.Nodes[0];

    public void Dispose() => _world.Dispose();

    [Fact]
    public void A_flood_of_forgeries_delays_neither_frames_nor_other_tickets_and_is_not_relayed()
    {
        var (head, honest, forged) = (Node.Head, new List<Request>(), new List<Request>());
        _world.Run(10);
        (head, var quietFrames) = (Node.Head, Node.Head - head);
        for (var second = 0; second < 10; second++)
        {
            forged.AddRange(Enumerable.Range(0, 30).Select(i => Submit(Make(isForged: true), $"203.0.113.{i}")));
            honest.Add(Submit(Make(), $"198.51.{second}.1"));
            _world.Run(0.5);
            Assert.IsType<RequestAccepted>(_answers.GetValueOrDefault(honest[^1].RequestHash()));
            _world.Run(0.5);
        }
        Assert.InRange(Node.Head - head, quietFrames - 1, quietFrames + 1);

        Assert.True(_world.Run(60, () => Final()!.Value.State.Market.Totals.Tickets!.Paid == 10));
        Assert.All(forged, ticket => Assert.IsType<RequestRefused>(_answers[ticket.RequestHash()]));
        Assert.Empty(_world.Rejects);
    }

    [Fact]
    public void A_forgery_in_gossip_is_rejected_once_and_uses_up_only_its_senders_budget()
    {
        foreach (var sender in (int[])[2, 2, 2, 1])
        {
            var request = Make(isForged: sender == 2);
            _world.Nodes[sender].Topics.Tell(
                new Publish(TopicNames.Requests(_world.Genesis), Canonical.ToArray(request)), ActorRefs.Nobody);
        }

        Assert.True(_world.Run(60, () => Final()!.Value.State.Market.Totals.Tickets!.Paid == 1));
        Assert.Equal(["n1", "n2"], _world.Rejects.Select(static line => line[..2]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_ticket_that_fails_a_cheap_check_costs_no_verification()
    {
        var seed = SHA256.HashData([1]);
        var winner = WinnerOf(seed, ChainWorld.TokenSecret);
        var key = new Bytes32(Ed25519.PublicKeyFromSeed(seed));
        var bits = _world.Profile.Tickets.StampBits;
        Ticket[] faulty =
        [
            Enumerable.Range(1, 9).Select(i => winner with { Stamp = winner.Stamp + (ulong)i })
                .First(one => !one.HasStamp(key, bits)),
            (winner with { Checkpoint = new(_round.Checkpoint.Number, key) }).Stamped(key, bits),
            Enumerable.Range(1, 9).Select(i => winner with { Counter = winner.Counter + (ulong)i })
                .First(one => !one.Wins(key, _round.Target)).Stamped(key, bits),
        ];
        foreach (var ticket in faulty)
            Submit(Signed(ticket, seed), "203.0.113.1");

        _world.Run(Check.TotalSeconds / 2);
        Assert.Equal(3, _answers.Values.OfType<RequestRefused>().Count());
        Node.Ask<RequestAccepted>(new SubmitRequest(Signed(winner, seed)));
    }

    (FrameHeader Header, ChainState State)? Final()
        => Node.Ask<FinalProof>(GetFinalProof.Instance).Certificate is { } certificate
            && Node.Ask<LightRead>(new GetLight(Bytes32.Zero, certificate)).Final is { } final
            ? _final = (final.Header, final.State) : _final;

    /// <summary>Each has a key of its own. A forgery passes all checks but that of its proof.</summary>
    Request Make(bool isForged = false)
    {
        var seed = SHA256.HashData(BitConverter.GetBytes(++_keys));
        return Signed(WinnerOf(seed, isForged ? [2] : ChainWorld.TokenSecret), seed);
    }

    Ticket WinnerOf(byte[] seed, byte[] secret)
    {
        var key = new Bytes32(Ed25519.PublicKeyFromSeed(seed));
        return Enumerable.Range(0, int.MaxValue).Select(counter => new TicketTry(key, _round, (ulong)counter))
            .Select(attempt => SimTicketWorker.WinnerOf(attempt, secret, _world.Profile)).OfType<Ticket>().First();
    }

    Request Signed(IRequestBody body, ReadOnlyMemory<byte> seed) => new PricedRequest(body)
        .ToRequest(_world.Genesis.Filter, 0, 500, new Bytes32(Ed25519.PublicKeyFromSeed(seed.Span))).Signed(seed);

    Request Submit(Request request, string host)
    {
        var from = PeerOrigin.Of(
            PeerId.FromEd25519(request.PublicKey.ToArray()), Multiaddr.Tcp(IPAddress.Parse(host), 1));
        Node.Consensus.Tell(new SubmitRequest(request) { From = from }, _submitter);
        return request;
    }

    sealed class Submitter : ReceiveActor
    {
        public Submitter(Dictionary<Bytes32, object> answers)
        {
            Receive<RequestAccepted>(answer => answers.Add(answer.RequestHash, answer));
            Receive<RequestRefused>(answer => answers.Add(answer.RequestHash, answer));
        }
    }
}
