using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Market;

public sealed class LocalMarketTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_existing_network_starts_as_a_market_only_if_it_was_created_as_one(bool wasMarket)
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        if (wasMarket)
            LocalMarket.Claim(layout, null);
        DevnetSetup.Prepare(layout);

        var refusal = Record.Exception(() => LocalMarket.Claim(layout, null));

        Assert.Equal(wasMarket ? null : typeof(SetupException), refusal?.GetType());
        Assert.Equal(wasMarket, LocalMarket.IsIn(_home));
    }
}
