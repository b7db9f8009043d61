using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Validators;

/// <summary>A light client of one chain, whose founder has handed all seats over.</summary>
public sealed class LightClientTests
{
    static readonly OpenMarket Open = Finished();
    static readonly MarketChecker Checker = MarketChecker.Trusting(SignatureScheme.Ed25519);
    static readonly MarketQuery Query = MarketQuery.OfValidators([Open.Holders[0].Address]);
    static readonly SeatTrail Trail = Watch();

    static Genesis Genesis => Open.Market.Chain.Genesis;

    static TimeSpan Lifetime => TrustedCheckpoint.Lifetime(Genesis.Profile);

    static Instant Now => Open.Head.Header.Timestamp;

    static TrustedCheckpoint[] Unexpired
        => [.. Trail.Links.Select(TrustedCheckpoint.Of).Where(static one => !one.IsExpired(Genesis.Profile, Now))];

    [Fact]
    public void The_trail_leads_from_the_genesis_or_any_checkpoint_and_skips_ahead()
    {
        var answer = AnswerAt(Open.Head.Header, Open.Head.State);

        Assert.Contains("too few", Checker.Fault(Genesis, Query, answer, Now), StringComparison.Ordinal);
        Assert.InRange(PathTo(answer, null).Links.Count, 1, Trail.Links.Count / 2);
        Assert.All(Unexpired.Append(null),
            trusted => Assert.Null(Checker.Fault(Genesis, Query, answer, Now, trusted, PathTo(answer, trusted))));
        Assert.Equal(Open.Of(Open.Holders[0]).Key, Assert.Single(answer.ToSeats().Validators).Key);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_history_signed_by_validators_whose_bonds_were_released_is_refused(bool hasCheckpoint)
    {
        var trusted = hasCheckpoint ? TrustedCheckpoint.Of(Trail.Links[^1]) : null;
        var (frames, spacing) = (Genesis.Profile.Validators.LockFrames, Genesis.Profile.MinSpacingMilliseconds);
        var locked = TimeSpan.FromMilliseconds(spacing) * frames;

        Assert.Null(FaultAfter(TimeSpan.FromSeconds(8), 8, Checker));
        Assert.Contains("has expired", FaultAfter(locked, 8, Checker), StringComparison.Ordinal);
        Assert.Contains("has expired", FaultAfter(TimeSpan.Zero, frames, Checker), StringComparison.Ordinal);
        Assert.Equal(hasCheckpoint, FaultAfter(locked, 8, Checker with { AcceptsExpired = true }) is null);

        // The same seats sign a frame that claims to be current.
        string? FaultAfter(TimeSpan time, ulong ahead, MarketChecker checker)
        {
            var header = Open.Head.Header;
            var forged = AnswerAt(
                header with { Number = header.Number + ahead, TimestampMs = (Now + time).UnixMilliseconds },
                Open.Head.State);
            return checker.Fault(Genesis, Query, forged, Now + time, trusted, PathTo(forged, trusted));
        }
    }

    [Fact]
    public void The_founder_cannot_take_a_client_back_and_no_VDF_is_verified_for_it()
    {
        var trusted = TrustedCheckpoint.Of(Trail.Links[^1]);
        var checker = Checker with { IsProved = _ => throw new InvalidOperationException() };
        ValidatorState[] forgeries =
            [ValidatorState.None, Open.State with { Committee = Committee.OfFounders(Genesis.Ring(), 8) }];

        Assert.All(forgeries.Select(Open.Head.State.With), state => Assert.NotNull(checker.Fault(
            Genesis, Query, AnswerAt(Open.Head.Header with { StateRoot = state.StateRoot }, state), Now, trusted)));
    }

    [Fact]
    public void A_node_can_neither_alter_nor_hide_a_validator()
    {
        var (answer, trusted) = (AnswerAt(Open.Head.Header, Open.Head.State), TrustedCheckpoint.Of(Trail.Links[^1]));
        var range = answer.Validators[0];
        MarketAnswer[] altered =
        [
            answer with { Validators = [] },
            answer with { Seats = null },
            answer with { Validators = [range with { Records = [range.Records[0] with { Addresses = ["other"] }] }] },
            answer with { Seats = answer.Seats! with { Committee = new([.. Open.State.Committee.Seats.Reverse()]) } },
        ];

        Assert.All(altered, one => Assert.NotNull(Checker.Fault(Genesis, Query, one, Now, trusted)));
    }

    [Fact]
    public void An_empty_or_unsigned_trail_does_not_displace_an_inherited_one()
    {
        var unsigned = Trail.Links.Select(link => link with { Certificate = Trail.Links[0].Certificate });
        SeatTrail[] sources = [new([.. unsigned]), Trail, SeatTrail.None];

        var merged = sources.Aggregate(
            SeatTrail.None, (own, peer) => own.Inherit(peer, Open.Head.Number, Genesis, SignatureScheme.Ed25519));

        Assert.Equal(Trail.Links, merged.Links);
    }

    [Fact]
    public void An_earlier_release_is_told_to_upgrade()
        => Assert.Contains("upgrade", MarketWire.ReasonOf(
            FinalAt(Open.Head.Header, Open.Head.State).Respond(MarketQuery.OfOffers([]))), StringComparison.Ordinal);

    [Fact]
    public void A_newer_file_overrules_a_learned_checkpoint_and_an_older_one_does_not()
    {
        var (first, second) = (Unexpired[0], Unexpired[1]);
        var trust = new MarketTrust(new MarketFile(Genesis, []), static _ => true);
        Assert.False(trust.IsExpired(Now + (1_000 * Lifetime)));

        trust.Advance(first, Trail.Links[^1], Now);
        trust.Adopt(first, Now);
        trust.Adopt(second with { Filter = Bytes32.Zero }, Now);
        Assert.Equal(Trail.Links[^1].Header.Number, trust.Checkpoint!.At.Number);
        trust.Adopt(second, Now);
        Assert.Equal(second, trust.Checkpoint);
        Assert.True(trust.IsExpired(Now + Lifetime));
    }

    [Fact]
    public void A_file_has_room_for_all_seats_and_refuses_a_broken_checkpoint()
    {
        var file = FinalAt(Open.Head.Header, Open.Head.State)
            .Renew(new MarketFile(new TestChain().Genesis, []), static _ => true);
        file = file with
        {
            Nodes = [.. Enumerable.Repeat(file.Nodes[0], MarketFile.NodesMax)],
            Checkpoint = file.Checkpoint! with { Keys = new Bytes32[ValidatorTerms.SeatsMax] },
        };

        Assert.Equal(
            Canonical.ToArray(file.Checkpoint), Canonical.ToArray(MarketFile.Parse(file.ToJson()).Checkpoint!));
        foreach (var field in (string[])["frame", "selector", "time", "seats"])
        {
            foreach (var value in (string[])["null", "-1", "\"x\"", "[]", "[1]"])
            {
                var json = JsonNode.Parse(file.ToJson())!;
                json["checkpoint"]![field] = JsonNode.Parse(value);
                Assert.Throws<GenesisException>(() => MarketFile.Parse(json.ToJsonString()));
            }
        }
    }

    [Fact]
    public void A_snapshot_needs_most_other_seats_and_more_than_a_third_of_all()
    {
        var (large, small) = (PeerOf(0), PeerOf(1));
        StartPoll[] polls = [new([large, large, large, small, PeerOf(2)]) { Seats = 8 }, new([large]) { Seats = 8 }];

        polls[0].On(small, 256, Bytes32.Zero);
        polls[0].On(PeerOf(2), 256, Bytes32.Zero);
        Assert.Null(polls[0].Agreed);
        Array.ForEach(polls, poll => poll.On(large, 128, Bytes32.Zero));
        Assert.Equal([large], polls[0].Agreed?.Givers);
        Assert.Null(polls[1].Agreed);

        static PeerId PeerOf(int holder) => PeerId.FromEd25519(Open.Holders[holder].Key.ToArray());
    }

    [Theory]
    [InlineData(false, 0UL)]
    [InlineData(true, 100UL)]
    public void Only_a_seat_can_make_a_node_wait_for_a_longer_chain(bool isSeat, ulong behind)
    {
        var sync = new ChainSync(Genesis, 1_024, static count => new byte[count], Open.Market.Chain.Masters);
        var peer = PeerId.FromEd25519((isSeat ? Open.State.Committee.Keys[0] : Open.Account!.Key).ToArray());
        sync.OnReady(Open.Head, [Open.Head]);
        sync.OnPeer(peer);

        sync.OnStatus(peer, sync.Own with { HeadNumber = Open.Head.Number + 100, HeadSelector = Bytes32.Zero });

        Assert.Equal(behind, sync.State.FramesBehind);
    }

    static OpenMarket Finished()
    {
        var open = OpenMarket.HandedOver();
        open.Market.Run(32 - (int)(open.Head.Number % 8));
        return open;
    }

    static SeatTrail Watch()
    {
        var watch = new VoterWatch(Genesis, SignatureScheme.Ed25519);
        foreach (var node in Open.Market.Chain.Made)
            watch.On(node);
        return watch.Seats;
    }

    static SeatTrail PathTo(MarketAnswer answer, TrustedCheckpoint? trusted)
        => MarketChecker.MissingTrail(Genesis, answer, trusted) is var (from, keys, to)
            ? Trail.Between(from, keys, to) : SeatTrail.None;

    static FinalMarket FinalAt(FrameHeader header, ChainState state)
    {
        var voters = new VoterSet(Genesis, SignatureScheme.Ed25519, state.Voters);
        return new FinalMarket(voters.Certify([.. voters.Addresses.Select(voter => new Vote(
                Genesis.Filter, new(header.Number, header.Selector()), new(header.Number + 8, default), voter, default)
            .Signed(Open.Market.Chain.SeedOf(voter)))])!, header, state, VoterTrail.None);
    }

    static MarketAnswer AnswerAt(FrameHeader header, ChainState state)
    {
        Assert.True(Canonical.TryRead<MarketAnswer>(FinalAt(header, state).Respond(Query).AsSpan(1), out var answer));
        return answer;
    }
}
