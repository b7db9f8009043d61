using QuilActors.Actors;
using QuilActors.Actors.Market;
using QuilActors.Actors.Net;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A new machine that restores an account from holders or a backup, and then runs its member.</summary>
sealed class SimRestore
{
    readonly World _world;
    readonly HouseNetwork _network;
    Func<RestoreRequest, Task<AccountRestore>>? _prepare;

    public SimRestore(World world, HouseNetwork network)
    {
        (_world, _network) = (world, network);
        Node = world.AddHolder(context =>
        {
            if (Genesis is null) Connect(context);
            else network.Start(context, Genesis);
        }, $"n{world.Nodes.Count + 1}");
    }

    public SimNode Node { get; }

    /// <summary>That of the restored network; null until a restore has succeeded.</summary>
    public Genesis? Genesis { get; private set; }

    /// <summary>Called before each request to a holder, with its account epoch.</summary>
    public Action<uint>? BeforeRequest { get; init; }

    /// <exception cref="RecoveryException">The account cannot be restored now.</exception>
    public async Task<RestoreReport> RunAsync(RestoreRequest request)
    {
        var (header, report) = await (await _prepare!(request)).RunAsync(() =>
        {
            Node.Journal.Crash(CrashMode.WipeDisk);
            return Task.FromResult<IJournal>(Node.Journal);
        });
        Succeed(header, report.Epoch);
        return report;
    }

    /// <exception cref="RecoveryException">The backup cannot be restored.</exception>
    public async Task<OpenedBackup> RunAsync(RepositoryReader reader, string? id)
    {
        var backup = await reader.OpenAsync(id);
        await backup.RestoreAsync(_network.IdentityOf(Node), Node.Journal, Node.Blobs, Clock.Now(Node.System!),
            _world.Stream("restore").Bytes);
        Succeed(backup.Manifest.Header, backup.NextEpoch);
        return backup;
    }

    /// <summary>Call it outside the node's turn.</summary>
    public void StartMember()
    {
        Node.Crash(CrashMode.KeepJournal);
        _world.SetInCore(Node, true);
        Node.Start();
    }

    void Succeed(RecoveryHeader header, uint epoch)
    {
        var genesis = header.Successor(
            _network.IdentityOf(Node).PublicKey, epoch, Clock.Now(Node.System!), _world.Stream("restore").Bytes);
        // A header has only the name of the profile, whose constants a simulation may have changed.
        Genesis = genesis with { Profile = _network.Genesis.Profile };
    }

    void Connect(SimNodeContext context)
    {
        var (identity, signatures) = (_network.IdentityOf(context.Node), _network.Signatures);
        var net = context.System.ActorOf(PeerManager.Props(
            new NetSettings { Listen = [], Signatures = signatures }, context.Transport(identity.PeerId), identity),
            "net");
        var link = new NetHolderLink(net);
        var discovery = new AccountDiscovery((holder, head, body, timeout) =>
        {
            var reader = new CanonicalReader(head);
            BeforeRequest?.Invoke(HolderCredential.Read(ref reader).Epoch);
            return link.SendAsync(holder, head, body, timeout);
        }, identity, signatures, context.RandomBytes.Invoke);
        _prepare = request => discovery.PrepareAsync(context.System, request, request.Market is not { } market ? null
            : MarketClient.Over(
                context.System, net, market, MarketChecker.Trusting(signatures) with { AcceptsExpired = true }));
    }
}
