using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Frames;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>The result of reading frames of the head's branch directly from the journal.</summary>
/// <param name="ReplyTo">Who asked.</param>
/// <param name="Query">What was asked.</param>
/// <param name="Entries">The frames' journal locations.</param>
/// <param name="Frames">Those that could be read, in order.</param>
sealed record BranchRead(
    IActorRef ReplyTo, object Query, IReadOnlyList<BranchEntry> Entries, IReadOnlyList<Frame> Frames);

/// <summary>A part of the <see cref="BranchLog"/>.</summary>
/// <param name="Event">Its number there.</param>
/// <param name="First">Header of its first frame, if it was read; frame 0 has no event.</param>
sealed record PartRead(long Event, BranchPart Part, FrameHeader? First)
{
    /// <summary>What is kept when this part is the oldest one.</summary>
    public BranchKept Kept => new(Part.First, Event, Part.Entries[0].Row, First?.MasterNumber ?? 0);
}

/// <summary>Finds and reads old frames, which are not held in memory.</summary>
sealed class JournalReads(EventStores store, ChainSettings settings)
{
    /// <summary>Frames at most this many events apart are fetched in one range read.</summary>
    const int RowsBetweenMax = 16;

    /// <summary>Sends a <see cref="BranchRead"/>. A failed read sends nothing, and the requester times out.</summary>
    /// <param name="kept">Where the log begins.</param>
    /// <param name="numbers">Numbers of retained frames, preferably in order.</param>
    /// <param name="held">Their locations; null for those to look up in the <see cref="BranchLog"/>.</param>
    /// <param name="withFrames">Whether to read them too.</param>
    /// <param name="query">What was asked.</param>
    /// <param name="replyTo">The original requester.</param>
    /// <param name="self">Who gets the answer.</param>
    public async Task ReadAsync(
        BranchKept kept, IReadOnlyList<ulong> numbers, IReadOnlyList<BranchEntry?> held, bool withFrames,
        object query, IActorRef replyTo, IActorRef self)
    {
        var (entries, frames) = (new List<BranchEntry>(), new List<Frame>());
        BranchPart? part = null;
        try
        {
            for (var i = 0; i < numbers.Count; i++)
                entries.Add(held[i] ?? await FindAsync(numbers[i]));
            for (var first = 0; withFrames && first < entries.Count;)
            {
                var end = first + 1;
                while (end < entries.Count && entries[end].Row - entries[end - 1].Row is > 0 and <= RowsBetweenMax)
                    end++;
                await ReadFramesAsync(entries.GetRange(first, end - first), frames);
                first = end;
            }
        }
        catch (Exception)
        {
            return;
        }
        self.Tell(new BranchRead(replyTo, query, entries, frames), ActorRefs.NoSender);

        async Task<BranchEntry> FindAsync(ulong number)
        {
            var frames = settings.SnapshotFrames;
            var wanted = kept.EventOf(number, frames);
            if (part is null || kept.EventOf(part.First, frames) != wanted)
                part = await OneAsync(BranchLog.IdOf(settings), wanted, wanted) is { } row ? (BranchPart)Decode(row)
                    : throw new InvalidDataException($"{BranchLog.IdOf(settings)} has no event {wanted}");
            return part[number];
        }
    }

    /// <summary>The first part of the log from this event on; null where there is none.</summary>
    /// <param name="withFrame">Whether to read its first frame too.</param>
    public async Task<PartRead?> PartAsync(long from, bool withFrame = true)
    {
        if (await OneAsync(BranchLog.IdOf(settings), from, long.MaxValue) is not { } row)
            return null;
        var (part, frames) = ((BranchPart)Decode(row), new List<Frame>(1));
        if (withFrame && part.First > 0)
            await ReadFramesAsync([part.Entries[0]], frames);
        return new PartRead(row.SequenceNumber, part, frames.FirstOrDefault()?.Header);
    }

    /// <summary>Reads pulses that the master clock does not hold any more, for whoever asked. A read that failed is not
    /// answered.</summary>
    /// <param name="store">The node's event stores.</param>
    /// <param name="clockId">Persistence id of the clock.</param>
    /// <param name="first">Number of the event that has the first one.</param>
    /// <param name="count">How many.</param>
    /// <param name="replyTo">Who asked.</param>
    public static async Task ReadPulsesAsync(
        EventStores store, string clockId, long first, int count, IActorRef replyTo)
    {
        var frames = new List<MasterFrame>(count);
        try
        {
            await foreach (var stored in store.Journal!.Replay(clockId, first, first + count - 1, count))
            {
                var pulse = store.Decode(stored.Identifier, stored.Manifest, stored.Message);
                frames.Add(pulse is MasterBegun begun ? begun.Pulse : ((MasterAppended)pulse).Frame);
            }
        }
        catch (Exception)
        {
            return;
        }
        replyTo.Tell(new MastersReply(frames), ActorRefs.NoSender);
    }

    async Task ReadFramesAsync(List<BranchEntry> entries, List<Frame> into)
    {
        var (from, to, next) = (entries[0].Row, entries[^1].Row, 0);
        await foreach (var stored in store.Journal!.Replay(ProofChain.IdOf(settings), from, to, to - from + 1))
        {
            while (entries[next].Row < stored.SequenceNumber)
                next++;
            if (entries[next].Row == stored.SequenceNumber && FrameIn(Decode(stored)) is { } frame)
                into.Add(frame);
        }
    }

    static Frame? FrameIn(object stored) => stored switch
    {
        FrameAppended appended => appended.Frame,
        FrameProposed proposed => proposed.Frame,
        ChainBegun begun => begun.Start.Root.Frame,
        _ => null,
    };

    object Decode(JournalRow row) => store.Decode(row.Identifier, row.Manifest, row.Message);

    Task<JournalRow?> OneAsync(string id, long from, long to) => JournalRows.OneAsync(store, id, from, to);
}
