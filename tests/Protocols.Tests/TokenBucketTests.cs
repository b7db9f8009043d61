using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests;

public sealed class TokenBucketTests
{
    [Fact]
    public void A_token_bucket_admits_its_burst_and_then_its_rate()
    {
        var (bucket, later) = (new TokenBucket(perSecond: 10, burst: 30), TimeSpan.FromHours(1));

        Assert.Equal(30, Enumerable.Range(0, 99).Count(_ => bucket.TryTake(1, later)));
        Assert.Equal(20, Enumerable.Range(0, 99).Count(_ => bucket.TryTake(1, later + TimeSpan.FromSeconds(2))));
        Assert.Equal(TimeSpan.FromSeconds(5), bucket.Take(50, later));
    }

    [Fact]
    public void An_empty_bucket_saves_no_more_than_its_burst()
    {
        var start = TimeSpan.FromHours(1);
        var bucket = TokenBucket.Empty(perSecond: 10, burst: 30, start);

        Assert.Equal(0, bucket.Refill(start));
        Assert.False(bucket.IsFull(start + TimeSpan.FromSeconds(2)));
        Assert.True(bucket.IsFull(2 * start));
        Assert.Equal(30, bucket.Tokens);
    }

    [Fact]
    public void A_bucket_of_ticks_rounds_nothing()
    {
        var (bucket, now) = (TokenBucket.OfTicks(TimeSpan.FromTicks(7)), new TimeSpan(DateTime.UnixEpoch.Ticks));

        Assert.Equal(TimeSpan.FromTicks(3), bucket.Take(10, now));
        Assert.False(bucket.TryTake(1, now + TimeSpan.FromTicks(3)));
        Assert.True(bucket.TryTake(1, now + TimeSpan.FromTicks(4)));
    }
}
