using Akka.Actor;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Lets a member read its newest recovery point, from which the next one carries objects over.</summary>
sealed class PreviousPoint(StorageScope scope, SegmentReader reader, RecoveryHeader header)
{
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
        var stripes = new StripeReader(system, scope.Holders, scope.Ports.ClusterKey);
        return own is null ? null : new PreviousPoint(scope, new SegmentReader(stripes, cipher, state.Holders), own);
    }

    /// <exception cref="StorageUnavailableException">A segment cannot be read.</exception>
    public async IAsyncEnumerable<RecoverySegment> SegmentsAsync()
    {
        for (var next = header.Last; next is { } link;)
        {
            var located = await scope.QueryAsync(link.Locate);
            var (segment, _) = await reader.ReadAsync(located) ?? throw Unreadable(Number);
            next = segment.Previous;
            yield return segment;
        }
    }

    static StorageUnavailableException Unreadable(ulong number) => new(
        $"recovery point {number} cannot be read, and may have the only striped versions of some objects; start its "
        + "holders, or give those versions up with `quil account backup --force`");
}
