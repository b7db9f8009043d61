using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Oblivious;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Oblivious;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Oblivious;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Oblivious;

public sealed class LookupsTests : VirtualTest
{
    [Fact]
    public void Nothing_happens_before_the_first_question_few_wait_and_idle_tables_go()
    {
        var (shards, bytes) = (CreateTestProbe(), new SeededBytes(1));
        var lookups = Sys.ActorOf(LookupsActor.Props(shards, new ShardPlacement(Vocabulary.App, 0), bytes.Next));
        ExpectQuiet(shards, TimeSpan.FromMinutes(1));
        var client = new KeyedClient(KeyRange.All, bytes.Next);
        for (var i = 0; i <= LookupsActor.WaitingMax; i++)
            Do(() => lookups.Tell(new ObliviousRequest(client.Request!), TestActor));
        Expect<TooManyLookups>();
        Awaiting(shards).ExpectMsg<SubscribeAtoms>(TimeSpan.Zero);
        Do(() => lookups.Tell(new AtomsChanged(0, [], new ShardState().Atoms)));
        ObliviousReply[] all = [.. Enumerable.Range(0, LookupsActor.WaitingMax).Select(_ => Expect<ObliviousReply>())];
        Assert.Equal(ObliviousStatus.Ok, client.Take(all[^1].Bytes));
        Run(LookupsActor.IdleMax + TimeSpan.FromSeconds(1));
        Do(() => lookups.Tell(new ObliviousRequest(client.Request!), TestActor));
        Assert.Equal(ObliviousStatus.Stale, client.Take(Expect<ObliviousReply>().Bytes));
    }
}

public sealed class FileLookupTests
{
    static readonly TimeSpan Patience = Hang.Limit;

    [Fact]
    public async Task Both_ways_tell_the_same_of_files_as_they_come_change_and_go()
    {
        await using var cluster = new TestCluster(1);
        var node = cluster[0];
        var lookups = node.System.ActorOf(
            LookupsActor.Props(node.Shards, new ShardPlacement(Vocabulary.App, 2), RandomNumberGenerator.GetBytes));
        var key = new string('k', ObjectRules.KeyBytesMax);
        var name = Vocabulary.ObjectAddress("docs", key).ToString();
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        Assert.Empty(await FindAsync(name));
        foreach (var size in (int[])[5, FilesLimits.BlockBytes + 1])
        {
            await node.UploadAsync("docs", key, new byte[size]);
            var properties = Assert.Single(await FindAsync(name)).Properties;
            Assert.Contains(new SheetProperty("os:FileSize", $"{size}"), properties);
            // All that is told: the wrapped key is not among it.
            Assert.Equal("os:FileName os:FileOctet os:FileSize osx:created osx:current osx:etag osx:inBucket",
                string.Join(' ', properties.Select(static property => property.Name).Except(["os:BlockHash"])));
        }
        var edges = await node.AskShardsAsync<AtomList>(new ListAtoms(null, Vocabulary.FileBlocks, 10));
        var edge = Assert.Single(edges.Items).Address.ToString()[..16];
        Assert.Equal(3, Assert.Single(await FindAsync(edge)).MemberCount);
        var member = await TalkAsync(new PositionalClient(edge, 2, RandomNumberGenerator.GetBytes));
        Assert.Contains(new SheetProperty("os:BlockNumber", "1"),
            Assert.Single(await FindAsync(MemberSheet.Unpack(member.Item)!.Address)).Properties);
        await node.AskAsync(new DeleteObject("docs", key));
        Assert.Empty(await FindAsync(name));

        async Task<IReadOnlyList<AtomSheet>> FindAsync(string digits)
        {
            var address = AddressDigits.Parse(digits)!;
            var client = await TalkAsync(new KeyedClient(KeyRange.All, RandomNumberGenerator.GetBytes));
            var lookup = client.Ask(address.Key);
            var (status, record) = lookup.Open(await SendAsync(lookup.Request));
            var plain = await lookups.Ask<AtomSheets>(new FindAtoms(address), Patience);
            Assert.Equal(ObliviousStatus.Ok, status);
            Assert.Equivalent(plain.Items, AtomSheet.Unpack(record), strict: true);
            return plain.Items;
        }

        async Task<T> TalkAsync<T>(T talk)
            where T : IObliviousTalk
        {
            for (var sent = 0; talk.Request is { } request; sent++)
                Assert.True(talk.Take(await SendAsync(request)) is ObliviousStatus.Ok || sent < 10);
            return talk;
        }

        async Task<byte[]> SendAsync(byte[] request)
            => (await lookups.Ask<ObliviousReply>(new ObliviousRequest(request), Patience)).Bytes;
    }
}
