using System.Net;
using System.Net.Sockets;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

/// <summary>A sandbox whose sockets are on the loopback interface, with the test as its app.</summary>
sealed class ScriptedInstance : IProcessSandbox, ISandboxedProcess
{
    readonly TcpListener _web = new(IPAddress.Loopback, 0), _aws = new(IPAddress.Loopback, 0);

    /// <summary>How many of the next connects find nothing listening.</summary>
    public int Refusals { get; set; }

    public int Connections { get; private set; }

    /// <summary>If set, it gets each new connection.</summary>
    public Func<Stream, Task>? Serve { get; set; }

    public ProcessSpec Spec { get; private set; } = null!;

    public Task<ProcessExit> Exited => throw new NotSupportedException();

    public SandboxUsage Usage => throw new NotSupportedException();

    public async Task<HttpWire> AcceptAsync() => new(await AcceptAsync(_web, default).WaitAsync(Hang.Limit));

    public async Task<HttpWire> ConnectToAwsAsync() => new(await ConnectAsync(_aws));

    public Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel)
    {
        Spec = spec;
        _web.Start();
        _aws.Start();
        return Task.FromResult<ISandboxedProcess>(this);
    }

    public async Task<Stream?> ConnectAsync(int port, CancellationToken cancel)
    {
        if (Refusals-- > 0)
            return null;
        Connections++;
        var socket = await ConnectAsync(_web);
        if (Serve is { } serve)
            _ = serve(await AcceptAsync(_web, cancel));
        return socket;
    }

    public async Task<Stream?> AcceptAsync(int port, CancellationToken cancel)
    {
        try
        {
            return await AcceptAsync(_aws, cancel);
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            return null;
        }
    }

    public ValueTask DisposeAsync()
    {
        _web.Dispose();
        _aws.Dispose();
        return default;
    }

    public Task<ProcessSupport> SupportAsync(CancellationToken cancel) => throw new NotSupportedException();

    public Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel) => Task.CompletedTask;

    public Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(IReadOnlyList<string> ignored)
        => throw new NotSupportedException();

    public void DrainOutput() => throw new NotSupportedException();

    public void Terminate() => throw new NotSupportedException();

    public void Kill() => throw new NotSupportedException();

    static Task<NetworkStream> ConnectAsync(TcpListener to)
        => HttpWire.ConnectAsync(((IPEndPoint)to.LocalEndpoint).Port);

    static async Task<Stream> AcceptAsync(TcpListener listener, CancellationToken cancel)
        => new NetworkStream(await listener.AcceptSocketAsync(cancel), ownsSocket: true);
}
