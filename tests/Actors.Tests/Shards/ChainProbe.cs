using System.Collections.Concurrent;
using System.Threading.Channels;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Stands in for the chain: takes requests, moves heads, commits what it is given.</summary>
sealed class ChainProbe
{
    readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();

    readonly ConcurrentDictionary<Bytes32, ShardEntryState> _entries = new();

    /// <summary>Of the entries that it tells; before the first one older than every head.</summary>
    ulong _frame;

    public Props Props => NodeProps.Of(() => new Taker(this));

    public async Task<ShardUpdate> NextAsync()
    {
        using var patience = new CancellationTokenSource(Hang.Limit);
        var request = await _requests.Reader.ReadAsync(patience.Token);
        Assert.Equal((byte)RequestKind.ShardUpdate, request.Kind);
        Assert.True(Canonical.TryRead<ShardUpdate>(request.Body.Span, out var update));
        return update;
    }

    public IEnumerable<ShardEntryCommitted> Committed => _entries.Values.Select(entry => entry.Committed);

    public bool TryNext(out Request? request) => _requests.Reader.TryRead(out request);

    /// <summary>Those who ask for the chain's entries get this one too.</summary>
    public void Commit(ShardEntryCommitted entry)
    {
        _entries[entry.Entry.ShardId] = new ShardEntryState(entry, []);
        _frame = ulong.MaxValue;
    }

    /// <summary>A head of this number, now, that commits these entries.</summary>
    public static HeadChanged Head(ulong number, params ShardEntryCommitted[] committed)
    {
        var header = new FrameHeader(default, number, default, number,
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), 1, default, default, default, default, default, default,
            default, default, new byte[64]);
        var frame = new AppliedFrame(header, FrameBody.Empty, Bytes32.Zero, new byte[66], true, 0, committed);
        return new HeadChanged(header, Bytes32.Zero, [], [frame]);
    }

    sealed class Taker : ReceiveActor
    {
        public Taker(ChainProbe chain)
        {
            Receive<SubmitRequest>(message => chain._requests.Writer.TryWrite(message.Request));
            Receive<GetShardEntries>(_ => Sender.Tell(new ShardEntryList(chain._frame,
                [.. chain._entries.OrderBy(entry => entry.Key).Select(entry => entry.Value)])));
        }
    }
}
