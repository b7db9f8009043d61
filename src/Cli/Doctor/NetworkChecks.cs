using System.Net;
using System.Net.Sockets;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Doctor;

/// <summary>Checks the local network in the home folder: settings, ports, nodes and quorum.</summary>
static class NetworkChecks
{
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    public static async Task<List<Finding>> Run(
        string home, Func<string, string?> environment, CancellationToken cancel)
    {
        DevnetLayout? layout;
        try
        {
            layout = DevnetFile.Read(home);
        }
        catch (SetupException e)
        {
            return [Finding.Fault("network", e.Message, e.Hint)];
        }
        if (layout is null)
        {
            return
            [
                Finding.Good("network", $"none was started in {home} yet"),
                .. Ports(new DevnetLayout(home, 3, DevnetLayout.DefaultBasePort).Nodes),
            ];
        }
        var findings = new List<Finding>();
        var silent = new List<NodeLayout>();
        // A server has only its own node, whose health covers the quorum.
        var isServer = ServerHome.Is(home);
        var nodes = isServer ? [layout.Nodes[^1]] : layout.Nodes;
        var answers = await Task.WhenAll(nodes.Select(node => Ask(node, cancel)));
        var former = FormerMembers.In(
            layout, answers.Select(static one => one.Members).MaxBy(static one => one?.Frame));
        foreach (var (node, (status, _, failure)) in nodes.Zip(answers))
        {
            if (status is null && former.Contains(node.Name))
            {
                findings.Add(Finding.Good(node.Name, "has left or was replaced; it need not run"));
                continue;
            }
            findings.Add(Settings(node, environment));
            if (status is not null && findings[^1].Health == Health.Ok)
                findings.AddRange(await EncryptionCheck.RunAsync(node, environment));
            findings.AddRange(status is null ? [failure!] : States(node.Name, status));
            if (failure?.Health == Health.Fault)
                silent.Add(node);
        }
        findings.AddRange(Clock([.. answers.Select(static one => one.Status).OfType<NodeStatus>()]));
        if (await LevelAsync(nodes.Where((_, index) => answers[index].Status is not null), cancel) is { } level)
            findings.Add(level);
        if (Array.FindIndex(answers, static one => one.Status?.Health?.Ready == true) is >= 0 and var ready
            && await RoleCheck.RunAsync(nodes[ready], AnswerWithin, cancel) is { } roles)
            findings.Add(roles);
        if (Array.FindIndex(answers, static one => one.Status is not null) is >= 0 and var running)
            findings.AddRange(await OwnerCheck.RunAsync(layout.Home, nodes[running], AnswerWithin, cancel));
        findings.AddRange(Ports(silent));
        if (!isServer && layout.NodeCount - former.Count is > 0 and var expected)
            findings.Add(Quorum(expected, expected - silent.Count));
        return findings;
    }

    /// <returns>Those of the home's last node; null if it has none, or they cannot be read.</returns>
    public static BuildSettings? FindBuildSettings(string home, Func<string, string?> environment)
    {
        try
        {
            if (DevnetFile.Read(home)?.Nodes is not [.., var node])
                return null;
            string[] site = ServerHome.Is(home) && File.Exists(ServerHome.SiteFile) ? [ServerHome.SiteFile] : [];
            return SettingsLoader.Read(SettingsLoader.LoadTree([node.ConfigFile, .. site], [], environment))
                .Apps.Builds;
        }
        catch (Exception e) when (e is SetupException or SettingsException or HoconException or IOException)
        {
            return null;
        }
    }

    static async Task<Finding?> LevelAsync(IEnumerable<NodeLayout> running, CancellationToken cancel)
    {
        foreach (var node in running)
        {
            try
            {
                using var admin = AdminClient.ForSocket(node.AdminSocket, AnswerWithin);
                var view = await admin.CallAsync(UpgradeRoutes.Get, cancel);
                var found = $"the network runs at level {view.Level}";
                return UpgradeCheck.NextStep(view) is { } step
                    ? Finding.Warning("level", found, step) : Finding.Good("level", found);
            }
            catch (CliException)
            {
                // It is still starting, or runs a program from before levels.
            }
        }
        return null;
    }

    static Finding Settings(NodeLayout node, Func<string, string?> environment)
    {
        var check = $"{node.Name} settings";
        if (!File.Exists(node.ConfigFile))
            return Finding.Fault(check, $"{node.ConfigFile} is missing", "start the network again with `quil up`");
        try
        {
            SettingsLoader.Read(SettingsLoader.LoadTree([node.ConfigFile], [], environment));
            return Finding.Good(check, "valid");
        }
        catch (Exception e) when (e is SettingsException or HoconException)
        {
            return Finding.Fault(check, e.Message.ReplaceLineEndings("; "),
                $"quil node config validate --config {ShellWord.Quote(node.ConfigFile)}");
        }
    }

    /// <summary>Reports the nodes' clock comparisons; empty until one has been made.</summary>
    internal static IEnumerable<Finding> Clock(List<NodeStatus> statuses)
    {
        const string check = "clock";
        var off = statuses.Where(static status => status.ClockIsOff).ToArray();
        if (off.Length > 0)
        {
            yield return Finding.Fault(
                check, string.Join("; ", off.Select(static status => $"{status.Name}: {status.Clock}")),
                "set the clock of its machine: timedatectl set-ntp true");
        }
        else if (statuses.FirstOrDefault(static status => status.ClockAheadSeconds is not null) is { } compared)
            yield return Finding.Good(check, compared.Clock!);
    }

    /// <summary>A row for the node, and one for each issue of its health.</summary>
    internal static IEnumerable<Finding> States(string name, NodeStatus status)
    {
        var health = status.Health ?? HealthModel.Apply(status, new HealthFacts()).Health!;
        // A node that only follows the chain serves no data, but nothing about it is broken.
        Finding[] issues = [.. health.Issues.Select(issue => new Finding($"{name} {issue.Check}",
            issue is { IsFault: true, Check: not HealthModel.Membership } ? Health.Fault : Health.Warning,
            issue.Message, issue.Fix))];
        var found = $"{(health.Ready ? "" : "not ready: ")}{status.Phase}, {status.Peers} peers, "
            + (status.Head is { } head ? $"frame {head.Number}" : "no frame yet");
        return issues.Prepend(issues.Length == 0
            ? Finding.Good(name, found)
            : new Finding(name, issues.Max(static issue => issue.Health), found, "see the following rows"));
    }

    static async Task<(NodeStatus? Status, MembersView? Members, Finding? Failure)> Ask(
        NodeLayout node, CancellationToken cancel)
    {
        NodeStatus? status = null;
        try
        {
            using var admin = AdminClient.ForSocket(node.AdminSocket, AnswerWithin);
            status = await admin.CallAsync(NodeRoutes.GetStatus, cancel);
            return (status, await admin.CallAsync(MemberRoutes.List, cancel), null);
        }
        catch (CliException) when (status is not null)
        {
            return (status, null, null);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.Timeout)
        {
            // It holds its ports and counts for the quorum.
            return (null, null, Finding.Warning(node.Name, $"slow: no answer within {AnswerWithin.TotalSeconds:0} s",
                $"check this machine's load and {node.LogFile}"));
        }
        catch (CliException e)
        {
            var start = ServerHome.Is(Path.GetDirectoryName(node.Folder)!)
                ? $"quil server init; see journalctl -u quil@{node.Name}"
                : $"quil up, or quil lab restart {node.Name}; see {node.LogFile}";
            return (null, null, File.Exists(node.KeyFile)
                ? Finding.Fault(node.Name, e.Message, start)
                : Finding.Fault(node.Name, $"{node.KeyFile} is missing",
                    $"quil backup restore BACKUP --node {node.Name}, or quil shard replace {node.Name}"));
        }
    }

    // Ports of nodes that do not run must be free.
    static IEnumerable<Finding> Ports(IEnumerable<NodeLayout> nodes)
    {
        foreach (var node in nodes)
        {
            foreach (var port in node.Ports)
            {
                if (!IsFree(port))
                {
                    yield return Finding.Fault($"{node.Name} port {port}", "another program listens on it",
                        "stop that program, or give the network other ports: quil up --base-port N");
                }
            }
        }
    }

    internal static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            socket.Listen();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    internal static Finding Quorum(int nodes, int alive)
    {
        const string check = "quorum";
        var needed = nodes / 2 + 1;
        var found = $"{alive} of {nodes} nodes are running";
        if (alive < needed)
            return Finding.Fault(check, $"{found}, but writes need {needed}", "start them: quil up");
        return alive < nodes
            ? Finding.Warning(check, $"{found}, enough for writes", "start the others: quil lab restart NAME")
            : Finding.Good(check, found);
    }
}
