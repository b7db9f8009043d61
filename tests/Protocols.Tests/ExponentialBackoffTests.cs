using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests;

public sealed class ExponentialBackoffTests
{
    [Theory]
    [InlineData(2, new long[] { 200, 400, 800, 1_600, 2_000, 2_000 })]
    [InlineData(3, new long[] { 200, 600, 1_800, 2_000, 2_000, 2_000 })]
    public void Pauses_grow_by_the_factor_up_to_the_limit(int factor, long[] milliseconds)
    {
        var pauses = new ExponentialBackoff(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(2), factor);
        var pause = TimeSpan.Zero;
        Assert.Equal(milliseconds, milliseconds.Select((_, earlier) => pauses.MillisecondsAt(earlier)));
        Assert.All(milliseconds, expected => Assert.Equal(expected, (pause = pauses.After(pause)).TotalMilliseconds));
    }

    [Fact]
    public void No_count_leaves_the_range()
    {
        var pauses = new ExponentialBackoff(TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
        Assert.Equal((pauses.First, pauses.Max), (pauses.At(-1), pauses.At(int.MaxValue)));
    }
}
