using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Oblivious;

namespace QuilActors.Protocols.Tests.Oblivious;

public sealed class KeyedLookupTests
{
    static readonly LookupResult Miss = new(ObliviousStatus.Ok);
    static readonly KeyRange Lower = KeyRange.Around(0, 1);
    static readonly KeyRange Upper = KeyRange.Around(ulong.MaxValue, 1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_of_every_length_are_found_and_none_travels_in_the_clear(bool isScanned)
    {
        var counter = new Counter(20, isScanned);
        foreach (var length in (int[])[253, 254, 255, 508, Slots.RecordBytesMax])
            counter.Stored[(ulong)length] = counter.Bytes.Next(length);
        var client = counter.Connect();
        Assert.Equal(isScanned, client.NewHint is not null);
        foreach (var (key, record) in counter.Stored)
        {
            Assert.Equal(record, counter.LookUp(client, key).Record);
            Assert.DoesNotContain(counter.Transcript, said => said.Reply.IndexOf(record.AsSpan(0, 16)) >= 0);
        }
        Assert.Equal(Miss, counter.LookUp(client, 99));
    }

    [Fact]
    public void Any_changes_show_to_the_next_client_without_a_new_main_table()
    {
        var (counter, random) = (new Counter(4), new Random(1));
        var first = counter.Connect();
        for (var step = 0; step < 30; step++)
        {
            var changed = (ulong)random.Next(6);
            counter.Stored[changed] = counter.Bytes.Next(random.Next(1, 600));
            if (random.Next(2) == 0)
                counter.Stored.Remove(changed);
            counter.Server.OnChanged([changed]);
            var client = counter.Connect();
            for (var key = 0ul; key < 6; key++)
                Assert.Equal(counter.Stored.GetValueOrDefault(key), counter.LookUp(client, key).Record);
            Assert.Equal(TableOf(first), TableOf(client));
        }
    }

    [Theory]
    [InlineData(ObliviousLimits.StashKeysMax, true)]
    [InlineData(ObliviousLimits.StashKeysMax + 1, false)]
    public void A_stash_that_runs_over_begins_an_epoch_while_the_old_one_still_answers(int changes, bool isSame)
    {
        var counter = new Counter(0);
        var before = counter.Connect();
        counter.Stored[7] = [7];
        counter.Server.OnChanged([.. Enumerable.Range(0, changes).Select(static key => (ulong)key)]);
        var after = counter.Connect();
        Assert.Equal(isSame, TableOf(before) == TableOf(after));
        Assert.Equal([7], counter.LookUp(after, 7).Record);
        Assert.Equal(Miss, counter.LookUp(before, 7));
    }

    [Fact]
    public void Writes_that_outrun_every_building_leave_nobody_waiting()
    {
        var counter = new Counter(3);
        counter.Line = (_, reply) =>
        {
            Assert.InRange(counter.Transcript.Count, 0, 10);
            counter.Server.OnChanged(null);
            return reply;
        };
        Assert.True(counter.Connect().IsBehind);
    }

    [Fact]
    public void A_table_too_large_is_refused_and_its_halves_take_turns_in_memory()
    {
        var counter = new Counter(0, isScanned: true, new() { TableBytesMax = 2 << 20 });
        (counter.Stored[0], counter.Stored[ulong.MaxValue], counter.Stored[1ul << 62]) = ([1], [2], new byte[300]);
        Assert.Equal(ObliviousStatus.TooLarge, counter.Talk(new KeyedClient(Lower, counter.Bytes.Next)));
        var first = counter.Connect(KeyRange.Around(0, 2));
        Assert.Equal(ObliviousStatus.Busy, counter.Talk(new KeyedClient(Upper, counter.Bytes.Next)));
        Assert.Equal([1], counter.LookUp(first, 0).Record);
        counter.Now += TimeSpan.FromSeconds(5);
        Assert.Equal([2], counter.LookUp(counter.Connect(Upper), ulong.MaxValue).Record);
        Assert.Equal(ObliviousStatus.Stale, counter.LookUp(first, 0).Status);
    }

    [Fact]
    public void The_quota_comes_back_with_time()
    {
        var counter = new Counter(0, limits: new() { LookupsAtOnce = 2, LookupsPerHour = 60 });
        var client = counter.Connect();
        foreach (var (minutes, allowed) in ((int, int)[])[(0, 2), (1, 1), (30, 2)])
        {
            counter.Now += TimeSpan.FromMinutes(minutes);
            Assert.Equal(allowed, Enumerable.Range(0, 4).Count(_ => counter.LookUp(client, 0) == Miss));
        }
    }

    [Fact]
    public void A_kept_hint_is_used_only_if_it_fits()
    {
        var counter = new Counter(3, isScanned: true);
        var hint = counter.Connect().NewHint!;
        foreach (var kept in (byte[][])[hint, hint[1..], new byte[hint.Length]])
        {
            var client = new KeyedClient(KeyRange.All, counter.Bytes.Next) { KeptHint = () => kept };
            Assert.Equal(ObliviousStatus.Ok, counter.Talk(client));
            Assert.Equal(kept == hint, client.NewHint is null);
            Assert.Equal(counter.Stored[1], counter.LookUp(client, 1).Record);
        }
    }

    [Theory]
    [InlineData(0x00)]
    [InlineData(0xff)]
    public void The_neutral_point_and_what_is_no_point_are_not_evaluated(byte filling)
    {
        var counter = new Counter(1);
        var lookup = counter.Connect().Ask(0);
        lookup.Request.AsSpan(Exchange.HeadBytes).Fill(filling);
        Assert.Equal(ObliviousStatus.Malformed, lookup.Open(counter.Send(lookup.Request)).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damaged_messages_throw_nowhere_and_give_no_wrong_answer(bool isScanned)
    {
        var (counter, random, failures) = (new Counter(2, isScanned), new Random(1), 0);
        counter.LookUp(counter.Connect(), 0);
        byte[][] requests = [.. counter.Transcript.Select(static said => said.Request).DistinctBy(static r => r[1])];
        for (var trial = 0; trial < 240; trial++)
        {
            counter.Transcript.Clear();
            counter.Line = (kind, reply) => (int)kind == 1 + trial % 3 ? Damaged(reply) : reply;
            var client = new KeyedClient(KeyRange.All, counter.Bytes.Next);
            if (counter.Talk(client) == ObliviousStatus.Ok
                && counter.LookUp(client, 0) is { Status: ObliviousStatus.Ok } result)
                Assert.Equal(counter.Stored[0], result.Record);
            else
                failures++;
            Assert.NotEmpty(counter.Server.Answer(Damaged(requests[trial % 3]), counter.Now));
        }
        Assert.InRange(failures, 180, 240);

        byte[] Damaged(byte[] message)
        {
            var at = random.Next(Math.Min(message.Length, random.Next(2) == 0 ? 110 : int.MaxValue));
            return random.Next(3) == 0 ? message[..at] : [.. message[..at], (byte)~message[at], .. message[(at + 1)..]];
        }
    }

    [Theory]
    [InlineData(1, 500, false)]
    [InlineData(1, 60_000, true)]
    [InlineData(500, 1, true)]
    public void Atoms_that_do_not_fit_a_record_say_so(int atoms, int letters, bool isTruncated)
    {
        var sheet = new AtomSheet(new string('a', 64), "vertex", "t", 1, [new("p", new string('€', letters))], 0);
        var record = AtomSheet.Pack([.. Enumerable.Repeat(sheet, atoms)]);
        Assert.InRange(record.Length, 1, Slots.RecordBytesMax);
        var read = AtomSheet.Unpack(record)![0];
        Assert.Equal((isTruncated, isTruncated), (read.Truncated, read.Properties[0] != sheet.Properties[0]));
    }

    static string TableOf(KeyedClient client) => Convert.ToHexString(client.Ask(0).Request, 0, Exchange.HeadBytes);
}
