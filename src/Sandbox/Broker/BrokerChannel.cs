using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

enum BrokerVerb : byte
{
    /// <summary>A message on the broker's own channel. It passes the channel of a new sandbox, a file with its
    /// <see cref="LaunchPlan"/>, and its three standard streams.</summary>
    Open,

    /// <summary>Another one there. It names a folder, and passes a channel for the reply, which has the FUSE device
    /// or a <see cref="BrokerFailure"/>.</summary>
    Mount,

    /// <summary>A third one there. It passes a channel for the reply, and a file with <see cref="TreeOwners"/>.
    /// </summary>
    SetOwners,

    // The node's requests. Each gets a Reply, in order: with a socket, or with the id of the process group.
    TcpSocket,
    Tcp6Socket,
    UdpSocket,
    HubSocket,
    Start,

    /// <summary>Sends outbound connections to the relay. A reply with a body is the kernel's complaint.</summary>
    Redirect,

    // From the node, without a reply.
    Terminate,
    Kill,

    // From the broker. Exit is a sandbox's last message, also if it never started.
    Reply,
    Usage,
    Exit,

    /// <summary>On the broker's own channel. It has a <see cref="TreeCheck"/>, and passes a channel for the reply,
    /// which has a file with the result.</summary>
    CheckTree,
}

sealed record BrokerFailure(int Error, string Message)
{
    const int CharsMax = 1_000;

    /// <summary>Its text may quote an app's path of any length, and must fit into one message.</summary>
    public static BrokerFailure Of(Exception fault) => new(fault.HResult, fault.Message is { Length: > CharsMax } text
        ? $"{text[..(CharsMax / 2)]}...{text[^(CharsMax / 2)..]}" : fault.Message);
}

sealed record BrokerMessage(BrokerVerb Verb, byte[] Body, SafeFileHandle[] Handles)
{
    public T Read<T>() => BrokerChannel.Decode<T>(Body);
}

/// <summary>One end of a connection between node and broker. Any thread may send, and one receives.</summary>
sealed class BrokerChannel(SafeFileHandle socket) : IDisposable
{
    readonly byte[] _buffer = new byte[16 << 10];

    public static byte[] Encode<T>(T body) => JsonSerializer.SerializeToUtf8Bytes(body, typeof(T), BrokerJson.Default);

    public static T Decode<T>(byte[] body) => (T)JsonSerializer.Deserialize(body, typeof(T), BrokerJson.Default)!;

    /// <summary>Reads and closes a file with a body that is too large for a message.</summary>
    public static T Decode<T>(SafeFileHandle file)
    {
        var body = new byte[RandomAccess.GetLength(file)];
        using (file)
            RandomAccess.Read(file, body, 0);
        return Decode<T>(body);
    }

    /// <summary>Does nothing if the connection has ended.</summary>
    public void Send(BrokerVerb verb, byte[]? body = null, params ReadOnlySpan<SafeHandle> handles)
    {
        const int brokenPipe = 32, connectionReset = 104;
        try
        {
            Descriptors.Send(socket, [(byte)verb, .. body ?? []], handles);
        }
        catch (Exception fault) when (fault is ObjectDisposedException or { HResult: brokenPipe or connectionReset })
        {
            // The receiving thread notices the end.
        }
    }

    /// <summary>Blocks for each message, until the other end is closed.</summary>
    public IEnumerable<BrokerMessage> Receive()
    {
        while (Descriptors.Receive(socket, _buffer, out var handles) is > 0 and var length)
            yield return new((BrokerVerb)_buffer[0], _buffer[1..length], handles);
    }

    public void Dispose() => socket.Dispose();
}

[JsonSerializable(typeof(LaunchPlan))]
[JsonSerializable(typeof(BrokerFailure))]
[JsonSerializable(typeof(ProcessExit))]
[JsonSerializable(typeof(TreeOwners))]
[JsonSerializable(typeof(TreeCheck))]
[JsonSerializable(typeof(TreeChecked))]
[JsonSerializable(typeof(Dictionary<string, ShippedFile>))]
[JsonSerializable(typeof(SandboxUsage))]
sealed partial class BrokerJson : JsonSerializerContext;
