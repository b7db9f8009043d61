using System.Net;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Host.Apps;

/// <summary>Configures the sandbox of process apps, and tells it what of the node they must not reach.</summary>
static class NodeSandbox
{
    public static IProcessSandbox Create(
        NodeSettings node, string folder, IOutboundPolicy? outbound = null, DiskFaults? faults = null,
        Func<long?>? networkDiskBytes = null)
    {
        if (!OperatingSystem.IsLinux())
            return NoSandbox.NeedsLinux;
        if (node.Apps.Processes is not { } processes)
            return NoSandbox.SwitchedOff;
        var settings = new SandboxSettings(folder)
        {
            IsIsolated = processes.IsIsolated,
            Cgroup = processes.Cgroup,
            DiskBytes = processes.DiskBytes,
            NetworkDiskBytes = () => networkDiskBytes?.Invoke(),
            PrivateFolders = PrivateFolders(node),
        };
        var rules = new OutboundRules(outbound?.Allowed ?? node.Apps.Outbound) { IsAdminPort = IsAdminPort };
        var ofBuilds = new OutboundRules(node.Apps.Builds?.Outbound ?? [])
        { IsAdminPort = IsAdminPort, Key = BuildCommand.OutboundSetting };
        return new ProcessSandbox(settings, new(rules, new OutboundSockets(outbound)) { Latest = Latest })
        {
            BuildRules = ofBuilds,
            DiskFaults = faults,
        };

        OutboundRules Latest() => outbound?.Allowed is not { } now || ReferenceEquals(now, rules.Allowed) ? rules
            : rules = new(now) { IsAdminPort = IsAdminPort };

        bool IsAdminPort(IPAddress address, int port)
            => (port == node.Admin.Listen.Port || port == node.Admin.TlsListen?.Port) && IsThisMachine(address);
    }

    /// <summary>Deletes the files of the sandboxes that ran when the node was killed. Their apps have moved, so the
    /// node may not use its sandbox again for a long time.</summary>
    public static void DeleteLeftovers(NodeSettings node, string folder)
    {
        if (!OperatingSystem.IsLinux() || !Directory.Exists(folder))
            return;
        try
        {
            PreparedSandbox.DeleteAll(new SandboxSettings(folder) { Cgroup = node.Apps.Processes?.Cgroup });
        }
        catch (Exception fault) when (FileTree.IsFileError(fault))
        {
            // The first use of the sandbox tries again, and reports it.
        }
    }

    /// <summary>A node without process apps still makes temporary copies, for imports and exports.</summary>
    public static IVolumeFiles Volumes(
        IProcessSandbox sandbox, string folder, Func<long> spareBytes, Action<string> beforeOpen)
    {
        if (!OperatingSystem.IsLinux())
            return new NoVolumeFiles();
        return new VolumeFiles(folder, sandbox is ProcessSandbox real ? real.MountAsync : RefuseAsync, spareBytes)
        {
            BeforeOpen = beforeOpen,
            Sandbox = sandbox,
        };

        async Task<FuseMount> RefuseAsync()
            => throw new Refusal(IVolumeFiles.Unsupported, (await sandbox.SupportAsync(default)).Problem!);
    }

    public static string[] PrivateFolders(NodeSettings node)
        => [node.Node.Data, .. PrivateFiles(node).Select(Path.GetDirectoryName).OfType<string>()];

    /// <summary>The genesis file is no secret, but its folder also holds the other nodes of <c>quil up</c>.</summary>
    static string?[] PrivateFiles(NodeSettings node) =>
    [
        node.Node.KeyFile, node.Node.ClusterKeyFile, node.Node.AccessKeyFile, node.Node.GenesisFile, node.Admin.Socket,
        node.Admin.TokenFile, node.PassphraseFile, node.Journal.Postgres.PasswordFile,
        node.Gateway.Certificate.KeyFile ?? node.Gateway.Certificate.CertificateFile,
    ];

    static bool IsThisMachine(IPAddress address)
        => IPAddress.IsLoopback(address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)
            || MemberAddresses.OfThisMachine().Contains(address);
}
