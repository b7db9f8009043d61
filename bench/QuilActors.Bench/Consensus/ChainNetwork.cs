using System.Diagnostics;
using System.Net.NetworkInformation;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Routes;
using QuilActors.Actors;

namespace QuilActors.Bench.Consensus;

/// <summary>Four nodes of a local network as processes, with a past that was made for them.</summary>
sealed class ChainNetwork : IDisposable
{
    public const int Nodes = 4;

    // Below the ephemeral ports, one of which an outgoing connection could take while its node restarts.
    const int FirstPort = 28_000, PortsEach = 10;

    /// <summary>Against a hang.</summary>
    static readonly TimeSpan Most = TimeSpan.FromMinutes(5);
    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100), AskMax = TimeSpan.FromSeconds(60);

    readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("quil-bench-");
    readonly DevnetLayout _layout;

    /// <param name="past">So many seconds ago the network began.</param>
    /// <param name="program">Writes the network's files and runs its nodes; null for this build.</param>
    public ChainNetwork(TimeSpan past, string? program = null)
    {
        var taken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(at => at.Port).ToList();
        _layout = Enumerable.Range(0, 100)
            .Select(i => new DevnetLayout(_home.FullName, Nodes, FirstPort + i * Nodes * PortsEach))
            .First(layout => !layout.Nodes.SelectMany(node => node.Ports).Any(taken.Contains));
        if (program is null)
            DevnetSetup.Prepare(_layout);
        else
            Init(program);
        Members = [.. _layout.Nodes.Select(node => NodeKeys.Read(node.Name, node.KeyFile))];
        var genesis = GenesisFile.Parse(File.ReadAllText(_layout.GenesisFile));
        Genesis = genesis with
        {
            TimeMs = genesis.TimeMs - (long)past.TotalMilliseconds,
            // The full VDF of the profile, whose verification is part of what is measured.
            Profile = ConsensusProfile.Devnet with { IndexSteps = genesis.Profile.IndexSteps },
        };
        File.WriteAllText(_layout.GenesisFile, GenesisFile.ToJson(Genesis));
        All = [.. _layout.Nodes.Select(node => new ChildNode(node, allowWrite: false) { Program = program })];
    }

    public Genesis Genesis { get; }

    public IReadOnlyList<NodeIdentity> Members { get; }

    public IReadOnlyList<ChildNode> All { get; }

    /// <summary>Starts these nodes with a past, and waits until they follow one head.</summary>
    public void Start(IReadOnlyList<ChildNode> nodes, PastFrames past)
    {
        foreach (var node in nodes)
        {
            PastJournal.Write(Path.Combine(node.Layout.Folder, "data", Node.JournalFile), Genesis, past);
            node.Start();
        }
        WaitUntilInStep(nodes);
    }

    /// <summary>Everything but its key and settings goes.</summary>
    public static void Empty(ChildNode node)
    {
        Blocking.Wait(node.KillAsync(CancellationToken.None));
        if (Path.Combine(node.Layout.Folder, "data") is var data && Directory.Exists(data))
            Directory.Delete(data, recursive: true);
    }

    public static AdminClient Connect(ChildNode node) => AdminClient.ForSocket(node.Layout.AdminSocket, AskMax);

    /// <summary>Null while it does not answer.</summary>
    public static NodeStatus? StatusOf(ChildNode node) => AnswerOf(node, NodeRoutes.GetStatus);

    /// <summary>Null if the node is not up yet, or too busy to answer in time.</summary>
    public static T? AnswerOf<T>(ChildNode node, AdminRoute<T> route)
        where T : class
    {
        using var admin = Connect(node);
        return AnswerOf(admin, route);
    }

    public static T? AnswerOf<T>(AdminClient admin, AdminRoute<T> route)
        where T : class
    {
        try
        {
            return Blocking.Get(admin.CallAsync(route, CancellationToken.None));
        }
        catch (CliException)
        {
            return null;
        }
    }

    /// <summary>Until all these nodes follow one head.</summary>
    public static void WaitUntilInStep(params IEnumerable<ChildNode> nodes) => WaitFor(() =>
    {
        var seen = nodes.Select(StatusOf).ToArray();
        return seen.All(static status => status is { Phase: NodePhase.Following or NodePhase.Leading, Head: not null })
            && seen.Max(static status => status!.Head!.Number) - seen.Min(static status => status!.Head!.Number) <= 1;
    });

    public static void WaitFor(Func<bool> condition)
    {
        for (var end = DateTime.UtcNow + Most; !condition(); Thread.Sleep(Tick))
        {
            if (DateTime.UtcNow > end)
                throw new TimeoutException($"the nodes did not come there within {Most}");
        }
    }

    public void Dispose()
    {
        foreach (var node in All)
        {
            Blocking.Wait(node.KillAsync(CancellationToken.None));
            node.Dispose();
        }
        _home.Delete(recursive: true);
    }

    void Init(string program)
    {
        using var init = Process.Start(new ProcessStartInfo(program,
            ["init", "--home", _home.FullName, "--nodes", $"{Nodes}", "--base-port", $"{_layout.BasePort}"])
        { RedirectStandardOutput = true })!;
        init.StandardOutput.ReadToEnd();
        init.WaitForExit();
        if (init.ExitCode != 0)
            throw new InvalidOperationException($"{program} init ended with exit code {init.ExitCode}");
    }
}
