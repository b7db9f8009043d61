namespace QuilActors.Sandbox.Tests;

public sealed class OverdueRuleTests
{
    [Theory]
    [InlineData(1_000, true, OverdueRule.ChecksMax + 1)]
    [InlineData(0, false, OverdueRule.ChecksMax + 1)]
    [InlineData(100, true, 21)]
    [InlineData(0, true, OverdueRule.StarvedChecksMax + 1)]
    public void Only_a_runner_that_waits_for_a_processor_gets_more_time(int msPerCheck, bool isRunnable, int killedAt)
    {
        var rule = new OverdueRule();

        Assert.Equal(killedAt, Enumerable.Range(1, 100).First(
            check => rule.IsStuck(check, (TimeSpan.FromMilliseconds(50_000 + (check * msPerCheck)), isRunnable))));
    }

    [Fact]
    public void A_process_that_computes_is_runnable()
        => Assert.True(OverdueRule.Inspect(Environment.ProcessId) is { IsRunnable: true, Used.Ticks: > 0 });
}
