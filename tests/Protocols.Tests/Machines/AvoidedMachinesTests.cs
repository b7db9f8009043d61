using QuilActors.Protocols.Machines;

namespace QuilActors.Protocols.Tests.Machines;

public sealed class AvoidedMachinesTests
{
    static readonly Machine One = new() { Name = "m1", Host = "127.0.0.1", Port = 1 };

    readonly AvoidedMachines _avoided = new();

    [Fact]
    public void A_machine_that_refuses_again_and_again_is_asked_ever_more_rarely()
    {
        var asked = new List<int>();
        for (var second = 0; second < 3_000; second++)
        {
            if (_avoided.Has(One, TimeSpan.FromSeconds(second)))
                continue;
            asked.Add(second);
            _avoided.OnFailed(One, TimeSpan.FromSeconds(second));
            _avoided.OnFailed(One, TimeSpan.FromSeconds(second));
        }
        Assert.Equal([0, 30, 90, 210, 450, 930, 1_890, 2_850], asked);
    }

    [Fact]
    public void One_that_is_started_anew_or_takes_a_shard_is_asked_at_once()
    {
        _avoided.OnFailed(One, default);
        Assert.True(_avoided.Has(One, default));
        Assert.False(_avoided.Has(One with { Started = new(1) }, default));
        _avoided.OnTaken(One);
        Assert.False(_avoided.Has(One, default));
    }
}
