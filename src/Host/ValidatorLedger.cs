using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Root;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Validating;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Host;

/// <summary>The composition root of a validator's ledger node, within its holder's process.</summary>
/// <param name="interfaces">The machine's addresses.</param>
sealed class ValidatorLedger(
    NodeSettings settings, MarketFile market, Func<IReadOnlyList<IPAddress>> interfaces, TextWriter log)
    : IValidatorLedger, IAsyncDisposable
{
    readonly ValidatorFiles _files = new(settings.Node.KeyFile);
    readonly SigningFolder _folder = new(settings.Node.Name, settings.Node.Data, market.Genesis);
    readonly P2pSettings? _p2p = settings.Validator.Beside(settings.P2p);
    readonly ConcurrentStack<Func<ValueTask>> _cleanups = new();

    public ValidatorChoice Choice
    {
        get => SigningFolder.Guard(() => _files.Choice);
        set => SigningFolder.Guard(() => _files.Choice = value);
    }

    public int Level
    {
        get => SigningFolder.Guard(() => _files.Level);
        set => SigningFolder.Guard(() => _files.Level = value);
    }

    public bool FollowsAlways => settings.Validator.FollowsAlways;

    public ISigningStore Keys => _folder;

    public IReadOnlyList<string> Addresses => SaleSetup.Publishable(market,
        OwnAddresses.For(Reach.Machine, P2p.Announce, Node.Net(P2p).Listen, interfaces(), [])
            .OrderBy(static address => (address.IsLoopback, address.Kind)));

    P2pSettings P2p => _p2p ?? throw new IOException("a validator needs an open port; set quil.validator.listen");

    public async Task StartAsync(NodeIdentity key, LedgerExchange exchange)
    {
        try
        {
            await BuildAsync(key, exchange);
        }
        catch (Exception e) when (SigningFolder.Explain(e) is { } explained)
        {
            await StopAsync();
            throw explained;
        }
    }

    public async Task StopAsync()
    {
        while (_cleanups.TryPop(out var end))
            await end();
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    async Task BuildAsync(NodeIdentity key, LedgerExchange exchange)
    {
        FreePort.Require(P2p.Listen.Address, P2p.Listen.Port, key.Name, "set quil.validator.listen to another port");
        var vdf = VdfSetup.Arithmetics(settings.Vdf);
        var store = SqliteStore.Open(_folder.Journal);
        _cleanups.Push(store.DisposeAsync);
        var lease = await new SingleProcessPlacement(store, key.Name).Acquire(ShardId.Node, Background.Stopping);
        store.Database.WriteUnder(lease.Epoch);
        var transport = Node.Transport(settings, key);
        _cleanups.Push(transport.DisposeAsync);
        var ports = new LedgerPorts(key, market, transport, Node.Net(P2p))
        {
            Topics = settings.Gossip,
            VdfProver = VdfProverActor.Props(vdf, new(settings.Vdf.Slice, settings.Vdf.ProofWorkers)),
            VdfVerifiers = VdfVerifierPool.Props(vdf, VdfSetup.Verifiers(settings.Vdf.Verify, null)),
            RandomBytes = RandomNumberGenerator.GetBytes,
            // The binding of the key detects a copy, and knows a planned one.
            StateMarker = new StateMarkerFile(settings.Node.KeyFile, data: null),
            Keep = settings.Journal.Keep,
            Probe = ProbeAsync,
        };
        // The new threads and timers must not inherit the calling actor's ownership of tasks.
        Task starting;
        using (ExecutionContext.SuppressFlow())
            starting = Task.Run(() => StartActors(new EventStoresSetup(store.Database), ports, exchange));
        await starting;
    }

    async Task<bool> ProbeAsync(Multiaddr address)
    {
        await using var transport = Node.Transport(settings, _folder.NewKey());
        return await HandshakeProbe.RunAsync(transport, address);
    }

    void StartActors(EventStoresSetup stores, LedgerPorts ports, LedgerExchange exchange)
    {
        var system = NodeSystem.Create("ledger", stores, settings: SystemSettings.Of(settings));
        _cleanups.Push(async () =>
        {
            await system.Terminate();
            await NodeTasks.StopAsync(system, new NodeLog(log).Info);
        });
        system.RegisterOnTermination(() => exchange.Report = exchange.Report with { Failure = "its actors stopped" });
        system.LogTo(new NodeLog(log));
        LedgerSupervisor.Start(system, ports, exchange);
    }
}
