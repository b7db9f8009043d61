using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Host.Apps;
using QuilActors.Host.Tests.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Tests.Apps;

/// <summary>The streams of a member on a real transport. It knows at most one other member.</summary>
sealed class TestMember : IMemberDirectory, IAsyncDisposable
{
    readonly Multiaddr _address;

    public TestMember(byte seed, Func<Stream, CancellationToken, Task> serve, byte clusterKey = 0)
    {
        End = new TransportEnd(seed);
        _address = End.Listen();
        Streams = new MemberStreams(End.Transport, new(default, Enumerable.Repeat(clusterKey, 32).ToArray()),
            () => Task.FromResult<IMemberDirectory?>(this), serve);
        End.Transport.OnDedicated = Streams.Accept;
    }

    public TransportEnd End { get; }

    public MemberStreams Streams { get; }

    public Bytes32 Key => End.Transport.Self.Ed25519Key()!.Value;

    public TestMember? Other { get; set; }

    /// <summary>Others then know no address of it.</summary>
    public bool IsBehindNat { get; set; }

    public bool IsSilent { get; set; }

    public Task<IReadOnlyList<AppMember>> FetchAsync() => throw new NotSupportedException();

    public AppMember? Find(Bytes32 key) => Other is not { } other || key != other.Key ? null
        : new(key, "other", IsActive: true, IsCurrent: true, !other.IsSilent, RunsApps: true)
        {
            Peer = new PeerInfo(other.End.Transport.Self, [other._address],
                other.IsBehindNat ? PeerDirection.Inbound : PeerDirection.Outbound, [], "", default, null),
        };

    public async Task<bool> AskToDialAsync(Bytes32 member, TimeSpan timeout)
    {
        await Other!.Streams.DialAsync(Key);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await Streams.DisposeAsync();
        await End.DisposeAsync();
    }
}
