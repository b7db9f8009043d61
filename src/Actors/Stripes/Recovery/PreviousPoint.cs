using Akka.Actor;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Reads the members' newest recovery point, which the next one extends or carries objects from.</summary>
sealed class PreviousPoint(ActorSystem system, StorageScope scope, RecoveryState state, RecoveryHeader header)
{
    readonly SegmentReader _reader = new(new StripeReader(system, scope.Holders, scope.Ports.ClusterKey),
        RecoveryState.CipherOf(scope.Ports), state.Holders);

    public ulong Number => header.Point.Number;

    /// <returns>Null if these members have none.</returns>
    /// <exception cref="StorageUnavailableException">No holder that answers has its header.</exception>
    public static async Task<PreviousPoint?> FindAsync(ActorSystem system, StorageScope scope)
    {
        var (state, cipher) = (await RecoveryState.ReadAsync(scope), RecoveryState.CipherOf(scope.Ports));
        var history = await state.Survey.HistoryAsync(scope.Holders, cipher);
        var own = await scope.QueryAsync(catalog => history.Find(one => RecoveryPins.IsPinned(one, catalog)));
        if (RecoveryPins.Kept(state.Pins) is [var newest, ..] && !(own?.Point.Number >= newest))
            throw Unreadable(newest);
        return own is null ? null : new PreviousPoint(system, scope, state, own);
    }

    /// <summary>Reads and verifies all segments, so that the next recovery point can reuse them.</summary>
    /// <returns>Null if new segments would be safer: one of these is unreadable, lacks a piece, or has another code.
    /// </returns>
    public async Task<RecoveryIncrement?> TryExtendAsync(int segmentBytes)
    {
        var (digests, removed) = (new List<UInt128>(), 0L);
        try
        {
            if (!await IsWholeAsync(header.Last.WithoutBase()))
                return null;
            await foreach (var segment in SegmentsAsync())
            {
                if (segment.Previous is { } link && !await IsWholeAsync(link))
                    return null;
                digests.AddRange(segment.Digests());
                removed += segment.Removed.Count;
            }
            return new RecoveryIncrement(digests, removed, segmentBytes);
        }
        catch (Exception e) when (e is StorageUnavailableException or InvalidDataException)
        {
            return null;
        }
    }

    /// <exception cref="StorageUnavailableException">A segment cannot be read.</exception>
    public async IAsyncEnumerable<RecoverySegment> SegmentsAsync()
    {
        var removals = new SegmentRemovals();
        for (var next = header.Last; next is { } link;)
        {
            var located = await scope.QueryAsync(link.Locate);
            var (segment, _) = await _reader.ReadAsync(located) ?? throw Unreadable(Number);
            removals.Apply(segment);
            next = segment.Previous;
            yield return segment;
        }
    }

    async Task<bool> IsWholeAsync(SegmentLink link)
    {
        var stripes = await scope.QueryAsync(catalog => link.Stripes.Select(one => catalog.Find(one.Id)).ToList());
        foreach (var stripe in stripes)
        {
            if (stripe?.Holders is null || stripe.Code != state.Code
                || await state.CountPiecesAsync(scope, stripe) < stripe.Code.N)
                return false;
        }
        return true;
    }

    static StorageUnavailableException Unreadable(ulong number) => new(
        $"recovery point {number} cannot be read, and may have the only striped versions of some objects; start its "
        + "holders, or give those versions up with `quil account backup --force`");
}
