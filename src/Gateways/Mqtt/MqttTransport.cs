using System.Buffers;
using System.Net.WebSockets;
using System.Threading.Channels;
using Akka.Actor;
using QuilActors.Actors.Audit;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Gateways.Mqtt;

/// <summary>Carries the bytes of one client to the hub and back. It reads only when the hub asks for more, and holds no
/// buffer while the client is silent.</summary>
sealed class MqttTransport(Stream stream, IActorRef hub, bool isAdmin, RequestContext? origin)
    : IClientLine, IHasOrigin, IAuditedLine
{
    const int PieceBytes = 32 << 10;

    /// <summary>How long the connection lingers after the hub has closed it.</summary>
    static readonly TimeSpan LingerMax = TimeSpan.FromSeconds(5);

    readonly Channel<ReadOnlyMemory<byte>> _output
        = Channel.CreateUnbounded<ReadOnlyMemory<byte>>(new() { SingleReader = true });

    readonly Channel<bool> _wanted = Channel.CreateUnbounded<bool>(new() { SingleReader = true });
    readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsAdmin => isAdmin;

    public RequestContext? Origin => origin;

    public AuditTrail? Audit { get; init; }

    public void Record(string? user, string? keyId, string action, string resource, bool isAllowed)
    {
        var (kind, result) = isAllowed ? (AuditKinds.Data, AuditRecord.Ok) : (AuditKinds.Denied, Refusal.Denied);
        if (Audit?.Keeps(kind) != true)
            return;
        Audit.Add(new AuditRecord(kind, AuditNames.PrincipalOf(user), action, resource, result)
        { Source = origin?.SourceIp ?? "", AccessKeyId = AuditNames.KeyIdOf(keyId) });
    }

    public void Send(ReadOnlyMemory<byte> bytes) => _output.Writer.TryWrite(bytes);

    public void Read() => _wanted.Writer.TryWrite(true);

    public void Close()
    {
        _output.Writer.TryComplete();
        _wanted.Writer.TryComplete();
        _closed.TrySetResult();
    }

    /// <param name="finish">Closes the sending side of the connection.</param>
    /// <param name="stop">The node stops.</param>
    public async Task RunAsync(Func<CancellationToken, Task> finish, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var stopping = stop.Register(Close);
        var (reading, writing) = (ReadAsync(end.Token), WriteAsync(finish, end.Token));
        await _closed.Task;
        end.CancelAfter(LingerMax);
        await Task.WhenAll(reading, writing);
    }

    /// <summary>Includes NotSupportedException, which the stream of a closed WebSocket throws.</summary>
    static bool IsBreak(Exception e) => e is IOException or OperationCanceledException or WebSocketException
        or System.Net.Sockets.SocketException or ObjectDisposedException or NotSupportedException
        or System.Security.Authentication.AuthenticationException;

    /// <summary>Keeps draining after the hub has closed: a socket closed with unread bytes is reset, and the client
    /// might never see the reason.</summary>
    async Task ReadAsync(CancellationToken cancel)
    {
        try
        {
            while (true)
            {
                var isWanted = await _wanted.Reader.WaitToReadAsync(CancellationToken.None)
                    && _wanted.Reader.TryRead(out _);
                _ = await stream.ReadAsync(Memory<byte>.Empty, cancel);
                using var buffer = MemoryPool<byte>.Shared.Rent(PieceBytes);
                var count = await stream.ReadAsync(buffer.Memory, cancel);
                if (count == 0)
                    break;
                if (isWanted)
                    hub.Tell(new LineRead(this, buffer.Memory[..count].ToArray()), ActorRefs.NoSender);
            }
        }
        catch (Exception e) when (IsBreak(e))
        {
            // Treated as the end of the stream.
        }
        finally
        {
            hub.Tell(new LineClosed(this), ActorRefs.NoSender);
        }
    }

    /// <summary>After a write error it discards output and lets the reader report the close, since what the client sent
    /// before disconnecting must still be processed.</summary>
    async Task WriteAsync(Func<CancellationToken, Task> finish, CancellationToken cancel)
    {
        var isBroken = false;
        while (await _output.Reader.WaitToReadAsync(CancellationToken.None))
        {
            using var buffer = MemoryPool<byte>.Shared.Rent(PieceBytes);
            _output.Reader.TryRead(out var bytes);
            if (bytes.TryCopyTo(buffer.Memory))
            {
                var count = bytes.Length;
                for (; _output.Reader.TryPeek(out var more) && more.TryCopyTo(buffer.Memory[count..]);
                    count += more.Length)
                    _output.Reader.TryRead(out _);
                bytes = buffer.Memory[..count];
            }
            isBroken = isBroken || !await TryAsync(() => stream.WriteAsync(bytes, cancel).AsTask());
            hub.Tell(new LineWritten(this, bytes.Length), ActorRefs.NoSender);
        }
        await TryAsync(() => finish(cancel));
    }

    static async Task<bool> TryAsync(Func<Task> write)
    {
        try
        {
            await write();
            return true;
        }
        catch (Exception e) when (IsBreak(e))
        {
            return false;
        }
    }
}
