using System.Runtime.CompilerServices;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Ledger;

/// <summary>Reads the journal of a <see cref="HeadFollower"/> by frame number, without involving the actor.</summary>
/// <param name="store">The node's event stores.</param>
/// <param name="id">The stream.</param>
/// <param name="frameOf">The frame that an event is about; null for one that is about many.</param>
sealed class FrameStream(EventStores store, string id, Func<object, ulong?> frameOf)
{
    /// <summary>The most events between the first and the last time that a frame joins the branch: a reorg can undo a
    /// whole reel and apply another.</summary>
    const int ReorgEvents = 2 * ConsensusLimits.ReelFrames;

    /// <summary>This many consecutive events always include one about a single frame.</summary>
    const int Neighbours = 16;

    /// <summary>All events about the frames of a range, in order, and some around them.</summary>
    public async IAsyncEnumerable<object> AroundAsync(
        ulong from, ulong to, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var last = await store.Journal!.Highest(id);
        var first = await FindAsync(from, last);
        await foreach (var row in store.Journal.Replay(id, first, last, long.MaxValue).WithCancellation(cancel))
        {
            var stored = Decode(row);
            yield return stored;
            if (frameOf(stored) > to + ConsensusLimits.ReelFrames)
                yield break;
        }
    }

    /// <summary>Binary search for a sequence number before all events about this frame.</summary>
    async Task<long> FindAsync(ulong frame, long last)
    {
        var (low, high) = (1L, last);
        while (high - low > ReorgEvents)
        {
            var middle = low + ((high - low) / 2);
            if (await FrameBehindAsync(middle, high) < frame)
                low = middle;
            else
                high = middle;
        }
        return Math.Max(1, low - ReorgEvents);
    }

    /// <summary>The frame of the first event from there on; null where there is none.</summary>
    async Task<ulong?> FrameBehindAsync(long number, long last)
    {
        await foreach (var row in store.Journal!.Replay(id, number, last, Neighbours))
        {
            if (frameOf(Decode(row)) is { } frame)
                return frame;
        }
        return null;
    }

    object Decode(JournalRow row) => store.Decode(row.Identifier, row.Manifest, row.Message);
}
