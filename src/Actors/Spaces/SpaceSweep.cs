using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Spaces;

/// <summary>Deletes the garbage of one space. What one head shows to be garbage is so under all later heads. A sweep is
/// therefore safe however late its deletions arrive, beside other sweeps, and if it stops at any step.</summary>
/// <param name="now">The agreed time.</param>
sealed class SpaceSweep(StoredSpace space, Instant now)
{
    const int BytesPerRead = 1 << 20;

    RelayBucket Bucket => space.Bucket;

    /// <exception cref="Refusal">It must be repeated.</exception>
    public async Task RunAsync()
    {
        var head = await space.ReadHeadAsync();
        if (!head.Exists || (head.DueMs > now.UnixMilliseconds && await DeleteGarbageAsync(head)))
            return;
        var begun = await BeginAsync();
        await DeleteGarbageAsync(begun);
        await space.ChangeAsync(last => Task.FromResult(last.Version == begun.Version ? last.EndSweep() : last));
    }

    /// <summary>Deletes the box of a welcome, unless the head refers to it.</summary>
    public async Task CheckWelcomeAsync(string key)
    {
        var (head, generation) = (await space.ReadHeadAsync(), RelayKeys.NumberOf(key));
        if (head.Exists && !HasWelcome() && !head.HasFenced(generation))
            head = await BeginAsync();
        if (head.HasFenced(generation) && !HasWelcome())
            await Bucket.DeleteAsync([key]);

        bool HasWelcome() => head.Welcomes.Any(welcome => RelayKeys.Welcome(space.Digest, welcome) == key);
    }

    Task<SpaceHead> BeginAsync() => space.ChangeAsync(head => Task.FromResult(head.BeginSweep(now)));

    /// <returns>False if a part remains that may belong to an upload which is under way.</returns>
    async Task<bool> DeleteGarbageAsync(SpaceHead head)
    {
        await Bucket.ScanAsync(RelayKeys.Segments(space.Digest), async segments =>
        {
            await TrimAsync(head, segments);
            return head.IsDeleted || RelayKeys.NumberOf(segments[^1].Key) < head.Last.Floor;
        });
        HashSet<string>? needed = null;
        var isComplete = true;
        await Bucket.ScanAsync(RelayKeys.Parts(space.Digest), async parts =>
        {
            var kept = needed ??= await NeededPartsAsync(head);
            var unused = parts.Select(static part => part.Key).Where(key => !kept.Contains(RelayKeys.PrefixOf(key)))
                .ToLookup(key => head.HasFenced(RelayKeys.NumberOf(key)));
            isComplete &= !unused[false].Any();
            await Bucket.DeleteAsync(unused[true]);
            return true;
        });
        return isComplete;
    }

    async Task TrimAsync(SpaceHead head, IReadOnlyList<ObjectInfo> segments)
    {
        var floor = head.Last.Floor;
        var trimmed = segments.Where(segment => head.IsDeleted || RelayFormat.HasDataBelow(segment.Metadata, floor))
            .ToLookup(segment => head.IsDeleted
                || (RelayKeys.NumberOf(segment.Key) < floor && !RelayFormat.HasEpochEntries(segment.Metadata)));
        await Bucket.DeleteAsync(trimmed[true].Select(static segment => segment.Key));
        foreach (var segment in trimmed[false])
        {
            var bytes = await Bucket.ReadAsync(segment) ?? throw StoredSpace.Contended();
            await space.PutSegmentAsync(RelayKeys.NumberOf(segment.Key),
                [.. RelayFormat.DecodeSegment(bytes).Where(stored => !stored.IsTrimmed(floor))]);
        }
    }

    /// <summary>It fails unless it has read every untrimmed entry.</summary>
    async Task<HashSet<string>> NeededPartsAsync(SpaceHead head)
    {
        var hashes = head.Parts.Select(static part => part.Hash).ToList();
        for (var next = head.Last.Floor; next < head.Last.End;)
        {
            var entries = await space.ReadLogAsync(head, next, BytesPerRead) ?? throw StoredSpace.Contended();
            hashes.AddRange(entries.SelectMany(static stored => stored.Entry.Header.Parts));
            next = entries[^1].Position + 1;
        }
        return [.. hashes.Select(hash => RelayKeys.Parts(space.Digest, hash))];
    }
}
