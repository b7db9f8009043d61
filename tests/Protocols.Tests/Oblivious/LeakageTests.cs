using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Oblivious;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;

namespace QuilActors.Protocols.Tests.Oblivious;

public sealed class LeakageTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Hit_miss_failed_check_and_refusals_have_equal_transcripts(bool isScanned)
    {
        var counter = new Counter(5, isScanned, new() { LookupsAtOnce = 4 });
        counter.Stored[1] = new byte[600];
        counter.Connect();
        var hit = Shape(0, ObliviousStatus.Ok);
        Assert.Equal(hit, Shape(1, ObliviousStatus.Ok));
        Assert.Equal(hit, Shape(99, ObliviousStatus.Ok));
        counter.Line = static (kind, reply) => kind == RequestKind.Lookup ? [.. reply[..^1], (byte)~reply[^1]] : reply;
        Assert.Equal(hit, Shape(0, ObliviousStatus.CheckFailed));
        Assert.Equal(hit, Shape(0, ObliviousStatus.OverQuota));
        Assert.Equal(hit, Shape(0, ObliviousStatus.Stale, TimeSpan.FromHours(2)));

        (int, int)[] Shape(ulong key, ObliviousStatus expected, TimeSpan pause = default) => Lengths(counter, () =>
        {
            var client = counter.Connect();
            counter.Now += pause;
            Assert.Equal(expected, counter.LookUp(client, key).Status);
        });
    }

    [Fact]
    public void So_have_those_of_a_list()
    {
        var counter = new Counter(4, limits: new() { LookupsAtOnce = 3 });
        var hit = Shape(0, ObliviousStatus.Ok);
        Assert.Equal(hit, Shape(uint.MaxValue, ObliviousStatus.Ok));
        counter.Line = static (kind, all) => kind == RequestKind.Transfer ? [.. all[..^1], (byte)~all[^1]] : all;
        Assert.Equal(hit, Shape(3, ObliviousStatus.CheckFailed));
        Assert.Equal(hit, Shape(0, ObliviousStatus.OverQuota));

        (int, int)[] Shape(uint position, ObliviousStatus expected) => Lengths(counter,
            () => Assert.Equal(expected, counter.Talk(new PositionalClient("all", position, counter.Bytes.Next))));
    }

    // The request to a scanned table holds that to a whole one: the blinded point. Key 0 is there, key 1 is not.
    [Fact]
    [Trait("speed", "slow")]
    public void A_classifier_over_requests_cannot_tell_two_keys_apart()
    {
        var counter = new Counter(1, isScanned: true);
        var client = counter.Connect();
        var views = Tier.IsSoak ? 100_000 : 30_000;
        var accuracy = Accuracy(views, key => client.Ask(key).Request);
        output.WriteLine($"accuracy {accuracy:P2}");
        Assert.InRange(accuracy, 0.49, 0.51);
    }

    [Theory]
    [InlineData(Ristretto255.WideBytes)]
    [InlineData(Aes128.BlockBytes)]
    public void It_can_when_the_blind_or_the_secret_of_the_query_is_used_again(int drawBytes)
    {
        var counter = new Counter(1, isScanned: true);
        var client = new KeyedClient(
            KeyRange.All, bytes => (bytes == drawBytes ? new SeededBytes(2) : counter.Bytes).Next(bytes));
        counter.Talk(client);
        Assert.InRange(Accuracy(1000, key => client.Ask(key).Request), 0.9, 1);
    }

    /// <summary>Naive Bayes over the value of each byte; it guesses each view before it learns from it.</summary>
    static double Accuracy(int views, Func<ulong, byte[]> viewOf)
    {
        var (random, counts, totals, right) = (new Random(7), new int[viewOf(0).Length, 256, 2], new int[2], 0);
        for (var i = 0; i < views; i++)
        {
            var key = random.Next(2);
            var (view, logOdds) = (viewOf((ulong)key), 0.0);
            for (var at = 0; at < view.Length; at++)
            {
                logOdds += Math.Log((counts[at, view[at], 1] + 1.0) / (counts[at, view[at], 0] + 1)
                    * (totals[0] + 1) / (totals[1] + 1));
                counts[at, view[at], key]++;
            }
            totals[key]++;
            right += logOdds > 0 == (key == 1) ? 1 : 0;
        }
        return right / (double)views;
    }

    static (int, int)[] Lengths(Counter counter, Action lookup)
    {
        counter.Transcript.Clear();
        lookup();
        return [.. counter.Transcript.Select(static said => (said.Request.Length, said.Reply.Length))];
    }
}
