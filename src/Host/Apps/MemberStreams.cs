using System.Collections.Concurrent;
using System.Collections.Immutable;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Host.Net;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;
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

    readonly ConcurrentDictionary<Bytes32, Member> _members = [];
    readonly BackgroundWork _work = new();

    /// <exception cref="IOException">The member cannot be reached.</exception>
    public async Task<Stream> OpenAsync(Bytes32 key, CancellationToken cancel)
    {
        var member = MemberOf(key);
        using var limit = new CancellationTokenSource(TransportLimits.UpgradeDeadline, transport.Time);
        await using var linked = cancel.Register(limit.Cancel);
        try
        {
            while (true)
            {
                var known = member.Connections;
                foreach (var connection in known)
                {
                    if (await connection.TryOpenAsync(limit.Token) is { } stream)
                        return stream;
                }
                await member.GrowAsync(known, () => ConnectAsync(key), limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new IOException("the member did not accept a stream in time");
        }
    }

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
                Add(key, await transport.DialAsync(target, isDedicated: true, limit.Token), directory);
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

    Member MemberOf(Bytes32 key) => _members.GetOrAdd(key, _ => new Member(_work));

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
        MemberOf(key).Change(all => all.Add(connection));
        try
        {
            await connection.RunAsync(serve, () => directory.Find(key), _work);
        }
        finally
        {
            MemberOf(key).Change(all => all.Remove(connection));
        }
    });

    sealed class Member(BackgroundWork work)
    {
        readonly Lock _gate = new();
        TaskCompletionSource? _growing;

        public ImmutableList<MemberConnection> Connections { get; private set; } = [];

        public void Change(Func<ImmutableList<MemberConnection>, ImmutableList<MemberConnection>> change)
        {
            lock (_gate)
            {
                Connections = change(Connections);
                _growing?.TrySetResult();
            }
        }

        /// <summary>Waits until the connections differ from those known. Concurrent callers share an attempt.</summary>
        public Task GrowAsync(ImmutableList<MemberConnection> known, Func<Task> connect, CancellationToken cancel)
        {
            var attempt = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_gate)
            {
                if (Connections != known)
                    return Task.CompletedTask;
                if (_growing is { Task.IsCompleted: false })
                    return _growing.Task.WaitAsync(cancel);
                _growing = attempt;
            }
            work.Run(async () =>
            {
                try
                {
                    await connect();
                    // A member's connection may arrive after its reply.
                    await attempt.Task.WaitAsync(DialTimeout, work.Stopping);
                }
                catch (Exception failure)
                {
                    attempt.TrySetException(new IOException(failure.Message, failure));
                }
            });
            return attempt.Task.WaitAsync(cancel);
        }
    }
}
