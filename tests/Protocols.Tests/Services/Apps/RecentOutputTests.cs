using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class RecentOutputTests
{
    [Theory]
    [InlineData(2, 999, true)]
    [InlineData(2, 1_000, false)]
    [InlineData(1, 0, false)]
    public void Output_holds_back_the_bulk_writes_of_other_apps_for_a_second(long writer, int milliseconds, bool holds)
    {
        var output = new RecentOutput();
        Assert.False(output.IsFromOtherThan(writer, TimeSpan.Zero));

        output.Record(app: 1, TimeSpan.Zero);

        Assert.Equal(holds, output.IsFromOtherThan(writer, TimeSpan.FromMilliseconds(milliseconds)));
    }
}
