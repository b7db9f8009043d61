using System.Net;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Formats;

/// <summary>Pins the binary formats. See tests/Samples/Formats.</summary>
public sealed class GoldenBinaryTests
{
    static readonly GoldenFile Golden = new("binary");

    /// <summary>Values, or their bytes, that QUIL_UPDATE_SNAPSHOTS=1 appends to the samples. Give each field a
    /// different value. An entry can be removed once it is stored.</summary>
    static readonly (string Format, object Value)[] Additions =
    [
        ("1001:logs.batch/1", new LogBatch(new(default, 1, SeriesKind.Samples), "n1", 2, 3, [4]) { Offset = 5 }),
        ("logs.lines", new AppLogEntry[]
        {
            new(1, 2, "", 3, "text", null),
            new(4, 5, "call", 6, "é", new("GET /", CallOutcome.Trap, "detail", TimeSpan.FromSeconds(7), 8, 9, 500)),
        }),
        ("holder.payouts", PayoutLog.Empty.Observe(new(
            new(8, new(9), MarketState.None.Summary) { Chain = new(1) },
            new(default) { RentEarned = 2, EmissionEarned = 7, Vouchers = new(3, 4, 0, 0, 0, 0) }, null,
            [new(default, default, 0, 0, 0) { Challenge = new(6, default, default, default, true) }], [])
        { Validator = new(default, default, []) { Pay = new() { ForVotes = new(0, 5) } } }, MarketTerms.Devnet)),
        ("logs.requests", new RequestSummary(1, 2, 3, 4, [5, 0, 6], [new("GET /:id", 7, 8, 9, 10)])),
        ("logs.sample", new AppSample(1, 2, 3, 4, 5, 6, 7, 8).Encode()),
        ("app.object-list", CompressedList.Encode([new("db/a", 2, false), new("db/b", 3, true)])),
        ("app.object-list/2", Protocols.Services.Apps.ObjectList.EncodePlain([new("db/a", 2, true)])),
        ("catalog.amendment", new AmendmentIntent(Bytes32.Zero, Bytes32.Zero, 1, 2, default) { IsProvisional = true }),
        ("catalog.checkpoint", new TrustedCheckpoint(default, new(8, default), new(2), [Bytes32.Zero])
        { Origin = new(1), Nodes = [Multiaddr.Tcp(IPAddress.Loopback, 1, PeerId.FromEd25519(new byte[32]))] }),
        ("1001:qa.voters.seats/1", new OpenTrail(VoterTrail.None, new([new(
            new(default, new(8, default), new(16, default), new byte[] { 0x80 }, [new byte[64]]),
            new(default, 8, default, 1, 2, 3, default, default, default, default, default, default, default,
                new byte[132], new byte[64]),
            new(new([new Seat(default, default, false)]), new(new(4, 5, 6), default, default, default),
                default, default, default))], 7))),
        ("1001:hg.snapshot.page/1", SnapshotPage.Of(new([new(default, 1, default)], 2, default, OpSequence.Of([])))),
        ("1001:hg.snapshot/1", new PagedSnapshot([(3, Hashes.Sha256([4])), (5, Hashes.Sha256([6]))])),
        ("recovery.segment", new RecoverySegment { Omitted = { "docs/a" }, Removed = { 1, 2 } }),
        ("1001:qa.penalties/1", new PenaltyRecord(
            7, new(1), [new(PeerId.FromEd25519(new byte[32]), PenaltyKind.InvalidMessages, "topic", 2.5, 0.75)])),
        ("market.ReleaseAllowance", Canonical.ToArray(new PricedRequest(new ReleaseAllowance(
            Hashes.Sha256([1]), Hashes.Sha256([2]), 3, 4)).ToRequest(default, 0, 5, default).Signed(new byte[32]))),
        ("1001:wallet.orders.2", SampleOrders()),
        ("keys.object", Protocols.Files.Objects.ObjectKey.Wrap(
            Protocols.Files.Objects.ObjectKey.WrappingKey(SampleKeys.Rotate().Newest.Span, default),
            default, new byte[32], new byte[12])),
        ("coins.pay", new Pay([Hashes.Sha256([1])], [new(Hashes.Sha256([2]), 3), new(Hashes.Sha256([4]), 5)])),
        ("market.Ticket", Canonical.ToArray(new PricedRequest(new Ticket(new(8, Hashes.Sha256([1])), 2, new byte[4], 3))
            .ToRequest(default, 0, 5, default).Signed(new byte[32]))),
        ("market.escrow", new Escrow(Hashes.Sha256([1])) { Tickets = new(2, 3, [(4, 5)]) }),
        ("market.totals", new MarketTotals
        {
            BondPerTiB = 1,
            Tickets = new() { PotUnits = 2, Paid = 3, PaidUnits = 4, Surplus = 5, Targets = [(8, 6)] },
        }),
        ("market.totals", new MarketTotals { Tickets = new() { Targets = [(8, 6)], RecentUnits = 7 } }),
        ("catalog.fence", AccountFence.OfMarket),
        ("relay.head", SampleHead()),
        ("relay.segment", SampleHead().Tail.ToArray()),
        ("database.round", new DatabaseRound(new("shop", 1, 2), new(
            new(3, 4, new(512, 5, 6)), 1, PageChunk.Encode([2], [7, .. new byte[511]]), new("db/", 8, 9))).Encode()),
        ("volume.round", new DatabaseRound(new("shop", 1, 2), new(
            new(3, 4, new VolumeState(5L << 30, 6, 7).ToImage()), 8, [9], new("db/", 10, 11)))),
        ("volume.round", new DatabaseRound(new("shop", 1, 2), new(
            new(3, 4, new VolumeState(5L << 30, 6, 7).ToImage()), 8, [9], new("db/", 10, 11))
        { BulkMap = [12, 2] })),
        ("deal.state", new DealState(TimeSpan.FromHours(2), Bytes32.Zero, 7, TimeSpan.FromHours(1))),
        ("catalog.holder", new HolderRecord(Bytes32.Zero, "attic", ["/ip4/127.0.0.1/tcp/1"], "home", SizeBytes: 2)),
    ];

    static SpaceHead SampleHead()
    {
        var (entry, now) = (SampleSpace.Named("relay", "club").Epoch(null), Instant.FromUnixMilliseconds(1));
        var head = SpaceHead.None.Append(entry, 0).WithPart(Hashes.Sha256([2]), 3, now)
            .WithWelcome(RelayKeys.DigestOf(Hashes.Sha256([4])), Hashes.Sha256([5]), 6, isPermanent: false, now);
        head = head with { OverdrawnBytes = 12, Names = ["name"] };
        return head with { Version = 7, Generation = 8, ChangedMs = 9, DataBytes = 11, TrimmedBytes = 10 };
    }

    static OrderBook SampleOrders()
    {
        var (book, owner) = (new OrderBook { HasCoinIds = true }, Hashes.Sha256([4]));
        book.Mark = new(1, 2, 3);
        book.Bind(Hashes.Sha256([5]), owner);
        book.Add(OrderGoal.Pay(Hashes.Sha256([6]), 7), new(8)).SignBy = new(9);
        book.Add(OrderGoal.Submit(new(new Split(Hashes.Sha256([10]), [11, 12]))), new(13));
        var funds = new Funds(owner, [Coin.Of(default, 14, 1_000_000, owner, 15)], new(160_000, 0)) { CanPay = true };
        book.Advance(new(18, 17, 16, funds, new Dictionary<Bytes32, Outcome>()),
            static request => request.Signed(new byte[32]), new(8));
        return book;
    }

    [Fact]
    public void Every_sample_is_read_and_written_as_before() => Assert.All(Golden.Read(), samples =>
    {
        Assert.True(BinaryFormats.All.TryGetValue(samples.Key, out var format), $"nothing reads {samples.Key}");
        foreach (var sample in samples)
        {
            var read = format.Read(Convert.FromBase64String($"{sample["bytes"]}"));
            // This property told an order book's format, and was no part of its bytes.
            if (read is OrderBook)
                sample["value"]!.AsObject().Remove("IsExtended");
            JsonAssert.Contains(sample["value"], FieldValues.Of(read), samples.Key);
            if (format.Write(read) is not { } written)
                continue;
            var again = format.SampleOf(written);
            foreach (var part in format.IsExact ? ["value", "bytes"] : (string[])["value"])
                JsonAssert.Contains(sample[part], again[part], $"rewritten {part} of {samples.Key}");
        }
    });

    [Fact]
    public void Every_format_has_a_sample()
    {
        foreach (var (name, value) in GoldenFile.IsUpdating ? Additions : [])
        {
            var format = BinaryFormats.All[name];
            var sample = format.SampleOf(value as byte[] ?? format.Write(value)!);
            if (!Golden.Read()[name].Any(stored => $"{stored["bytes"]}" == $"{sample["bytes"]}"))
                Golden.Append(name, sample);
        }
        var missing = BinaryFormats.All.Keys.Except(Golden.Read().Select(samples => samples.Key)).ToList();
        Assert.True(missing.Count == 0,
            $"add {string.Join(", ", missing)} to {nameof(Additions)}, and run with QUIL_UPDATE_SNAPSHOTS=1");
    }
}
