using QuilActors.Host.Setup;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Cli.Token;

/// <summary><c>quil token verify</c>: a light client that checks any node's balance proof, trusting only the
/// genesis.</summary>
static class VerifiedBalance
{
    public static Command Build(CliContext context)
    {
        var owner = new Argument<string>("address")
        { Description = "owner's address, shown by `quil token balance` on its node" };
        var file = new Option<string?>("--genesis")
        {
            Description = "trusted genesis file [default: genesis.json in the home folder]",
            HelpName = "FILE",
        };
        var market = new Option<string?>("--market")
        { Description = "ask the nodes of this market.json or URL, so that you need no node", HelpName = "FILE" };
        return Verb.Plain("verify", "Prove a minimum balance, trusting only the genesis", async (parsed, cancel) =>
        {
            var text = parsed.GetValue(owner)!;
            if (!CoinAddress.TryParse(text, out _, out var wrong))
                throw new CliException(ExitCode.Usage, "Usage", wrong, null);
            var view = (parsed.GetValue(market), parsed.GetValue(file)) switch
            {
                (null, var genesis) => await AskNodeAsync(context, parsed, text,
                    GenesisSetup.Read(genesis ?? Path.Combine(context.HomeOf(parsed), "genesis.json")), cancel),
                ({ } source, null) when parsed.GetValue(context.Options.Endpoint) is null
                    => await AskMarketAsync(text, await MarketSource.ReadAsync(source, cancel), cancel),
                _ => throw new CliException(ExitCode.Usage, "Usage", "--market names both the genesis and the nodes",
                    "leave out --genesis and --endpoint"),
            };
            context.Printer(parsed).One(view, AdminJson.Default.LightBalanceView,
                ("address", view.ShownAddress),
                ("balance", $"{Units.Quil(view.Units)}  ({Units.Count(view.Coins, "coin")})"),
                ("frame", $"{view.Frame}, final"));
            return ExitCode.Ok;
        }, owner, file, market);
    }

    static async Task<LightBalanceView> AskMarketAsync(string text, MarketFile market, CancellationToken cancel)
    {
        var address = AddressInput.Parse(text, market.Genesis.Chain);
        var coins = await MarketVisit.ReadCoinsAsync(market, address, cancel);
        return new LightBalanceView(address, coins.Units, coins.Coins.Count, coins.Head.Frame)
        { ChainAddress = CoinAddress.Format(address, market.Genesis.Chain) };
    }

    static async Task<LightBalanceView> AskNodeAsync(
        CliContext context, ParseResult parsed, string text, Genesis genesis, CancellationToken cancel)
    {
        var address = AddressInput.Parse(text, genesis.Chain);
        using var admin = context.Admin(parsed);
        var view = await admin.CallAsync(TokenRoutes.GetProof.With(TokenRoutes.Address, $"{address}"), cancel);
        var trail = VoterTrail.None;
        if (!Canonical.TryRead<LightBalance>(view.Proof, out var light)
            || (view.Trail is not null && !Canonical.TryRead(view.Trail, out trail)))
            throw Unproved("it cannot be read");
        if (light.Fault(
            genesis, SignatureScheme.Ed25519, address, header => IsProved(genesis, header), trail) is { } fault)
            throw Unproved(fault);
        var units = light.Coins.Aggregate(UInt128.Zero, static (sum, proved) => checked(sum + proved.Coin.Amount));
        return new LightBalanceView(address, units, light.Coins.Count, light.Header.Number)
        { ChainAddress = CoinAddress.Format(address, genesis.Chain) };
    }

    static bool IsProved(Genesis genesis, FrameHeader header)
        => VdfProfile.TryFind(genesis.Profile.VdfProfile, out var profile)
            && new WesolowskiVerifier(profile, VdfArithmetics.Auto().Create(), new()).Verify(
                header.VdfInput().ToArray(), header.Difficulty, header.VdfOutput.Span).IsValid;

    static CliException Unproved(string fault) => new(ExitCode.Integrity, "Integrity",
        $"the balance proof is invalid: {fault}", "ask another node with --endpoint, or name the right --genesis");
}
