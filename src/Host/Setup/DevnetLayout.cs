namespace QuilActors.Host.Setup;

/// <summary>Where a local network lives: folders and loopback ports of its nodes. Node i (from 1) adds
/// <c>10 * (i - 1)</c> to every port.</summary>
/// <param name="Home">The folder that holds a folder per node; absolute.</param>
/// <param name="NodeCount">1 to <see cref="NodesMax"/>.</param>
/// <param name="BasePort">Gateway port of the first node; its admin port is the next one.</param>
sealed record DevnetLayout(string Home, int NodeCount, int BasePort)
{
    public const int NodesMax = 7;

    /// <summary>The maximum number of machines in a node's cluster.</summary>
    public const int MachinesMax = 16;

    public const int DefaultBasePort = 8600;
    const int PortStep = 10;
    const int MachinePortStep = 100;
    const int P2pOffset = 8336 - DefaultBasePort;

    public IReadOnlyList<NodeLayout> Nodes { get; } =
        [.. Enumerable.Range(1, NodeCount).Select(i => new NodeLayout(
            Name: $"n{i}",
            Folder: Path.Combine(Home, $"n{i}"),
            GatewayPort: BasePort + PortStep * (i - 1),
            AdminPort: BasePort + PortStep * (i - 1) + 1,
            P2pPort: BasePort + PortStep * (i - 1) + P2pOffset))];

    /// <summary>Whether each service has a TLS port too.</summary>
    public bool HasTls { get; init; }

    /// <summary>Folders and ports of the machines that run the first node together.</summary>
    /// <param name="count">How many.</param>
    /// <param name="shareHost">Whether they run on one host, so that each needs ports of its own.</param>
    public IReadOnlyList<NodeLayout> Machines(int count, bool shareHost)
        => [.. Enumerable.Range(0, count).Select(i => (Name: $"m{i + 1}", Add: shareHost ? i * MachinePortStep : 0))
            .Select(one => new NodeLayout(one.Name, Path.Combine(Nodes[0].Folder, one.Name),
                Nodes[0].GatewayPort + one.Add, Nodes[0].AdminPort + one.Add, Nodes[0].P2pPort + one.Add))];

    /// <summary>The genesis that all nodes share.</summary>
    public string GenesisFile => Path.Combine(Home, "genesis.json");

    public string KeysFolder => Path.Combine(Home, "keys");

    /// <summary>The 32-byte key with which all nodes encrypt object keys.</summary>
    public string ClusterKeyFile => Path.Combine(KeysFolder, "cluster.key");

    /// <summary>The root access key of the gateway.</summary>
    public string AccessKeyFile => Path.Combine(KeysFolder, "access.json");

    /// <summary>The socket on which <c>quil up</c> accepts kill, restart and stop commands.</summary>
    public string ControlSocket => ControlSocketOf(Home);

    internal static string ControlSocketOf(string home) => Path.Combine(home, "up.sock");

    /// <summary>The name of the node with this admin socket, if its home has a control socket; else null.</summary>
    internal static string? NodeUnderControlAt(string socket)
        => Path.GetDirectoryName(socket) is { } folder && Directory.Exists(folder)
            && Path.GetDirectoryName(folder) is { } home && File.Exists(ControlSocketOf(home))
                ? Path.GetFileName(folder) : null;
}

/// <summary>One node of a local network; all ports on 127.0.0.1.</summary>
sealed record NodeLayout(string Name, string Folder, int GatewayPort, int AdminPort, int P2pPort)
{
    /// <summary>The Ed25519 seed of the node.</summary>
    public string KeyFile => Path.Combine(Folder, "node.key");

    public string ConfigFile => Path.Combine(Folder, "node.conf");

    /// <summary>The admin API without a token, for the owner of the folder alone.</summary>
    public string AdminSocket => Path.Combine(Folder, "quil.sock");

    public string LogFile => Path.Combine(Folder, "node.log");

    public string GatewayUrl => $"http://127.0.0.1:{GatewayPort}";

    public string AdminUrl => $"http://127.0.0.1:{AdminPort}";

    public int MqttPort => GatewayPort + 2;

    public string MqttUrl => $"mqtt://127.0.0.1:{MqttPort}";

    /// <summary>Used with <see cref="DevnetLayout.HasTls"/> only.</summary>
    public int TlsPort => GatewayPort + 3;

    public string TlsUrl => $"https://127.0.0.1:{TlsPort}";

    /// <summary>Also used only with TLS. The preceding port is a clustered node's MQTT port.</summary>
    public int MqttTlsPort => GatewayPort + 5;

    public string MqttTlsUrl => $"mqtts://127.0.0.1:{MqttTlsPort}";

    /// <summary>False for a holder, whose layout repeats its admin port.</summary>
    internal bool HasGateway => GatewayPort != AdminPort;

    internal int AppsPort => GatewayPort + Settings.AppsSettings.PortOffset;

    internal int AdminTlsPort => GatewayPort + 8;

    internal int AppsTlsPort => GatewayPort + 7;

    /// <summary>The ports that the node needs in order to start.</summary>
    public IReadOnlyList<int> Ports => [GatewayPort, AdminPort, P2pPort];
}
