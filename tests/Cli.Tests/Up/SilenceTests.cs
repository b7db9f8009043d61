using QuilActors.Cli.Up;

namespace QuilActors.Cli.Tests.Up;

public sealed class SilenceTests
{
    static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Looks once a second for <paramref name="seconds"/>; the second at which silence was over, or null.
    /// </summary>
    static int? Until(int seconds, Func<int, ProgressCounters> signs)
    {
        var silence = new StallDetector(Limit, TimeSpan.Zero);
        for (var at = 1; at <= seconds; at++)
        {
            if (silence.IsStalled(signs(at), TimeSpan.FromSeconds(at)))
                return at;
        }
        return null;
    }

    [Fact]
    public void Silence_is_over_at_the_limit() => Assert.Equal(60, Until(600, _ => default));

    [Fact]
    public void It_counts_from_the_last_sign()
        => Assert.Equal(100, Until(600, at => new ProgressCounters(Math.Min(at, 40), 0, TimeSpan.Zero)));

    [Theory]
    [InlineData(1, 0, 0.0)]
    [InlineData(0, 1, 0.0)]
    [InlineData(0, 0, 1.5)]
    public void However_slow_a_process_that_goes_on_is_waited_for(int lines, int answers, double worked)
        => Assert.Null(Until(3_600, at => new ProgressCounters(
            lines * (at / 50), answers * (at / 50), TimeSpan.FromSeconds(worked * at / 50))));

    [Fact]
    public void The_timers_of_a_process_that_hangs_are_no_work()
        => Assert.Equal(60, Until(600, at => new ProgressCounters(0, 0, TimeSpan.FromSeconds(at * 0.005))));

    [Fact]
    public void Who_was_stopped_itself_has_not_heard_silence()
    {
        var silence = new StallDetector(Limit, TimeSpan.Zero);
        Assert.False(silence.IsStalled(default, TimeSpan.FromSeconds(1)));
        Assert.False(silence.IsStalled(default, TimeSpan.FromHours(8)));
    }
}
