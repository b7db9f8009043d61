using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Spaces;

/// <summary>Reads and replaces the head of a space, and reads its log.</summary>
/// <param name="digest">See <see cref="RelayKeys"/>.</param>
sealed class StoredSpace(RelayBucket bucket, string digest, RecentHeads? recent = null)
{
    /// <summary>The reason of a refusal which proves that no attempt of the change has succeeded, or ever will.
    /// </summary>
    public const string Lost = nameof(Lost);

    const int AttemptsMax = 8, SegmentsPerListing = 128;

    public RelayBucket Bucket => bucket;

    public string Digest => digest;

    public static Refusal Contended() => new(RelayCodes.Unavailable, "other requests keep changing the space");

    /// <returns><see cref="SpaceHead.None"/> if there is no such space.</returns>
    public async Task<SpaceHead> ReadHeadAsync() => (await ReadVersionAsync()).Head;

    /// <summary>Replaces the head. If another writer comes first, the change is applied to its head.</summary>
    /// <param name="change">Stores what the new head refers to. It returns its argument to change nothing.</param>
    /// <param name="guess">A head that is probably the stored one. Only a successful write relies on it.</param>
    public async Task<SpaceHead> ChangeAsync(Func<SpaceHead, Task<SpaceHead>> change, HeadVersion? guess = null)
    {
        var isInDoubt = false;
        for (var attempt = 0; attempt < AttemptsMax; attempt++, guess = null)
        {
            var (head, condition) = guess ?? await ReadVersionAsync();
            SpaceHead next;
            try
            {
                next = await change(head);
            }
            catch (Refusal) when (guess is not null)
            {
                continue;
            }
            catch (Refusal refusal) when (isInDoubt && refusal.Reason != Lost)
            {
                // An earlier attempt may have succeeded, so the client must not take this for a refusal.
                throw Contended();
            }
            if (ReferenceEquals(next, head))
            {
                Invariant.Require(guess is null, "a guess is used only for a change");
                return head;
            }
            next = await StoreTailAsync(head, next) with { Version = head.Version + 1 };
            var failed = await bucket.TryPutAsync(
                RelayKeys.Head(digest), RelayFormat.Encode(next), RelayFormat.MetadataOf(next), condition);
            if (failed is null)
            {
                await DeleteWelcomesAsync(head, next);
                return next;
            }
            if (failed.Error is not (FilesError.ConditionFailed or FilesError.ConditionRace))
                throw RelayBucket.RefusalOf(failed);
            isInDoubt |= failed.Error == FilesError.ConditionRace;
        }
        throw Contended();
    }

    /// <summary>The untrimmed entries from a position on, until they have about that many bytes.</summary>
    /// <returns>Null if one is missing, as when a later head has trimmed it.</returns>
    public async Task<List<StoredEntry>?> ReadLogAsync(SpaceHead head, long from, int bytesWanted)
    {
        var run = new LogRun(head.Last.Floor, from, bytesWanted);
        var after = KeyBefore(from);
        for (var isListed = false; !isListed && !run.IsFull && run.Next < head.TailStart;)
        {
            var page = await bucket.ListAsync(RelayKeys.Segments(digest), after, SegmentsPerListing);
            var wanted = page.Items.Where(segment
                => RelayKeys.NumberOf(segment.Key) >= head.Last.Floor || RelayFormat.HasEpochEntries(segment.Metadata));
            foreach (var some in wanted.Chunk(bytesWanted < SpaceHead.TailBytes ? 1 : RelayBucket.ParallelMax))
            {
                if (run.IsFull)
                    break;
                foreach (var bytes in await Task.WhenAll(some.Select(bucket.ReadAsync)))
                {
                    if (bytes is null || !run.TryAdd(RelayFormat.DecodeSegment(bytes), head.TailStart))
                        return null;
                }
            }
            (after, isListed) = (page.NextStartAfter, !page.IsTruncated);
        }
        return run.TryAdd(head.Tail, head.Last.End) && (run.IsFull || run.Next >= head.Last.End) ? run.Entries : null;
    }

    /// <summary>Runs a read that returns null if the space has changed under it, until it succeeds.</summary>
    public async Task<T> ReadAsync<T>(Func<SpaceHead, Task<T?>> read)
        where T : class
    {
        var firstFloor = -1L;
        for (var attempt = 1; ; attempt++)
        {
            var head = await ReadHeadAsync();
            if (await read(head) is { } result)
                return result;
            if (attempt == 1)
                firstFloor = head.Last.Floor;
            if (attempt == AttemptsMax)
            {
                throw head.Last.Floor > firstFloor ? Contended()
                    : new Refusal(RelayCodes.Unavailable, $"an object of the space {digest} is missing")
                    { Reason = RelayBucket.Damaged };
            }
        }
    }

    public Task PutSegmentAsync(long lastPosition, IReadOnlyList<StoredEntry> entries) => bucket.PutAsync(
        RelayKeys.Segment(digest, lastPosition), RelayFormat.Encode(entries), RelayFormat.MetadataOf(entries));

    string KeyBefore(long position) => position == 0 ? "" : RelayKeys.Segment(digest, position - 1);

    async Task<HeadVersion> ReadVersionAsync()
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (await bucket.FindAsync(RelayKeys.Head(digest)) is not { } info)
                return new(SpaceHead.None, new() { NoneMatch = [ObjectCondition.Any] });
            if (await bucket.ReadAsync(info) is not { } bytes)
                continue;
            var version = new HeadVersion(RelayFormat.DecodeHead(bytes), new() { Match = [info.ETag] });
            recent?.Add(bucket.Name, digest, version);
            return version;
        }
        throw Contended();
    }

    /// <summary>The tail's entries are decided, so the segment is right even if this change loses, or arrives late.
    /// </summary>
    async Task<SpaceHead> StoreTailAsync(SpaceHead head, SpaceHead next)
    {
        if (!head.IsTailFull || next.IsDeleted)
            return next;
        var (last, before) = (head.Last.End - 1, KeyBefore(head.TailStart));
        await PutSegmentAsync(last, head.Tail);
        // After a restore, a segment that ends within the tail can be left from a history that was given up.
        var segments = await bucket.ListAsync(RelayKeys.Segments(digest), before, SegmentsPerListing);
        await bucket.DeleteAsync(
            segments.Items.Select(static one => one.Key).Where(key => RelayKeys.NumberOf(key) < last));
        return next.WithTailFrom(head.Last.End);
    }

    async Task DeleteWelcomesAsync(SpaceHead head, SpaceHead next)
    {
        var dropped = head.Welcomes.ExceptBy(next.Welcomes.Select(KeyOf), KeyOf).ToList();
        Invariant.Require(dropped.TrueForAll(one => next.HasFenced(one.Generation)), "a deleted key is not used again");
        try
        {
            await bucket.DeleteAsync(dropped.Select(KeyOf));
        }
        catch (Refusal)
        {
            // The change has succeeded. The boxes are no longer served, and the sweeper finds them.
        }

        string KeyOf(StoredWelcome welcome) => RelayKeys.Welcome(digest, welcome);
    }
}
