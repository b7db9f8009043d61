using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>On the event stream of the member that read: a holder failed a read of this piece.</summary>
sealed record HolderMisbehaved(Bytes32 Holder, HolderLapse Lapse, Bytes32 Root);

/// <summary>Runs <see cref="StripeRead"/> against holders. It needs no shards, and is thread-safe.</summary>
sealed class StripeReader(ActorSystem system, HolderClient client, ReadOnlyMemory<byte> clusterKey)
{
    readonly Lock _gate = new();
    readonly HolderRanking _ranking = new();

    /// <summary>The limit for one request to a holder.</summary>
    public TimeSpan Timeout { get; init; } = Deadlines.Write;

    Instant Now => Clock.Steady(system);

    /// <param name="stripe">Confirmed, and lists the block.</param>
    /// <param name="holders">A piece whose holder is not among them counts as missing.</param>
    /// <param name="into">A destination of exactly the block's length; null to allocate one.</param>
    /// <param name="skipsHash">See <see cref="StripeRead.SkipsHash"/>.</param>
    /// <returns>Null if too few holders supplied intact pieces.</returns>
    public async Task<ReadOnlyMemory<byte>?> ReadAsync(
        Stripe stripe, IReadOnlyList<HolderRecord> holders, Bytes32 hash, Memory<byte>? into = null,
        bool skipsHash = false)
        => (await TryReadAsync(stripe, holders, hash, into, skipsHash)).Block;

    /// <summary>Like <see cref="ReadAsync"/>, and tells whether the block <see cref="StripeRead.IsLost"/>.</summary>
    public async Task<(ReadOnlyMemory<byte>? Block, bool IsLost)> TryReadAsync(
        Stripe stripe, IReadOnlyList<HolderRecord> holders, Bytes32 hash, Memory<byte>? into, bool skipsHash)
    {
        var block = into ?? GC.AllocateUninitializedArray<byte>(stripe.Locate(hash)?.Length ?? 0);
        Source?[] sources = [.. stripe.Holders!.Zip(stripe.Roots, (key, root)
            => holders.FirstOrDefault(one => one.Key == key) is { } holder ? new Source(holder, root) : null)];
        var read = new StripeRead(stripe, new PieceMask(clusterKey.Span, stripe.Id), hash, block, RanksOf(sources))
        {
            SkipsHash = skipsHash,
        };
        foreach (var piece in Enumerable.Range(0, sources.Length).Where(piece => sources[piece] is null))
            read.OnLost(piece);
        await RunAsync(read, sources);
        foreach (var piece in read.WrongPieces)
            Report(sources[piece]!, HolderLapse.WrongBytes);
        return (read.IsComplete ? block : default(ReadOnlyMemory<byte>?), read.IsLost);
    }

    async Task RunAsync(StripeRead read, Source?[] sources)
    {
        using var inbox = new ReadInbox(system);
        var sent = new Instant?[sources.Length];
        PieceEvent? last = null;
        while (read.Advance() is var requests && read.IsWaiting)
        {
            foreach (var range in requests)
            {
                sent[range.Piece] ??= Now;
                Background.Run(() => RequestAsync(sources[range.Piece]!, range, inbox));
            }
            Apply(read, last = await inbox.TakeAsync().WaitAsync(Background.Stopping));
        }
        // When this node's own link is slow, all requests are late, but none is overtaken.
        foreach (var piece in read.LatePieces.Where(piece => sent[piece] + HolderRanking.HedgeMin / 2 < last?.Sent))
            Report(sources[piece]!, HolderLapse.Slow);
    }

    void Apply(StripeRead read, PieceEvent happened)
    {
        switch (happened.Result)
        {
            case null:
                read.OnLate(happened.Range);
                break;
            case { Value: { } answer }:
                lock (_gate)
                    _ranking.OnAnswer(happened.Range.Length, Now - happened.Sent);
                read.OnAnswer(happened.Range, answer.Bytes);
                break;
            default:
                read.OnFailure(happened.Range);
                if (happened.Result is { Failure.Fault: HolderFault.Missing or HolderFault.WrongAnswer })
                    read.OnLost(happened.Range.Piece);
                break;
        }
    }

    async Task RequestAsync(Source source, PieceRange range, ReadInbox inbox)
    {
        var request = new PieceEvent(range, Now, null);
        lock (_gate)
            inbox.PostAfter(_ranking.HedgeAfter(range.Length), request);
        var result = await client.GetAsync(source.Holder, source.Root, range.Offset, range.Length, Timeout);
        if (!result.IsOk)
            Report(source, LapseOf(result.Failure.Fault), Now - request.Sent);
        inbox.Post(request with { Result = result });
    }

    HolderRank[] RanksOf(Source?[] sources)
    {
        var now = Now;
        lock (_gate)
            return [.. sources.Select(one => one is null ? HolderRank.Excluded : _ranking.RankOf(one.Holder.Key, now))];
    }

    void Report(Source source, HolderLapse lapse, TimeSpan waited = default)
    {
        lock (_gate)
        {
            if (!_ranking.OnLapse(source.Holder.Key, lapse, Now, waited))
                return;
        }
        if (lapse == HolderLapse.WrongBytes)
        {
            Logging.GetLogger(system, nameof(StripeReader)).Warning(
                "holder {0} sent wrong bytes for piece {1}; they were discarded; see `quil storage status`",
                source.Holder.Name, source.Root.ToShortString());
        }
        system.EventStream.Publish(new HolderMisbehaved(source.Holder.Key, lapse, source.Root));
    }

    static HolderLapse LapseOf(HolderFault fault) => fault switch
    {
        HolderFault.Missing => HolderLapse.MissingPiece,
        HolderFault.WrongAnswer => HolderLapse.WrongBytes,
        _ => HolderLapse.Unreachable,
    };

    sealed record Source(HolderRecord Holder, Bytes32 Root);
}
