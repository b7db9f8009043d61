using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace QuilActors.Sandbox;

/// <summary>Length-prefixed frames on a socket, with one system call for each small frame. The runner uses the blocking
/// methods and the node the asynchronous ones. All throw <see cref="IOException"/> when the peer is gone.</summary>
sealed class FrameChannel(NetworkStream stream) : IDisposable
{
    const int HeaderBytes = 5, BufferBytes = 32 << 10, PayloadBytesMax = TaskLimits.ModuleBytesMax + (1 << 20);

    readonly byte[] _input = new byte[BufferBytes];
    ArrayBufferWriter<byte> _output = new();
    int _buffered;

    public FrameChannel(Socket socket)
        : this(new NetworkStream(socket, ownsSocket: true))
    {
    }

    /// <summary>Whether the peer has sent something, or has closed the connection.</summary>
    public bool IsReadable => stream.Socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Starts the frame that the next send transmits.</summary>
    public CanonicalWriter Begin(FrameKind kind)
    {
        _output.ResetWrittenCount();
        var writer = new CanonicalWriter(_output);
        writer.U8((byte)kind);
        writer.U32(0);
        return writer;
    }

    public void Send() => stream.Write(Finish().Span);

    public ValueTask SendAsync() => stream.WriteAsync(Finish());

    public Frame Receive()
    {
        while (_buffered < HeaderBytes)
            Advance(stream.Read(_input.AsSpan(_buffered)));
        var frame = TakeBuffered(out var missing);
        stream.ReadExactly(missing.Span);
        return frame;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Frame> ReceiveAsync(CancellationToken cancel = default)
    {
        while (_buffered < HeaderBytes)
            Advance(await stream.ReadAsync(_input.AsMemory(_buffered), cancel));
        var frame = TakeBuffered(out var missing);
        if (!missing.IsEmpty)
            await stream.ReadExactlyAsync(missing, cancel);
        return frame;
    }

    /// <summary>Fails the request that is under way, as if the peer were gone.</summary>
    public void Abort()
    {
        try
        {
            stream.Socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The peer is gone already.
        }
    }

    public void Dispose() => stream.Dispose();

    void Advance(int count) => _buffered += count > 0 ? count : throw new EndOfStreamException();

    Memory<byte> Finish()
    {
        var frame = MemoryMarshal.AsMemory(_output.WrittenMemory);
        BinaryPrimitives.WriteInt32BigEndian(frame.Span[1..], frame.Length - HeaderBytes);
        if (frame.Length > BufferBytes)
            _output = new();
        return frame;
    }

    /// <param name="missing">The end of the payload, which the caller has yet to read.</param>
    Frame TakeBuffered(out Memory<byte> missing)
    {
        var (kind, length) = ((FrameKind)_input[0], BinaryPrimitives.ReadInt32BigEndian(_input.AsSpan(1)));
        if (length is < 0 or > PayloadBytesMax)
            throw new IOException($"a frame has {length} bytes; the limit is {PayloadBytesMax}");
        var payload = GC.AllocateUninitializedArray<byte>(length);
        var present = Math.Min(length, _buffered - HeaderBytes);
        _input.AsSpan(HeaderBytes, present).CopyTo(payload);
        _buffered -= HeaderBytes + present;
        _input.AsSpan(HeaderBytes + present, _buffered).CopyTo(_input);
        missing = payload.AsMemory(present);
        return new(kind, payload);
    }
}
