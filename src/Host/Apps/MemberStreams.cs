using System.Collections.Concurrent;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Host.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>Byte streams between members, for the traffic of apps. They have libp2p connections of their own, so they
/// can neither delay Raft nor use up its streams. Either end of a connection opens streams on it, and a full one is
/// joined by another. Thread-safe.</summary>
/// <param name="findDirectory">Returns null on a node without apps.</param>
/// <param name="serve">Gets the streams that members open.</param>
sealed class MemberStreams(
    TcpTransport transport, Account account, Func<Task<IMemberDirectory?>> findDirectory,
    Func<Stream, CancellationToken, Task> serve) : IAsyncDisposable
{
    const int ConnectionsPerMemberMax = 32;

    static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);

    readonly ConcurrentDictionary<Bytes32, ConnectionGroup<MemberConnection>> _members = [];
    readonly BackgroundWork _work = new();

    /// <exception cref="IOException">The member cannot be reached.</exception>
    public Task<Stream> OpenAsync(Bytes32 key, CancellationToken cancel)
        => MemberOf(key).OpenAsync(static (one, limit) => one.TryOpenAsync(limit), () => ConnectAsync(key), cancel);

    /// <summary>Opens one more connection to a member.</summary>
    /// <exception cref="IOException">None of its addresses can be reached.</exception>
    public async Task DialAsync(Bytes32 key)
    {
        var (directory, member) = await FindAsync(key);
        var reason = "no address is known";
        foreach (var address in member.Peer?.DialAddresses ?? [])
        {
            using var limit = new CancellationTokenSource(DialTimeout, transport.Time);
            try
            {
                var target = address.WithPeer(member.Peer!.Id);
                Add(key, await transport.DialAsync(target, ConnectionUse.Members, limit.Token), directory);
                return;
            }
            catch (IOException failure)
            {
                reason = failure.Message;
            }
        }
        throw new IOException($"cannot connect to {member.Name}: {reason}");
    }

    /// <summary>Takes an inbound connection, or closes it unless its peer is a member.</summary>
    public void Accept(IPeerConnection connection) => _work.Run(async () =>
    {
        if (connection.Remote.Ed25519Key() is { } key && await findDirectory() is { } directory
            && directory.Find(key) is not null && MemberOf(key).Connections.Count < 2 * ConnectionsPerMemberMax)
            Add(key, connection, directory);
        else
            connection.Close("not a member, or too many connections");
    });

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    ConnectionGroup<MemberConnection> MemberOf(Bytes32 key)
        => _members.GetOrAdd(key, _ => new("member", transport.Time, _work));

    async Task<(IMemberDirectory, AppMember)> FindAsync(Bytes32 key)
        => await findDirectory() is { } directory && directory.Find(key) is { } member
            ? (directory, member) : throw new IOException($"{key.ToShortString()} is not a member");

    /// <summary>Prefers the direction of the peer network's connection, since the other may be behind NAT.</summary>
    async Task ConnectAsync(Bytes32 key)
    {
        var (directory, member) = await FindAsync(key);
        if (MemberOf(key).Connections.Count >= ConnectionsPerMemberMax)
            throw new IOException($"all {ConnectionsPerMemberMax} connections to {member.Name} are full");
        if (member.Peer?.Direction != PeerDirection.Inbound || !await directory.AskToDialAsync(key, DialTimeout))
            await DialAsync(key);
    }

    void Add(Bytes32 key, IPeerConnection peer, IMemberDirectory directory) => _work.Run(async () =>
    {
        var connection = new MemberConnection(transport, peer, account);
        MemberOf(key).Add(connection);
        try
        {
            await connection.RunAsync(serve, () => directory.Find(key), _work);
        }
        finally
        {
            MemberOf(key).Remove(connection);
        }
    });
}
