using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Lookups;

public sealed class PageLookupTests
{
    static readonly PageTable Whole = Build(Records(300));
    static readonly PageTable Scanned = Build(Records(100_000));

    readonly SeededBytes _random = new(1);
    readonly List<(byte[] Request, byte[] Reply)> _transcript = [];

    (int, int)[] Sizes => [.. _transcript.Select(static said => (said.Request.Length, said.Reply.Length))];

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Transcripts_for_a_short_value_a_long_value_and_a_missing_key_have_equal_sizes_and_counts(bool isScanned)
    {
        var table = isScanned ? Scanned : Whole;
        Assert.Equal(isScanned, table.Layout.IsScanned);
        Assert.Equal(ValueOf(1), LookUp(table, null, 1).Open(0).Record);
        var sizes = Sizes;
        Assert.Equal(ValueOf(7), LookUp(table, null, 7).Open(0).Record);
        Assert.Equal(sizes, Sizes);
        Assert.Equal(new LookupResult(ObliviousStatus.Ok), LookUp(table, null, -1).Open(0));
        Assert.Equal(sizes, Sizes);
    }

    [Fact]
    public void Among_100000_records_a_further_lookup_is_one_fresh_query()
    {
        var cached = LookUp(Scanned, null, 5).Download!;
        var first = _transcript[^1].Request;
        Assert.InRange(cached.Bytes.Length, 1, 3 << 20);
        Assert.Equal(ValueOf(5), LookUp(Scanned, cached, 5).Open(0).Record);
        Assert.Equal(2, _transcript.Count);
        Assert.InRange(first.Length, 1, 100_000);
        Assert.NotEqual(first, _transcript[^1].Request);
        Assert.Equal(ValueOf(5), LookUp(Whole, cached, 5).Open(0).Record);
    }

    [Fact]
    public void Three_names_take_four_queries_and_reach_the_first_and_last_page()
    {
        var all = Enumerable.Range(0, 100_000).ToArray();
        int[] keys = [all.MinBy(NameOf), all.MaxBy(NameOf), 0];
        var client = LookUp(Scanned, null, keys);
        Assert.Equal(4, _transcript.Count(static said => said.Request[1] == (byte)RequestKind.Lookup));
        Assert.All(keys.Index(), key => Assert.Equal(ValueOf(key.Item), client.Open(key.Index).Record));
    }

    [Theory]
    [InlineData(0), InlineData(1), InlineData(300)]
    public void Every_record_is_found_and_no_other(int count)
    {
        var client = LookUp(Build(Records(count)), null, [.. Enumerable.Range(0, count + 1)]);
        Assert.All(Enumerable.Range(0, count), key => Assert.Equal(ValueOf(key), client.Open(key).Record));
        Assert.Equal(new LookupResult(ObliviousStatus.Ok), client.Open(count));
    }

    [Fact]
    public void Names_with_equal_hashes_keep_their_own_values()
    {
        PageRecord[] records = [.. Enumerable.Range(0, 3)
            .Select(i => new PageRecord(new Bytes32([.. new byte[31], (byte)i]), _random.Next(200)))];
        var client = new PageClient([.. records.Select(static record => record.Name)], null, _random.Next);
        Assert.Equal(ObliviousStatus.Ok, Talk(Build(records), client));
        Assert.All(records.Index(), one => Assert.Equal(one.Item.Value, client.Open(one.Index).Record));
    }

    [Fact]
    public void The_order_of_the_records_does_not_change_the_table()
        => Assert.Equal(Whole.Layout, Build(Records(300).Reverse()).Layout);

    [Fact]
    public void Damage_is_an_error_and_not_a_missing_key()
    {
        var client = new PageClient([NameOf(1)], null, _random.Next);
        Assert.Equal(ObliviousStatus.CheckFailed, Talk(Whole, client, RequestKind.Fetch));
        Assert.Null(client.Download);
        client = new PageClient([NameOf(1)], null, _random.Next);
        Assert.Equal(ObliviousStatus.Ok, Talk(Scanned, client, RequestKind.Lookup));
        Assert.Equal(ObliviousStatus.CheckFailed, client.Open(0).Status);
    }

    [Theory]
    [InlineData(0, 256), InlineData(1, -1), InlineData(1 << 16, 1 << 16), InlineData(int.MaxValue, 1)]
    public void A_client_refuses_an_impossible_layout(int pages, int pageBytes)
    {
        var layout = Fields.Join(new PageLayout(Bytes32.Zero, pages, pageBytes).Write);
        Assert.Equal(ObliviousStatus.Malformed,
            new PageClient([], null, _random.Next).Take([0, .. layout, .. new byte[Bytes32.Length]]));
    }

    [Fact]
    public void A_server_refuses_malformed_requests_and_oversized_tables()
    {
        Assert.Throws<GraphException>(static () => PageRequest.Parse([1, 1]));
        byte[] body = [255, 255, 255, 255];
        foreach (var kind in new[] { RequestKind.Fetch, RequestKind.Lookup })
            Assert.Equal((byte)ObliviousStatus.Malformed, Scanned.Answer(new(kind, Scanned.Layout.Id, body))[0]);
        var value = new byte[1 << 20];
        var records = Enumerable.Range(0, 128).Select(key => new PageRecord(NameOf(key), value));
        Assert.Equal(GraphFault.TooLarge, Assert.Throws<GraphException>(() => Build(records)).Fault);
    }

    static Bytes32 NameOf(int key) => PageRecord.NameOf($"key {key}");

    static byte[] ValueOf(int key) => [.. Enumerable.Repeat((byte)key, key == 7 ? 400 : key % 20)];

    static IEnumerable<PageRecord> Records(int count)
        => Enumerable.Range(0, count).Select(static key => new PageRecord(NameOf(key), ValueOf(key)));

    static PageTable Build(IEnumerable<PageRecord> records) => new(new PagePacking(records), static () => { });

    PageClient LookUp(PageTable table, PageDownload? cached, params int[] keys)
    {
        var client = new PageClient([.. keys.Select(NameOf)], cached, _random.Next);
        Assert.Equal(ObliviousStatus.Ok, Talk(table, client));
        return client;
    }

    ObliviousStatus Talk(PageTable table, PageClient client, RequestKind? damaged = null)
    {
        _transcript.Clear();
        var status = ObliviousStatus.Ok;
        while (status == ObliviousStatus.Ok && client.Request is { } request)
        {
            var reply = table.Answer(PageRequest.Parse(request));
            if ((RequestKind)request[1] == damaged)
                reply[^1] ^= 0x40;
            _transcript.Add((request, reply));
            status = client.Take(reply);
        }
        return status;
    }
}
