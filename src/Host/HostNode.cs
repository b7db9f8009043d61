using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using Akka.Actor;
using Microsoft.Extensions.Logging;
using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Metrics;
using QuilActors.Host.Apps;
using QuilActors.Host.Hosts;
using QuilActors.Host.Listeners;
using QuilActors.Host.Logging;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Storage.Journal;

namespace QuilActors.Host;

/// <summary>The composition root of a host: a sandbox, connections to the members, its actors and an admin socket. It
/// opens no port.</summary>
sealed class HostNode : IAsyncDisposable
{
    readonly Stack<Func<ValueTask>> _cleanups = new();
    readonly NodeSettings _settings;
    readonly NodeLog _log;
    readonly Meter _meter = new("quil.apps");
    readonly HostOutbound _outbound;
    readonly long _started = TimeProvider.System.GetTimestamp();
    AppMachine _machine = null!;
    HostRuntime _runtime = null!;
    volatile string? _sandboxProblem;

    HostNode(NodeSettings settings, TextWriter log)
        => (_settings, _log, _outbound) = (settings, new(log), new(settings, MemberAddresses.OfThisMachine));

    /// <summary>Runs until it is told to stop. A removed host stops its apps, and goes on saying so.</summary>
    /// <exception cref="SetupException">A file or disk is unusable.</exception>
    public static async Task RunAsync(NodeSettings settings, TextWriter log, CancellationToken stop)
    {
        try
        {
            await using var node = new HostNode(settings, log);
            await node.ServeAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The normal end.
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    public async ValueTask DisposeAsync()
    {
        while (_cleanups.TryPop(out var end))
            await end();
        _meter.Dispose();
    }

    async Task ServeAsync(CancellationToken stop)
    {
        var state = HostState.Read(_settings.HostStateFile!);
        var identity = NodeKeys.Read(state.Name, _settings.Node.KeyFile);
        DataFolder.Make(_settings.Node.Data);
        // A member's lock, so that no node of any kind shares the folder.
        Own(JournalLock.Take(Path.Combine(_settings.Node.Data, DataFolder.JournalFile)));
        var metrics = Own(new MetricsText(one => one == _meter));
        var system = Start(state, identity);
        var admin = _settings.Admin;
        var certificates = admin.TlsListen is null ? null : ServerCertificates.Of(_settings);
        var port = new HolderAdminPort(new HostAdmin(cancel => DescribeAsync(identity, cancel), metrics)
            .Handler(AdminAccess.Token(admin.TokenFile), !IPAddress.IsLoopback(admin.Listen.Address)));
        await port.ServeAsync(admin.PlainListen, GatewayTls.At(admin.TlsListen, certificates), admin.Socket, async () =>
        {
            _log.Info($"host {state.Name} starts");
            if (await FindSandboxProblemAsync(stop) is { } problem)
                _log.Warning($"this host cannot run apps: {problem}");
            using var memory = new SpareMemory();
            using var whileIdle = new HolderMemory(() => _runtime.Ports.Directory.Count == 0);
            await system.WhenTerminated.WaitAsync(stop);
        }, stop);
        throw new InvalidOperationException("the host's actors stopped; see the log above");
    }

    ActorSystem Start(HostState state, NodeIdentity identity)
    {
        _machine = new(_settings, new(identity.Seed.Span), _settings.Encryption.IsOn ?? true, _outbound,
            static () => long.MaxValue, _log.Warning);
        _machine.WarnAtEarlyExit(_log.Warning);
        _cleanups.Push(_machine.DisposeAsync);
        var transport = Node.Transport(_settings, identity);
        _cleanups.Push(transport.DisposeAsync);
        var dialer = new HostDialer(transport, fault => _log.Warning($"a member's connection failed: {fault}"));
        _cleanups.Push(dialer.DisposeAsync);
        var system = NodeSystem.CreateWithoutJournal("quil", SystemSettings.OfHost(_settings));
        _cleanups.Push(async () =>
        {
            await system.Terminate();
            await NodeTasks.StopAsync(system, _log.Info);
        });
        system.LogTo(_log);
        var started = new TaskCompletionSource<HostRuntime>(TaskCreationOptions.RunContinuationsAsynchronously);
        var gateway = CreateGateway(system);
        var links = new InstanceLinks(
            (connection, cancel) => SandboxAws.RelayAsync(connection, _runtime.OpenAwsAsync, cancel),
            TimeProvider.System)
        {
            ServeLinkAsync = (client, use, cancel) => gateway.Value.Links.ServeOnHostAsync(client, use, cancel),
        };
        _outbound.Dialled = [.. state.Contacts().SelectMany(static one => one.Addresses)];
        started.SetResult(_runtime = HostRuntime.Start(system, new()
        {
            Self = identity.PublicKey,
            Name = state.Name,
            Version = Node.Version(),
            Dialer = dialer,
            Members = state.Contacts(),
            SaveMembers = members =>
            {
                _outbound.Dialled = [.. members.SelectMany(static one => one.Addresses)];
                state.With(members).Write(_settings.HostStateFile!);
            },
            OnNetwork = bytes =>
            {
                var network = HostNetwork.Decode(bytes) ?? HostNetwork.None;
                _outbound.Apply(network);
                _machine.NetworkDiskBytes = network.DiskBytes;
            },
            Processes = archives => _machine.Processes(links, archives),
            Databases = _machine.Databases,
            ServeHttpAsync = async (stream, cancel) =>
            {
                await started.Task;
                await gateway.Value.ServeAsync(stream, cancel);
            },
            RandomBytes = RandomNumberGenerator.GetBytes,
            MeasureUsage = () => MachineUsage.Measure(_settings.Node.Data, FaultOfMachine()),
            Meter = _meter,
        }));
        _runtime.Ports.UrlOf = name => _outbound.Urls.Of(_runtime.Ports.Directory, name);
        _cleanups.Push(HandOverAsync);
        return system;
    }

    /// <summary>An idle host loads no web server for its apps.</summary>
    Lazy<InstanceGateway> CreateGateway(ActorSystem system)
    {
        ILoggerFactory? logs = null;
        var gateway = new Lazy<InstanceGateway>(() => InstanceGateway.OfHost(_runtime.Ports.Directory, _runtime.Router,
            (_, cancel) => _runtime.OpenAsync(HostStream.Tunnel, cancel),
            AppMachine.StartSql, logs = LoggerFactory.Create(builder => builder.AddProvider(new ServerLog(system)))));
        _cleanups.Push(async () =>
        {
            if (gateway.IsValueCreated)
                await gateway.Value.DisposeAsync();
            logs?.Dispose();
        });
        return gateway;
    }

    async ValueTask HandOverAsync()
    {
        try
        {
            foreach (var app in await _runtime.StopAsync(ProcessShutdown.Limit))
            {
                _log.Warning($"app {app}: no majority confirmed the last state of its database, so writes during its "
                    + "shutdown may be discarded; acknowledged writes are safe");
            }
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException or SchedulerException)
        {
            _log.Warning($"the host cannot wait for its apps, and kills their processes: {e.Message}");
        }
    }

    async Task<string?> FindSandboxProblemAsync(CancellationToken cancel)
        => _sandboxProblem = (await _machine.Sandbox.Value.SupportAsync(cancel)).Problem;

    string? FaultOfMachine() => _sandboxProblem ?? (DiskPolicy.IsExhausted(_machine.Disk())
        ? $"the disk of {_settings.Node.Data} is full; free some space" : null);

    async Task<HostProcessView> DescribeAsync(NodeIdentity identity, CancellationToken cancel)
    {
        await FindSandboxProblemAsync(cancel);
        var status = _runtime.Status;
        return new(status.Name, identity.PublicKey, Node.Version(), status.Pool,
            [.. status.Members.Select(static one => new HostMemberView(one.Name, one.IsConnected, one.Problem))],
            _runtime.Removed.IsCompleted ? []
                : [.. _runtime.Ports.Directory.All().Select(static app => app.Name).Order(StringComparer.Ordinal)],
            status.Instances, _runtime.IsRemoved, status.Problem, FaultOfMachine(), Environment.WorkingSet,
            (long)TimeProvider.System.GetElapsedTime(_started).TotalSeconds);
    }

    T Own<T>(T part)
        where T : IDisposable
    {
        _cleanups.Push(() =>
        {
            part.Dispose();
            return ValueTask.CompletedTask;
        });
        return part;
    }
}
