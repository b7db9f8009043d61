using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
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
        return Verb.Ask(context, "verify", "Prove a minimum balance, trusting only the genesis", async (
            parsed, admin, print, cancel) =>
        {
            if (!CoinAddress.TryParse(parsed.GetValue(owner)!, out _, out var wrong))
                throw new CliException(ExitCode.Usage, "Usage", wrong, null);
            var genesis = GenesisSetup.Read(parsed.GetValue(file)
                ?? Path.Combine(context.HomeOf(parsed), "genesis.json"));
            var address = AddressInput.Parse(parsed.GetValue(owner)!, genesis.Chain);
            var view = await admin.CallAsync(TokenRoutes.GetProof.With(TokenRoutes.Address, $"{address}"), cancel);
            var trail = VoterTrail.None;
            if (!Canonical.TryRead<LightBalance>(view.Proof, out var light)
                || (view.Trail is not null && !Canonical.TryRead(view.Trail, out trail)))
                throw Unproved("it cannot be read");
            if (light.Fault(
                genesis, SignatureScheme.Ed25519, address, header => IsProved(genesis, header), trail) is { } fault)
                throw Unproved(fault);
            var units = light.Coins.Aggregate(UInt128.Zero, static (sum, proved) => checked(sum + proved.Coin.Amount));
            var shown = CoinAddress.Format(address, genesis.Chain);
            print.One(
                new LightBalanceView(address, units, light.Coins.Count, light.Header.Number) { ChainAddress = shown },
                AdminJson.Default.LightBalanceView,
                ("address", shown),
                ("balance", $"{Units.Quil(units)}  ({Units.Count(light.Coins.Count, "coin")})"),
                ("frame", $"{light.Header.Number}, final"));
        }, owner, file);
    }

    static bool IsProved(Genesis genesis, FrameHeader header)
        => VdfProfile.TryFind(genesis.Profile.VdfProfile, out var profile)
            && new WesolowskiVerifier(profile, VdfArithmetics.Auto().Create(), new()).Verify(
                header.VdfInput().ToArray(), header.Difficulty, header.VdfOutput.Span).IsValid;

    static CliException Unproved(string fault) => new(ExitCode.Integrity, "Integrity",
        $"the balance proof is invalid: {fault}", "ask another node with --endpoint, or name the right --genesis");
}
