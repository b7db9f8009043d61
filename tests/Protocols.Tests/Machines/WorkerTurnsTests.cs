using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Machines;

public sealed class WorkerTurnsTests
{
    static readonly Machine A = new() { Name = "a", Host = "h", Port = 1 }, B = A with { Name = "b", Port = 2 };

    readonly WorkerTurns _turns = new();

    [Fact]
    public void A_silent_one_is_passed_over_until_it_has_rested_or_is_started_again()
    {
        var (now, second) = (default(Instant), TimeSpan.FromSeconds(1));
        Assert.Equal("abab", Asked([A, B], now));
        _turns.OnSilent(A, now);
        Assert.Equal("bbbb", Asked([A, B], now + (WorkerTurns.Rest - second)));
        Assert.Equal("", Asked([A], now));
        Assert.Equal("aaaa", Asked([A with { Started = now + second }], now));
        Assert.Equal("abab", Asked([A, B], now + WorkerTurns.Rest));
    }

    string Asked(Machine[] workers, Instant now)
        => string.Concat(Enumerable.Range(0, 4).Select(_ => _turns.Next(workers, now)?.Name));
}
