using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Chain;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Admin;

/// <summary>What the admin edge serves.</summary>
public sealed record AdminContext
{
    public required ActorSystem System { get; init; }

    public required NodeActors Actors { get; init; }

    /// <summary>Written by /user/admin.</summary>
    public required AdminFeed Feed { get; init; }

    public required AdminViews Views { get; init; }

    public required FilesClient Files { get; init; }

    /// <summary>Queues, keys and the others; null for none.</summary>
    public Services.ServicesClient? Services { get; init; }

    /// <summary>Open the routes of graphs as the token does; null for none.</summary>
    public SigV4.IAccessKeys? RootKeys { get; init; }

    /// <summary>MQTT over WebSocket; null for none.</summary>
    public Mqtt.MqttGateway? Mqtt { get; init; }

    /// <summary>Memory of uploads, shared with no other edge.</summary>
    public required BlockBuffers Buffers { get; init; }

    public required MetricsText Metrics { get; init; }

    /// <summary>Opens the TCP port for programs; the unix socket needs none, a browser gets one of its own.</summary>
    public required string Token { get; init; }

    /// <summary>Where a browser on this machine finds the dashboard, e.g. <c>http://127.0.0.1:8601</c>.</summary>
    public string DashboardUrl { get; init; } = "";

    /// <summary>Whether the TCP port listens beyond the loopback interface.</summary>
    public bool IsOpenToOthers { get; init; }

    /// <summary>Whether actors may be told, stopped, restarted, suspended and resumed from outside.</summary>
    public bool AllowWrite { get; init; }

    /// <summary>Null where no other machine can take the node over.</summary>
    public Handover? Handover { get; init; }

    /// <summary>Null where the node has no cluster.</summary>
    public ClusterAccess? Cluster { get; init; }

    /// <summary>What SPARQL is answered from; null for nothing.</summary>
    public Storage.Graphs.GraphDatabase? Graphs { get; init; }

    /// <summary>The settings in force.</summary>
    public IReadOnlyList<ConfigEntryView> Config { get; init; } = [];

    /// <summary>Bytes of the journal's files; 0 where it is in a database.</summary>
    public Func<long> JournalBytes { get; init; } = static () => 0;

    /// <summary>A host's own reasons why the node should get no work, beyond its health. Called per probe.</summary>
    public Func<IReadOnlyList<string>> NotReady { get; init; } = static () => [];

    /// <summary>For the recoveries that the node follows.</summary>
    internal Protocols.Consensus.Genesis? Genesis { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Longest wait for an actor's answer.</summary>
    public TimeSpan AskTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The collector's view has the sum of the hour; before its first one the ledger is asked.</summary>
    public async Task<EarningsView> EarningsAsync() => Feed.Earnings ?? Views.EarningsOf(
        await Actors.Consensus.Ask<ChainEarnings>(new GetEarnings(0), AskTimeout),
        Feed.Status?.Phase ?? NodePhase.Starting, 0);

    /// <exception cref="AdminException">The node lets nobody change what it runs and stores.</exception>
    public void RequireWrite(string what)
    {
        if (!AllowWrite)
            throw AdminException.NoChange(what);
    }
}
