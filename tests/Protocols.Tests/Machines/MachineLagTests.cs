using QuilActors.Protocols.Machines;

namespace QuilActors.Protocols.Tests.Machines;

public sealed class MachineLagTests
{
    [Fact]
    public void Lag_is_what_the_last_answer_took_and_grows_while_none_comes()
    {
        var lag = new MachineLag();
        lag.OnAsked(At(0));
        lag.OnAnswered(At(0), At(4));
        Assert.Equal(At(4), lag.At(At(999)));
        lag.OnAsked(At(1_000));
        Assert.Equal(At(4), lag.At(At(1_001)));
        lag.OnAsked(At(2_000));
        Assert.Equal(At(1_500), lag.At(At(2_500)));
        lag.OnAnswered(At(2_000), At(2_600));
        Assert.Equal(At(600), lag.At(At(2_700)));
    }

    static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
