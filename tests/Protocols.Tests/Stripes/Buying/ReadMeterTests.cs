using QuilActors.Protocols.Stripes;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class ReadMeterTests
{
    [Theory]
    [InlineData(0, 32)]
    [InlineData(1, 32)]
    [InlineData(3, 11)]
    [InlineData(8, 4)]
    public void The_members_share_half_of_a_holders_credit(int members, int mebibytes)
    {
        var (meter, block) = (new ReadMeter(), new ReadReport(default, 1 << 20));
        Assert.Equal(mebibytes, Enumerable.Range(1, 64).First(_ => meter.Add(block, members)));
        Assert.Equal([new ReadReport(default, (ulong)mebibytes << 20)], meter.Take());
        Assert.Empty(meter.Take());
    }
}
