using System.Net;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Up;

/// <summary><c>quil init</c>: creates the keys, genesis and settings of a network whose nodes are started
/// separately.</summary>
static class InitCommand
{
    public static Command Build(CliContext context)
    {
        var nodes = UpCommand.NodesOption();
        var machines = NumberOption.Of("--machines", "number of machines in n1's cluster",
            1, DevnetLayout.MachinesMax, 0);
        var basePort = NumberOption.Of(
            "--base-port", "gateway port of n1", 1_300, 60_000, DevnetLayout.DefaultBasePort);
        var addresses = new Option<string?>("--addresses")
        {
            Description = "IP address of each node; with --machines, list n1's machines first",
            HelpName = "ip,ip,..",
        };
        var profile = ProfileOption.Create(
            "consensus profile: devnet (default), or mainnet (10 s slots, fees, one machine per node)");
        var fair = FairLaunchOption.Create();
        return Verb.Plain("init", "Create a network's keys, genesis and settings", (parsed, _) =>
        {
            var home = context.HomeOf(parsed);
            var layout = new DevnetLayout(home, UpCommand.NodeCount(parsed, nodes, home), parsed.GetValue(basePort));
            var together = parsed.GetValue(machines);
            var hosts = Hosts(parsed.GetValue(addresses), layout.NodeCount + Math.Max(0, together - 1));
            var chosen = ProfileOption.Read(parsed, profile) is var named && named is { Secure: true }
                && !File.Exists(layout.GenesisFile) ? Calibrate(context, parsed, named) : named;
            DevnetSetup.Prepare(
                layout, hosts, together, parsed.GetValue(fair) ? FairLaunchOption.ProfileFor(layout, chosen) : chosen);
            foreach (var node in layout.Nodes.Where(static node => !File.Exists(node.KeyFile)))
            {
                var missing = RequiredKeys.MissingNodeKey(node.Name, node.KeyFile);
                context.Complain($"quil: {missing.Message}\nhint: {missing.Hint}");
            }
            if (GenesisSetup.Read(layout.GenesisFile).Profile is var made && (made.Secure || made.IsFairLaunch))
                context.Say(parsed, FairLaunch.FoundersNote(made));
            foreach (var file in DevnetSetup.ConfigFiles(layout, together).Where(File.Exists))
                context.Print($"quil run --config {ShellWord.Quote(file)}");
            if (parsed.GetValue(addresses) is not null && layout.NodeCount > 1)
                context.Say(parsed, "this home has every node's key; leave each machine only its own node's folder");
            return Task.FromResult(ExitCode.Ok);
        }, nodes, machines, basePort, addresses, profile, fair);
    }

    /// <summary>The nodes may run on other machines, so a slow one is not refused, and a fast one does not make the
    /// pulses longer than the profile's.</summary>
    static ConsensusProfile Calibrate(CliContext context, ParseResult parsed, ConsensusProfile profile)
    {
        var speed = DelaySpeed.MeasureCarefully(profile);
        var squarings = Math.Clamp(speed.PulseSquarings, Calibration.SquaringsMin, profile.MasterDifficulty);
        var found = speed.Describe(squarings);
        if (speed.PulseSquarings < squarings)
            context.Complain($"warning: {found}; it cannot be shorter, so run the nodes on faster machines");
        else
            context.Say(parsed, found);
        return profile.Calibrated(squarings);
    }

    static IPAddress[]? Hosts(string? text, int count)
    {
        if (text is null)
            return null;
        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var hosts = parts.Select(p => IPAddress.TryParse(p, out var host) ? host : null).OfType<IPAddress>().ToArray();
        return hosts.Length == count && parts.Length == count
            ? hosts
            : throw new CliException(ExitCode.Usage, "BadAddresses", $"--addresses must name {count} IP addresses",
                "for example: --addresses 10.0.0.1,10.0.0.2,10.0.0.3");
    }
}
