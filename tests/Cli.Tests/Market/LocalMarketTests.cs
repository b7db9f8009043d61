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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_home_keeps_its_launch_and_refuses_a_fair_one_that_it_lacks(bool wasFair)
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout, profile: wasFair ? FairLaunchOption.ProfileFor(layout) : null);

        var refusal = Record.Exception(() => DevnetSetup.Prepare(layout, profile: FairLaunchOption.ProfileFor(layout)));
        DevnetSetup.Prepare(layout);

        Assert.Equal(wasFair ? null : typeof(SetupException), refusal?.GetType());
        Assert.Equal(wasFair, GenesisSetup.Read(layout.GenesisFile).Profile.IsFairLaunch);
    }
}
