using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Routes;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Market;

[Trait("speed", "slow")]
public sealed class FairLaunchTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public async Task A_holder_without_coins_earns_its_bond_from_tickets_and_then_stops()
    {
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout, profile: FairLaunchOption.ProfileFor(layout));
        var market = LocalMarket.Prepare(layout, 1, null, cores: 0);
        market = market with { Accounts = [], Grants = [market.Grants[0]] };
        using var devnet = new Devnet(layout, allowWrite: false, [], market.Holders);
        using var admin = AdminClient.ForSocket(market.Holders[0].AdminSocket, Hang.Limit);
        try
        {
            devnet.Start();
            await new MarketFunding(devnet, market, _ => { }, default).RunAsync();

            var bonded = await Eventually.ReadAsync(ReadAsync, static view => !view.Tickets!.FollowsMarket);
            Assert.Equal((1UL << 30, UInt128.Zero), (bonded.OfferedBytes, bonded.FundedUnits));
            Assert.InRange(bonded.BondUnits, UInt128.One, bonded.TicketUnits);
            var later = await Eventually.ReadAsync(ReadAsync, view => view.Frame > bonded.Frame);
            Assert.Equal((TicketStates.Stopped, bonded.Tickets!.Tries), (later.Tickets!.State, later.Tickets.Tries));
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Concat(devnet.Holders).Select(node => node.KillAsync(default)));
        }

        async Task<HolderMarketView> ReadAsync() => (await admin.CallAsync(HolderRoutes.GetStatus, default)).Market!;
    }
}
