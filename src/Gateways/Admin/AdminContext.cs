using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Admin;

/// <summary>The parts of a running node that the admin API needs.</summary>
sealed record AdminContext
{
    public required ActorSystem System { get; init; }

    public required NodeActors Actors { get; init; }

    /// <summary>Written by /user/admin.</summary>
    public required AdminFeed Feed { get; init; }

    public required AdminViews Views { get; init; }

    public required FilesClient Files { get; init; }

    /// <summary>Client for queues, keys and the other services; null omits their route.</summary>
    public ServicesClient? Services { get; init; }

    /// <summary>Null if the node does not run apps.</summary>
    internal Apps.AppPlatform? Apps { get; init; }

    /// <summary>Null if the node does not use ACME.</summary>
    internal Certificates.AcmeCertificates? Certificates { get; init; }

    /// <summary>Root access keys, which the graph routes accept like the admin token; null for none.</summary>
    public SigV4.IAccessKeys? RootKeys { get; init; }

    /// <summary>MQTT over WebSocket; null for none.</summary>
    public Mqtt.MqttGateway? Mqtt { get; init; }

    /// <summary>Upload buffers, not shared with the S3 gateway.</summary>
    public required BlockBuffers Buffers { get; init; }

    public required MetricsText Metrics { get; init; }

    /// <summary>The bearer token for the TCP port. The Unix socket needs none, and browsers use a session.</summary>
    public required string Token { get; init; }

    /// <summary>Takes the place of <see cref="Token"/> on a node that can replace it.</summary>
    internal NodeToken? CurrentToken { get; init; }

    /// <summary>Null if the gateway serves no whole node.</summary>
    internal Actors.NodePorts? Ports { get; init; }

    /// <summary>Where a browser on this machine finds the dashboard, e.g. <c>http://127.0.0.1:8601</c>.</summary>
    public string DashboardUrl { get; init; } = "";

    /// <summary>Whether the TCP port listens beyond the loopback interface.</summary>
    public bool IsOpenToOthers { get; init; }

    /// <summary>Enables the routes that change actors, the journal, shard placement and cluster machines.</summary>
    public bool AllowWrite { get; init; }

    /// <summary>Whether a token with the scope <c>all</c> counts as the node's own credentials.</summary>
    internal bool TrustsNetworkTokens { get; init; }

    /// <summary>Null if no other machine can take over the node.</summary>
    public Handover? Handover { get; init; }

    /// <summary>Null where the node has no cluster.</summary>
    public ClusterAccess? Cluster { get; init; }

    /// <summary>The database that answers SPARQL; null if there is none.</summary>
    public Storage.Graphs.GraphDatabase? Graphs { get; init; }

    /// <summary>The effective settings.</summary>
    public IReadOnlyList<ConfigEntryView> Config { get; init; } = [];

    /// <summary>Bytes of the journal's files; 0 where it is in a database.</summary>
    public Func<long> JournalBytes { get; init; } = static () => 0;

    /// <summary>Null if the node has no real machine.</summary>
    internal Func<ServerUsage>? MeasureUsage { get; init; }

    /// <summary>Checks and stores pairs of shared settings; null unless the node is a server's.</summary>
    internal Func<IReadOnlyList<string>, CancellationToken, Task>? ChangeSettings { get; init; }

    /// <summary>Reasons for not being ready that the host adds to the health checks. Called per probe.</summary>
    public Func<IReadOnlyList<string>> NotReady { get; init; } = static () => [];

    /// <summary>Supplies the list of network recoveries.</summary>
    internal Protocols.Consensus.Genesis? Genesis { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The network's time, which policy conditions test.</summary>
    internal TimeProvider PolicyTime { get; init; } = TimeProvider.System;

    /// <summary>Longest wait for an actor's answer.</summary>
    public TimeSpan AskTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Returns the feed's earnings, which include the last hour's sum. Until the feed has any, asks the
    /// ledger.</summary>
    public async Task<EarningsView> EarningsAsync() => Feed.Earnings ?? Views.EarningsOf(
        await Actors.Consensus.Ask<ChainEarnings>(new GetEarnings(0), AskTimeout),
        Feed.Status?.Phase ?? NodePhase.Starting, 0);

    /// <exception cref="AdminException"><see cref="AllowWrite"/> is off.</exception>
    public void RequireWrite(string what)
    {
        if (!AllowWrite)
            throw AdminException.WriteDisabled(what);
    }
}
