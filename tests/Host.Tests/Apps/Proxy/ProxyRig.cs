using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Host.Listeners;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The apps' port in front of a <see cref="ScriptedInstance"/>, on the same member or on another.</summary>
sealed class ProxyRig(bool isRemote) : IProcessRouter, IInstanceUse, IAsyncDisposable
{
    const int AttemptsMax = 3;

    readonly Stack<IAsyncDisposable> _parts = [];
    readonly AppDirectory _apps = new();
    TestMember _host = null!;
    AppsPort _port = null!;
    int _uses, _attempts;

    public DeployedApp App { get; } = new()
    {
        Serial = 1,
        Version = 1,
        User = IAppObjects.Root,
        Manifest = new()
        {
            Name = "shop",
            Process = new() { Web = "serve" },
            Http = new(true, [], []),
            Triggers = [new(TriggerKind.Queue, "orders") { Path = "/hook" }],
        },
    };

    public ScriptedInstance Instance { get; } = new();

    /// <summary>If set, the instance is on a host that these streams lead to.</summary>
    public OpenMemberStream? OpenHostStream { get; init; }

    public ManualTimers Time { get; } = new();

    public IInstanceLink Link { get; private set; } = null!;

    public ProcessEvents Events { get; private set; } = null!;

    public AppTunnels Tunnels { get; private set; } = null!;

    /// <summary>The number of the instance that the latest request asked for. Affinity chooses 1 or else 2.</summary>
    public int? Entered { get; private set; }

    public int Port => _port.Number;

    public int Version => App.Version;

    /// <summary>The requests that would keep the instance from stopping.</summary>
    public int Uses => _uses;

    public async Task StartAsync(Func<Task>? gate = null, ServerCertificates? certificates = null)
    {
        var (apps, hosts, logs) = (_apps, new AppHosts(null), NullLoggerFactory.Instance);
        apps.Set(App);
        var aws = Own(new SandboxAws(http => http.Response.WriteAsync("aws"), logs));
        var links = new InstanceLinks(aws.ServeAsync, Time);
        Link = Own(await links.StartAsync(Instance, new([], []), 8080, gate, default));
        var entry = Own(new TestMember(1, (_, _) => Task.CompletedTask));
        var members = Own<MemberHttp>(OpenHostStream is null ? new(entry.Streams.OpenAsync, TimeProvider.System, logs)
            : new(OpenHostStream, Time, logs) { IsHost = static _ => true });
        entry.Other = _host = Own(new TestMember(2, members.ServeAsync) { Other = entry });
        var network = new ProcessNetwork(apps, () => new(this), members);
        var proxy = new ProcessProxy(network, hosts);
        members.Map(RoutedRequest.Service, proxy.ServeMemberAsync);
        Tunnels = new AppTunnels(network, Time);
        members.Map(AppTunnels.Service, Tunnels.ServeMemberAsync);
        Events = new ProcessEvents(network, hosts, Time);
        var gateway = new AppGateway(new(apps, null!, null!), hosts, guard: null!, sites: null!, NullLogger.Instance)
        {
            ProxyAsync = proxy.ServeAsync,
        };
        _port = Own(await AppsPort.OpenAsync(
            new(IPAddress.Loopback, 0), gateway.HandleAsync, logs, certificates));
    }

    public void SetTimeLimit(TimeSpan time)
        => Deploy(App.Manifest with { Limits = AppLimits.Default with { Time = time } });

    public void Deploy(AppManifest manifest) => _apps.Set(new DeployedApp
    {
        Serial = App.Serial,
        Version = App.Version,
        User = App.User,
        Manifest = manifest,
    });

    /// <summary>Sends the head of a request on a new connection.</summary>
    public async Task<HttpWire> RequestAsync(string line, params string[] headers)
    {
        var client = new HttpWire(await HttpWire.ConnectAsync(_port.Number));
        await client.SendAsync(string.Join('|', [$"{line} HTTP/1.1", "Host: shop.localhost:80", .. headers, "|"]));
        return client;
    }

    public IInstanceUse TryEnter(DeployedApp app, string? service = null, int? instance = null)
    {
        Entered = instance;
        Interlocked.Increment(ref _uses);
        return this;
    }

    public IDatabaseSession? FindDatabase(DeployedApp app) => null;

    public ValueTask<ProcessRoute> RouteAsync(
        DeployedApp app, ProcessRoute? failed, CancellationToken cancel, string? service = null,
        Affinity? affinity = null)
        => (_attempts = failed is null ? 1 : _attempts + 1) > AttemptsMax
            ? throw new Refusal(Refusal.Unavailable, "a secret")
            : new(new ProcessRoute(isRemote ? null : TryEnter(app), _host.Key)
            {
                Instance = affinity is null ? null : affinity.Instance is 1 ? 1 : 2,
            });

    void IDisposable.Dispose() => Interlocked.Decrement(ref _uses);

    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
            await part.DisposeAsync();
    }

    T Own<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }
}
