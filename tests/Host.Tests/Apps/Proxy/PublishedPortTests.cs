using System.Net;
using System.Net.Sockets;
using QuilActors.Gateways.Tunnels;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class LocalPortTests() : PublishedPortTests(isRemote: false);

public sealed class RemotePortTests() : PublishedPortTests(isRemote: true);

/// <summary>The test is both the client of a published port and the app.</summary>
public abstract class PublishedPortTests(bool isRemote) : IAsyncLifetime
{
    readonly AppDirectory _apps = new();
    readonly TcpConnections _connections = new();
    Func<Task> _gate = async () => await Task.Yield();
    int _port;

    ProxyRig Rig { get; } = new(isRemote);

    PublishedPorts Ports { get; set; } = null!;

    TcpPortStatus Status => Assert.Single(_connections.Statuses);

    public async Task InitializeAsync()
    {
        await Rig.StartAsync(() => _gate());
        using (var free = TunnelListener.TryOpen(new(IPAddress.Loopback, 0), out _)!)
            _port = free.Address.Port;
        Ports = new(new(IPAddress.Loopback, [new(_port, _port)]), _apps, _connections, Rig.Time, Assert.Fail);
        Ports.Start(() => Rig.Tunnels);
    }

    public async Task DisposeAsync()
    {
        await UntilAsync(() => Rig.Uses == 0 && _connections.Statuses.All(one => one.Open == 0));
        await Ports.DisposeAsync();
        await Rig.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_direction_carries_all_its_data_after_the_other_has_ended(bool appEndsFirst)
    {
        await using var client = await ConnectAsync();
        await using var app = await AcceptAsync();
        Rig.Time.Advance(TimeSpan.FromDays(30));
        Assert.Equal((1, 1), (Status.Open, Status.Total));
        var (first, second) = appEndsFirst ? (app, client) : (client, app);
        await TransferAsync(first, second);
        await TransferAsync(second, first);
    }

    [Fact]
    public async Task What_the_gate_does_not_release_never_arrives_and_the_client_sees_a_reset()
    {
        await using var client = await ConnectAsync();
        await using var app = await AcceptAsync();
        _gate = () => Task.FromException(new IOException("fenced"));
        await app.WriteAsync("COMMIT"u8.ToArray());
        await AssertResetAsync(client);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_reset_does_not_arrive_as_the_end_of_the_data(bool appResets)
    {
        await using var client = await ConnectAsync();
        await using var app = await AcceptAsync();
        (appResets ? app : client).Socket.Close(0);
        await AssertResetAsync(appResets ? client : app);
    }

    [Fact]
    public async Task A_client_that_never_closes_after_the_app_has_is_dropped()
    {
        await using var client = await ConnectAsync();
        await (await AcceptAsync()).DisposeAsync();
        await UntilAsync(() => Rig.Time.HasTimerIn(TunnelRelay.HalfClosedSilenceMax));
        Rig.Time.Advance(TunnelRelay.HalfClosedSilenceMax);
        await UntilAsync(() => Status.Open == 0);
    }

    [Fact]
    public async Task A_target_that_does_not_listen_is_named()
    {
        Rig.Instance.Refusals = 1;
        var fault = await Record.ExceptionAsync(async () =>
        {
            await using var client = await ConnectAsync();
            await client.CopyToAsync(Stream.Null).WaitAsync(Hang.Limit);
        });
        Assert.IsType<SocketException>(fault?.GetBaseException());
        Assert.Equal((1, "nothing listens on web:22"), (Status.Failed, Status.LastFailure));
    }

    [Fact]
    public async Task Removing_the_app_resets_its_connections_and_frees_the_port()
    {
        await using var client = await ConnectAsync();
        await using var app = await AcceptAsync();
        _apps.Remove(Rig.App.Name);
        await AssertResetAsync(client);
        await UntilAsync(() => !_connections.Statuses.Any());
        await UntilAsync(() => Record.Exception(() => Ports.RequireUsable(Publishing(_port))) is null);
    }

    [Fact]
    public async Task A_port_that_is_taken_is_named_and_opened_once_it_is_free()
    {
        using (TunnelListener.TryOpen(new(IPAddress.Loopback, _port), out _))
        {
            Assert.Matches("in use", Assert.Throws<Refusal>(() => Ports.RequireUsable(Publishing(_port))).Message);
            Publish(_port);
            Assert.Equal($"127.0.0.1:{_port} is in use by another program", Status.Problem);
        }
        await UntilAsync(() =>
        {
            Rig.Time.Advance(PublishedPorts.RetryPause);
            return Status.Problem is null;
        });
        await using var client = await ConnectAsync();
        await using var app = await AcceptAsync();
    }

    [Fact]
    public void A_port_that_the_operator_does_not_allow_stays_closed()
    {
        Assert.Matches("tcp-ports", Assert.Throws<Refusal>(() => Ports.RequireUsable(Publishing(_port - 1))).Message);
        Publish(_port - 1);
        Assert.Matches("tcp-ports", Status.Problem);
    }

    static Task UntilAsync(Func<bool> condition) => Eventually.TrueAsync(() => Task.FromResult(condition()));

    static Task<IOException> AssertResetAsync(Stream stream)
        => Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[1]).AsTask().WaitAsync(Hang.Limit));

    /// <summary>Sends more than the buffers on the way hold, and then the end.</summary>
    static async Task TransferAsync(NetworkStream from, NetworkStream to)
    {
        var sent = new byte[3 << 20];
        new Random(1).NextBytes(sent);
        using var received = new MemoryStream();
        var reading = to.CopyToAsync(received);
        await from.WriteAsync(sent).AsTask().WaitAsync(Hang.Limit);
        from.Socket.Shutdown(SocketShutdown.Send);
        await reading.WaitAsync(Hang.Limit);
        Assert.True(sent.AsSpan().SequenceEqual(received.ToArray()));
    }

    AppManifest Publishing(int port)
        => Rig.App.Manifest with { Process = new() { Web = "serve", Tcp = [new(port, new("web", 22))] } };

    void Publish(int port)
        => _apps.Set(new() { Serial = Rig.App.Serial, Version = 1, User = Rig.App.User, Manifest = Publishing(port) });

    Task<NetworkStream> ConnectAsync()
    {
        Publish(_port);
        return HttpWire.ConnectAsync(_port);
    }

    async Task<NetworkStream> AcceptAsync() => (NetworkStream)(await Rig.Instance.AcceptAsync()).Stream;
}
