using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>What a stream between a host and a member carries. The numbers are sent.</summary>
enum HostStream : byte
{
    /// <summary>From a machine that presents a token.</summary>
    Join = 1,

    /// <summary>From a host: requests and responses in both directions, for as long as the connection lasts.</summary>
    Calls = 2,

    /// <summary>From a host: one object or archive.</summary>
    Content = 3,

    /// <summary>From a host: an app's connection to the AWS APIs.</summary>
    Aws = 4,

    /// <summary>From a member: HTTP for the instances, as between members.</summary>
    Http = 5,

    /// <summary>From a host: the tunnel of an app's connection to a private name.</summary>
    Tunnel = 6,
}

/// <summary>Serves a stream that the other end has opened. The stream is closed when the task ends.</summary>
delegate Task ServeHostStream(HostStream kind, Stream stream, CancellationToken cancel);

/// <summary>An encrypted connection that a host has opened to a member, as either end sees it. Thread-safe.</summary>
interface IHostConnection
{
    /// <summary>The key that the other end has proved.</summary>
    Bytes32 Remote { get; }

    /// <summary>Its IP address, for operators.</summary>
    string Address { get; }

    /// <exception cref="IOException">The connection has ended or is full.</exception>
    Task<Stream> OpenAsync(HostStream kind, CancellationToken cancel);

    /// <summary>Serves the other end's streams, concurrently, until the connection has ended. Call it once.</summary>
    /// <returns>Why it has ended.</returns>
    Task<string> RunAsync(ServeHostStream serve);

    /// <summary>Also fails the reads and writes of all streams.</summary>
    void Close(string reason);
}

/// <summary>Opens a host's connections. Thread-safe.</summary>
interface IHostDialer
{
    /// <exception cref="IOException">No node with that key answers at the address.</exception>
    Task<IHostConnection> DialAsync(Bytes32 member, Multiaddr address, CancellationToken cancel);
}
