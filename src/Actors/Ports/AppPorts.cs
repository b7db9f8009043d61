using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ports;

/// <summary>What a node needs to run apps. None of the three ports is called before the first app exists.</summary>
sealed record AppPorts(IGuestRunner Runner, IAppBindings Bindings, IAppObjects Objects) : InstancePorts(Objects)
{
    /// <summary>See <see cref="AppFootprint"/>. The service table keeps it current.</summary>
    public long FootprintBytes { get; set; }

    /// <summary>Those of the apps' histories that have expired early. The service table keeps it current.</summary>
    public IReadOnlyList<ShortHistory> ShortHistories { get; set; } = [];

    /// <summary>Set when /user/storage has started.</summary>
    public IWorkerMarket? Workers { get; set; }

    /// <summary>Whether HTTP requests get lines, and their paths are counted.</summary>
    public bool LogsRequests { get; init; } = true;

    /// <summary>The slots of handlers. Actors have half as many in addition.</summary>
    public SlotLimits Slots { get; init; } = new();

    /// <summary>Null on a node that cannot start processes.</summary>
    public Lazy<IFunctionHost>? Functions { get; init; }

    /// <summary>The most calls of one app's jobs, and the most tasks, that run at once.</summary>
    public int JobSlots { get; init; } = 1;

    /// <summary>Null on a node that runs no commands.</summary>
    public Lazy<ITaskRunner>? Tasks { get; init; }

    public IProcessEvents? ProcessEvents { get; init; }

    /// <summary>Opens a connection on which this node and a member forward requests.</summary>
    public Func<Bytes32, Task>? DialMemberAsync { get; init; }

    /// <summary>What this member tells its hosts.</summary>
    public Func<Task<HostNetwork>> DescribeNetworkAsync { get; init; } = static () => Task.FromResult(HostNetwork.None);

    /// <summary>Serves the AWS APIs on a stream of the host with this key.</summary>
    public Func<Bytes32, IAwsQuota, Stream, CancellationToken, Task> ServeHostAwsAsync { get; init; }
        = static (_, _, _, _) => Task.CompletedTask;

    /// <summary>Serves a tunnel of that host, whose bytes count like those of AWS requests.</summary>
    public Func<HostRow, IAwsQuota, Stream, CancellationToken, Task> ServeHostTunnelAsync { get; init; }
        = static (_, _, _, _) => Task.CompletedTask;

    /// <summary>What members have received for each app of a pool. The service table keeps it current.</summary>
    public IReadOnlyDictionary<string, long> ReceivedBytes { get; set; } = new Dictionary<string, long>();

    /// <summary>Set once the service table has an app that members build.</summary>
    public bool HasSources { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}

/// <summary>What a node needs to run the instances of process apps.</summary>
/// <param name="FreeMemory">The bytes that further processes could use.</param>
sealed record ProcessPorts(IProcessSandbox Sandbox, IInstanceLinks Links, IAppArchives Archives, Func<long> FreeMemory)
{
    /// <summary>Whether the disk of the apps' files takes no more writes.</summary>
    public Func<bool> IsDiskFull { get; init; } = static () => false;
}
