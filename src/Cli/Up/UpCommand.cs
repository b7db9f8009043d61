using QuilActors.Cli.Holder;
using QuilActors.Cli.Node;
using QuilActors.Cli.Run;
using QuilActors.Host.Hosts;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Up;

/// <summary><c>quil up</c>: a local network, one process per node, over real TCP on loopback.</summary>
static class UpCommand
{
    public static Command Build(CliContext context)
    {
        var nodes = NodesOption();
        var holders = NumberOption.Of(
            "--holders", "holders to start and add; a home keeps those it has", 0, HolderFiles.LocalHoldersMax, 0);
        var holderSize = SizeOption.Create("--holder-size", "the most that each holder stores, such as 64MiB");
        var hosts = NumberOption.Of("--hosts",
            $"hosts to start in the pool {LocalHosts.Pool}; a home keeps those it has", 0, HostHome.LocalHostsMax, 0);
        var market = new Option<bool>("--market")
        { Description = "a funded storage market with 1 node, 2 accounts and 4 holders (experimental)" };
        var fair = FairLaunchOption.Create();
        var validators = NumberOption.Of("--validators",
            "holders of the market that take over its consensus (experimental)", 0, LocalConsensus.ValidatorsMax, 0);
        var cores = NumberOption.Of("--cores",
            "cores that each holder of the market sells; a home keeps its number", 0, HolderSettings.CoresMax, 1);
        var ephemeral = new Option<bool>("--ephemeral") { Description = "a new folder, deleted at the end" };
        var duration = DurationOption.Create(
            "--for", "stop by itself, e.g. 60s or 10m", TimeSpan.FromMilliseconds(1), DurationOption.Longest);
        var basePort = NumberOption.Of(
            "--base-port", "gateway port of n1", 1_300, 65_000, DevnetLayout.DefaultBasePort);
        var tls = new Option<bool>("--tls") { Description = "TLS ports for all services too, see `quil env`" };
        var allowWrite = RunCommand.AllowWriteOption();
        var sets = ConfigOptions.SetOption("one setting of all nodes");
        return Verb.Plain("up", "Start a local network", async (parsed, cancel) =>
        {
            var isEphemeral = parsed.GetValue(ephemeral);
            if (isEphemeral && parsed.GetValue(context.Options.Home) is not null)
                throw new CliException(ExitCode.Usage, "Usage", "--ephemeral and --home exclude each other",
                    "leave --home out for a folder that is deleted at the end");
            int? soldCores = parsed.GetResult(cores) is { Implicit: false } ? parsed.GetValue(cores) : null;
            Option? forMarket = parsed.GetValue(fair) ? fair
                : parsed.GetValue(validators) > 0 ? validators : soldCores > 0 ? cores : null;
            if (forMarket is not null && !parsed.GetValue(market)
                && (isEphemeral || !LocalMarket.IsIn(context.HomeOf(parsed))))
                throw new CliException(ExitCode.Usage, "Usage", $"{forMarket.Name} needs a market", "add --market");
            var home = isEphemeral
                ? Directory.CreateTempSubdirectory("quil-").FullName
                : context.HomeOf(parsed);
            var isMarket = parsed.GetValue(market) || LocalMarket.IsIn(home);
            var count = NodeCount(parsed, nodes, home, isMarket ? 1 : null);
            var layout = new DevnetLayout(home, count, parsed.GetValue(basePort))
            {
                HasTls = parsed.GetValue(tls),
            };
            try
            {
                var options = new UpOptions(parsed.GetValue(duration), parsed.GetValue(allowWrite),
                    parsed.GetValue(sets)!)
                {
                    Holders = parsed.GetResult(holders) is { Implicit: false } ? parsed.GetValue(holders) : null,
                    Hosts = parsed.GetResult(hosts) is { Implicit: false } ? parsed.GetValue(hosts) : null,
                    HolderBytes = HolderInitCommand.SizeOf(parsed, holderSize),
                    IsMarket = isMarket,
                    IsFairLaunch = parsed.GetValue(fair),
                    Validators = parsed.GetValue(validators),
                    Cores = soldCores,
                };
                return await new UpSession(context, parsed, layout, options).RunAsync(cancel);
            }
            finally
            {
                if (isEphemeral)
                    FileTree.Delete(home);
            }
        }, nodes, holders, holderSize, hosts, market, fair, validators, cores, ephemeral, duration, basePort, tls,
            allowWrite, sets);
    }

    public static Option<int> NodesOption() => NumberOption.Of(
        "--nodes", $"1 to {DevnetLayout.NodesMax}; by default as many as the home has", 1, DevnetLayout.NodesMax, 3);

    /// <summary>The number on the command line, else that of the home, else the default.</summary>
    public static int NodeCount(ParseResult parsed, Option<int> nodes, string home, int? forNewHome = null)
        => (parsed.GetResult(nodes) is { Implicit: false } ? null : HomeKeys.NodeCount(home) ?? forNewHome)
            ?? parsed.GetValue(nodes);
}
