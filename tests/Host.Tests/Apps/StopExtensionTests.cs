using QuilActors.Host.Apps;

namespace QuilActors.Host.Tests.Apps;

public sealed class StopExtensionTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3_599, 1)]
    [InlineData(3_600, 0)]
    public async Task Encryption_extends_a_stop_for_up_to_an_hour_and_says_so(int seconds, int notices)
    {
        var (time, extensions, log) = (new ManualTimers(), 0, new List<string>());
        await using var extension = new StopExtension(time, () => extensions++, log.Add);

        time.Advance(TimeSpan.FromSeconds(seconds));

        Assert.Equal((1 + notices, notices), (extensions, log.Count));
    }
}
