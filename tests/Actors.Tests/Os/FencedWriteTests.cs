using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Os;

/// <summary>Conditional writes under partitions, crashes, lost claims and wrong clocks.</summary>
public sealed class FencedWriteTests
{
    static readonly ObjectCondition Absent = new() { NoneMatch = [ObjectCondition.Any] };

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_write_that_is_cut_off_at_any_step_never_replaces_a_later_one(bool isVersioned, bool isConditional)
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = isVersioned });
            var seen = new HashSet<string>();
            for (var step = 0; step < 22; step++)
            {
                var key = $"k{step}";
                Assert.IsType<ObjectStored>(await net[1].PutAsync("docs", key, "old"));
                net[0].ClockOffset += TimeSpan.FromDays(1);
                var cut = net[0].PutAsync("docs", key, "cut", Is("old"));
                await net.PassAsync(step * VirtualFiles.HopMs + 1);
                net[0].IsCut = true;
                var read = await net[1].GetAsync("docs", key);
                seen.Add(read);
                Assert.IsType<ObjectStored>(await net[2].PutAsync("docs", key, "new", isConditional ? Is(read) : null));
                Assert.True(await cut is FilesFailed || read == "cut");
                await net.HealAsync();
                for (var node = 0; node < 3; node++)
                    Assert.Equal("new", await net[node].GetAsync("docs", key));
            }
            Assert.Equal(["cut", "old"], seen.Order());
        });
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false, 60)]
    public void Concurrent_histories_are_linearizable_even_when_claims_are_lost(
        int seed, bool isVersioned, int distanceMs = 0)
    {
        var net = new VirtualFiles(seed);
        var parents = new Dictionary<string, string>();
        var refused = new HashSet<string>();
        var observed = new List<(TimeSpan Start, TimeSpan End, string Value)>();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = isVersioned });
            Assert.IsType<ObjectStored>(await net[0].PutAsync("docs", "k", "v", Absent));
            net.LatencyMs = () => distanceMs + net.Random.Next(net.Random.Next(10) == 0 ? 300 : 10);
            for (var node = 0; node < 3; node++)
                net[node].StallMs = _ => net.Random.Next(10) == 0 ? net.Random.Next(2000) : 0;
            var clients = Task.WhenAll(Enumerable.Range(0, 6).Select(i => ClientAsync(net[i % 3], writes: i < 3)));
            while (!clients.IsCompleted)
            {
                var victim = net[net.Random.Next(3)];
                victim.ClockOffset += TimeSpan.FromSeconds(net.Random.Next(2) * 100);
                (victim.IsCut, net.GrantsAllClaims) = (net.Random.Next(3) == 0, net.Random.Next(3) > 0);
                await net.PassAsync(net.Random.Next(3000));
                victim.IsCut = false;
            }
            await clients;
            await net.HealAsync();
            for (var node = 0; node < 3; node++)
                Assert.NotNull(await ReadAsync(net[node]));
        });

        // Values are unique and name their predecessors, so all that took effect form one chain.
        List<string> chain = [observed[^1].Value];
        while (parents.TryGetValue(chain[0], out var parent))
            chain.Insert(0, parent);
        Assert.True(chain.Count > 10, $"only {chain.Count} writes took effect");
        Assert.Empty(observed.Select(one => one.Value).Except(chain));
        Assert.Empty(refused.Intersect(chain));
        Assert.All(observed, later => Assert.DoesNotContain(observed,
            earlier => earlier.End < later.Start && chain.IndexOf(earlier.Value) > chain.IndexOf(later.Value)));

        async Task<string?> ReadAsync(VirtualFiles.Node node)
        {
            var start = net.Now;
            var value = await node.GetAsync("docs", "k");
            // The blocks of an object may be gone once it has been replaced.
            if (value is nameof(FilesError.NoQuorum) or nameof(FilesError.Busy) or nameof(FilesError.Integrity))
                return null;
            observed.Add((start, net.Now, value));
            return value;
        }

        async Task ClientAsync(VirtualFiles.Node node, bool writes)
        {
            while (parents.Count < 100)
            {
                await net.PassAsync(net.Random.Next(600));
                if (await ReadAsync(node) is not { } read || !writes)
                    continue;
                var (start, value) = (net.Now, $"v{parents.Count}");
                parents.Add(value, read);
                var answer = await node.PutAsync("docs", "k", value, Is(read));
                if (answer is ObjectStored) observed.Add((start, net.Now, value));
                else if (answer is FilesFailed { Error: FilesError.ConditionFailed }) refused.Add(value);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_that_reaches_a_majority_after_a_takeover_is_not_reported_unless_it_stays(bool isRead)
    {
        var net = new VirtualFiles { GrantsAllClaims = true };
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            net[0].StallMs = write =>
            {
                net[0].IsCut |= write.Ops.OfType<SetValue>().Any();
                return 0;
            };
            net[1].StallMs = write => write.Ops.OfType<SetValue>().Any() ? 10_000 : 0;
            var first = net[0].PutAsync("docs", "k", "first", Absent);
            await net.PassAsync(500);
            var second = net[1].PutAsync("docs", "k", "second", Absent);
            await net.PassAsync(1500);
            net[0].IsCut = false;
            Assert.Equal(FilesError.ConditionRace, Assert.IsType<FilesFailed>(await first).Error);
            var winner = isRead ? await net[2].GetAsync("docs", "k") : "second";
            Assert.Equal(winner == "second", await second is ObjectStored);
            Assert.Equal(winner, await net[2].GetAsync("docs", "k"));
        });
    }

    [Fact]
    public void A_plain_put_is_ordered_with_the_conditional_writes_of_its_key()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            for (var step = 0; step < 16; step++)
            {
                var key = $"k{step}";
                await net[0].PutAsync("docs", key, "old", Absent);
                net[0].ClockOffset += TimeSpan.FromSeconds(10);
                var conditional = net[0].PutAsync("docs", key, "conditional", Is("old"));
                net[1].StallMs = _ => 10;
                await net.PassAsync(step * VirtualFiles.HopMs + 1);
                Assert.IsType<ObjectStored>(await net[1].PutAsync("docs", key, "plain"));
                await conditional;
                Assert.Equal("plain", await net[2].GetAsync("docs", key));
            }
        });
    }

    [Fact]
    public void A_delete_that_timed_out_never_destroys_a_version_under_a_later_legal_hold()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs") { HasLock = true });
            for (var step = 0; step < 16; step++)
            {
                var version = Assert.IsType<ObjectStored>(await net[1].PutAsync("docs", "k", "kept")).Info.Version;
                var delete = net[0].AskAsync(new DeleteObject("docs", "k") { Version = version });
                await net.PassAsync(step * VirtualFiles.HopMs + 1);
                net[0].IsCut = true;
                var isHeld = await net[1].AskAsync(new SetLegalHold("docs", "k", version, true)) is ObjectInfo;
                Assert.False(await delete is ObjectDeleted && isHeld);
                await net.HealAsync();
                Assert.Equal(isHeld ? "kept" : "NoSuchVersion", await net[0].GetAsync("docs", "k", version));
            }
        });
    }

    [Fact]
    public void A_repeated_delete_is_acknowledged_only_when_a_majority_has_the_first()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            await net[0].PutAsync("docs", "k", "old");
            net[0].StallMs = write =>
            {
                net[0].IsCut |= write.Ops[0] is SetValue;
                return 0;
            };
            await net[0].AskAsync<FilesFailed>(new DeleteObject("docs", "k"));
            net[0].IsCut = false;
            await net[0].AskAsync<ObjectDeleted>(new DeleteObject("docs", "k"));
            net[0].IsCut = true;
            Assert.Equal("NoSuchKey", await net[1].GetAsync("docs", "k"));
        });
    }

    [Fact]
    public void A_frozen_member_delays_one_conditional_write_and_not_the_following()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            await net[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
            net[0].IsCut = true;
            var start = net.Now;
            for (var i = 0; i < 5; i++)
                Assert.IsType<ObjectStored>(await net[2].PutAsync("docs", $"k{i}", "text", Absent));
            Assert.InRange((net.Now - start).TotalSeconds, 0, 2);
        });
    }

    [Fact]
    public void A_claim_lasts_while_its_holder_lives_whatever_the_clocks_say_and_ends_soon_after()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            Assert.IsType<AtomLocked>(await HoldAsync(net[2]));
            net[0].ClockOffset = net[1].ClockOffset = TimeSpan.FromDays(1);
            Assert.IsType<ShardFailed>(await HoldAsync(net[1]));
            net[2].Restart();
            var start = net.Now;
            Assert.IsType<AtomLocked>(await HoldAsync(net[1]));
            Assert.InRange((net.Now - start).TotalSeconds, 0, 6);
        });
    }

    [Fact]
    public void A_paused_node_does_not_count_towards_the_majority_of_a_claim()
    {
        var net = new VirtualFiles();
        net.Run(async () =>
        {
            net[0].Shards.Tell(new SetMembers([net[1].Key, net[2].Key], [net[0].Key], []));
            net[2].IsCut = true;
            Assert.Equal(ShardFault.NoQuorum, Assert.IsType<ShardFailed>(await HoldAsync(net[0])).Fault);
        });
    }

    static Task<object> HoldAsync(VirtualFiles.Node node)
        => node.Shards.Ask<object>(new LockAtom(Vocabulary.App), Deadlines.Shards);

    static ObjectCondition Is(string text)
        => new() { Match = [Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(text)))] };
}
