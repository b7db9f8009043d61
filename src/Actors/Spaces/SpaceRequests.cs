using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Spaces;

/// <summary>Carries out the requests to one relay. Its methods throw a <see cref="Refusal"/>.</summary>
/// <param name="sweepSoon">Takes the digest of a space that has garbage.</param>
sealed class SpaceRequests(
    ActorSystem system, RelayBucket bucket, SpaceRelaySettings settings, bool isDiskShort, RecentHeads recent,
    Action<string> sweepSoon)
{
    /// <summary>A page ends with the entry that reaches this size.</summary>
    const int PageBytes = 1 << 20;

    static Refusal StaleKey => new(RelayCodes.StaleKey, "the newest write key has not signed this");

    static Refusal NameTaken => new(RelayCodes.Denied, "the name of that welcome belongs to another space");

    static Refusal NoWelcome => new(RelayCodes.NoWelcome, "there is no such welcome");

    Instant AgreedTime => Clock.Agreed(system)
        ?? throw new Refusal(RelayCodes.Unavailable, "the servers have not agreed on the time yet");

    public async Task<object> RunAsync(RelayRequest request) => request switch
    {
        RemoveSpace remove => await RemoveAsync(new StoredSpace(bucket, remove.Space)),
        _ when !settings.IsEnabled => throw RelayBucket.NotEnabled(),
        FindRelay => settings,
        ReadSpace read => await ReadAsync(SpaceOf(read.Id), read.From),
        AppendEntry append => await AppendAsync(SpaceOf(append.Id), append),
        StoreUpload upload => await UploadAsync(SpaceOf(upload.Id), upload),
        ReadPart read => await ReadPartAsync(SpaceOf(read.Id), read.Hash),
        ClaimWelcome claim => await ClaimAsync(RelayKeys.DigestOf(claim.Name), claim.Claim),
        DeleteWelcome delete => await ChangeAsync(SpaceOf(delete.Id), head => Task.FromResult(
            Signed(head, delete.Id, delete.Signature, RelayAction.DeleteWelcome, delete.Name)
                .WithoutWelcome(RelayKeys.DigestOf(delete.Name)))),
        DeleteSpace delete => await ChangeAsync(SpaceOf(delete.Id), head => Task.FromResult(
            Signed(head, delete.Id, delete.Signature, RelayAction.DeleteSpace, head.Last.Hash).Delete())),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <param name="isProven">Another entry was read at that position, which a trimmed one does not allow.</param>
    static Refusal Conflict(bool isProven) => new(RelayCodes.Conflict, "the entry does not follow the last one")
    { Reason = isProven ? StoredSpace.Lost : null };

    static SpaceHead Living(SpaceHead head)
        => head.IsDeleted ? throw new Refusal(RelayCodes.Deleted, "the space was deleted")
            : head.Exists ? head : throw new Refusal(RelayCodes.NoSpace, "there is no such space");

    static SpaceHead Signed(
        SpaceHead head, SpaceId id, byte[] signature, RelayAction action, Bytes32 subject, Bytes32 detail = default)
        => RelayRules.IsSigned(Living(head).Last, id, signature, action, subject, detail) ? head : throw StaleKey;

    /// <summary>The first untrimmed entry from a position on; null if a later head has trimmed it.</summary>
    static async Task<StoredEntry?> EntryAtAsync(StoredSpace space, SpaceHead head, long position)
        => await space.ReadLogAsync(head, position, bytesWanted: 1) is [var stored] ? stored : null;

    StoredSpace SpaceOf(SpaceId id) => new(bucket, RelayKeys.DigestOf(id), recent);

    Task<RelayPage> ReadAsync(StoredSpace space, long from) => space.ReadAsync(async head
        => await space.ReadLogAsync(Living(head), from, PageBytes) is not { } entries ? null : new RelayPage(
            head.Last.End, head.Last.Floor, head.Last.Hash, head.UsedBytes, settings.SpaceBytes,
            [.. entries.Select(static stored => stored.Entry.Bytes)]));

    Task<RelayDone> AppendAsync(StoredSpace space, AppendEntry append) => ChangeAsync(
        space, head => WithEntryAsync(space, head, append),
        // A full tail is stored before the head is checked, and an outdated one could bring back trimmed entries.
        recent.Take(bucket.Name, space.Digest) is { Head.IsTailFull: false } guess
            && guess.Head.Last.End == append.Entry.Position ? guess : null);

    async Task<SpaceHead> WithEntryAsync(StoredSpace space, SpaceHead head, AppendEntry append)
    {
        var (entry, header) = (append.Entry, append.Entry.Header);
        if (head.Exists || entry.Position > 0)
            Living(head);
        else if (!append.MayCreate)
            throw new Refusal(RelayCodes.Denied, "this relay creates a space only with a valid grant");
        if (entry.Position < head.Last.End)
        {
            var stored = await EntryAtAsync(space, head, entry.Position);
            return stored?.Entry.Hash == entry.Hash ? head : throw Conflict(stored?.Position == entry.Position);
        }
        if (RelayRules.Refusal(append.Id, head.Exists ? head.Last : null, entry) is { } code)
        {
            throw code == RelayCodes.Conflict ? Conflict(isProven: false)
                : code == RelayCodes.StaleKey ? StaleKey
                : new Refusal(code, "the entry lowers the floor, or changes the write key within an epoch");
        }
        if (!header.Parts.All(head.HasPart))
            throw new Refusal(RelayCodes.MissingPart, "a part that the entry names was not uploaded for it");
        // A restore can return a head that is older than the segments. A later floor then corrects the size.
        var next = head.Append(entry, trimmedBytes: header.Floor == head.Last.Floor ? head.TrimmedBytes
            : header.Floor == entry.Position ? head.DataBytes
            : (await EntryAtAsync(space, head, header.Floor))?.DataBytesBefore ?? head.TrimmedBytes);
        return (await RoomAsync()).AdmitEntry(head, next, entry, append.IsRepair);
    }

    async Task<RelayDone> UploadAsync(StoredSpace space, StoreUpload upload)
    {
        var isPart = upload.Action == RelayAction.StorePart;
        var isPermanent = upload.Action == RelayAction.StorePermanentWelcome;
        if (upload.Content is { } content && (content.Length != upload.Bytes || (isPart
            ? SpaceParts.HashOf(content) != upload.Subject : RelayRules.HashOfWelcome(content) != upload.Detail)))
            throw new Refusal(RelayCodes.BadRequest, "the body does not have the signed hash");
        string? stored = null;
        try
        {
            return await ChangeAsync(space, async head =>
            {
                Signed(head, upload.Id, upload.Signature, upload.Action, upload.Subject, upload.Detail);
                var (next, key, metadata) = isPart ? await PlanPartAsync(space, head, upload)
                    : await PlanWelcomeAsync(space, head, upload);
                next = (await RoomAsync()).Admit(head, next, isPermanent ? Growth.Membership : Growth.Replacement);
                if (upload.Content is null)
                    return head;
                if (isPermanent)
                    await ReserveAsync(space, RelayKeys.DigestOf(upload.Subject));
                // The key has the generation. If that has risen, a sweep may have deleted the earlier copy.
                if (key is not null && key != stored)
                    await bucket.PutAsync(stored = key, upload.Content, metadata);
                return next;
            });
        }
        catch (Refusal) when (stored is not null)
        {
            sweepSoon(space.Digest);
            throw;
        }
    }

    async Task<UploadPlan> PlanPartAsync(StoredSpace space, SpaceHead head, StoreUpload part)
    {
        var isStored = head.HasPart(part.Subject)
            && (await bucket.ListAsync(RelayKeys.Parts(space.Digest, part.Subject), max: 1)).Items.Count > 0;
        return new(head.WithPart(part.Subject, part.Bytes, AgreedTime),
            isStored ? null : RelayKeys.Part(space.Digest, part.Subject, head.Generation), null);
    }

    async Task<UploadPlan> PlanWelcomeAsync(StoredSpace space, SpaceHead head, StoreUpload upload)
    {
        var name = RelayKeys.DigestOf(upload.Subject);
        // A former member knows the names, and must not serve a welcome of its own under one.
        if (head.Welcome(name) is null && (await OwnerOfAsync(name) ?? space.Digest) != space.Digest)
            throw NameTaken;
        var next = head.WithWelcome(
            name, upload.Detail, upload.Bytes, upload.Action == RelayAction.StorePermanentWelcome, AgreedTime);
        var welcome = next.Welcome(name)!;
        var key = RelayKeys.Welcome(space.Digest, welcome);
        var isStored = ReferenceEquals(next, head) && await bucket.FindAsync(key) is not null;
        return new(next, isStored ? null : key, RelayFormat.MetadataOf(welcome));
    }

    async Task<string?> OwnerOfAsync(string name)
        => await bucket.FindAsync(RelayKeys.ReservedName(name)) is { } reserved ? RelayFormat.OwnerOf(reserved.Metadata)
            : (await bucket.ListAsync(RelayKeys.WelcomesNamed(name))).Items.MinBy(static one => one.Modified) is { } box
                ? RelayKeys.SpaceOfWelcome(box.Key) : null;

    /// <summary>The name of a permanent welcome stays with its space, also after either is deleted.</summary>
    async Task ReserveAsync(StoredSpace space, string name)
    {
        var key = RelayKeys.ReservedName(name);
        if (await bucket.FindAsync(key) is { } reserved && RelayFormat.OwnerOf(reserved.Metadata) == space.Digest)
            return;
        var failed = await bucket.TryPutAsync(
            key, [], RelayFormat.MetadataOfName(space.Digest), new() { NoneMatch = [ObjectCondition.Any] });
        if (failed is { Error: not FilesError.ConditionFailed })
            throw RelayBucket.RefusalOf(failed);
        if (failed is not null && await OwnerOfAsync(name) != space.Digest)
            throw NameTaken;
    }

    Task<byte[]> ReadPartAsync(StoredSpace space, Bytes32 hash) => space.ReadAsync(async head =>
    {
        Living(head);
        return (await bucket.ListAsync(RelayKeys.Parts(space.Digest, hash))).Items is [.., var newest]
            ? await bucket.ReadAsync(newest) : throw new Refusal(RelayCodes.NoPart, "there is no such part");
    });

    async Task<byte[]> ClaimAsync(string name, byte[] claim)
    {
        var space = new StoredSpace(bucket, await OwnerOfAsync(name) ?? throw NoWelcome);
        var claimed = await space.ChangeAsync(head => Task.FromResult(
            head.Welcome(name) is not { } welcome || welcome.ExpiresMs <= AgreedTime.UnixMilliseconds ? throw NoWelcome
                : head.Claim(welcome, Kdf.Hash("qa/space/claim\0"u8, claim))
                    ?? throw new Refusal(RelayCodes.Claimed, "somebody else has used this link")));
        return await bucket.FindAsync(RelayKeys.Welcome(space.Digest, claimed.Welcome(name)!)) is { } box
            && await bucket.ReadAsync(box) is { } content ? content : throw StoredSpace.Contended();
    }

    async Task<SpaceView> RemoveAsync(StoredSpace space)
    {
        var key = RelayKeys.Head(space.Digest);
        if (await bucket.FindAsync(key) is not { } info
            || RelayFormat.ViewOf(space.Digest, info.Metadata) is not { } view)
            throw new Refusal(RelayCodes.NoSpace, "there is no such space");
        try
        {
            await ChangeAsync(space, static head => Task.FromResult(head.Delete()));
        }
        catch (Refusal refusal) when (refusal.Reason == RelayBucket.Damaged)
        {
            // The head is lost, and a tombstone needs nothing from it.
            var tombstone = new SpaceHead { Version = 1 }.Delete();
            if (await bucket.TryPutAsync(key, RelayFormat.Encode(tombstone), RelayFormat.MetadataOf(tombstone),
                new() { Match = [info.ETag] }) is { } failed)
                throw RelayBucket.RefusalOf(failed);
            sweepSoon(space.Digest);
        }
        return view;
    }

    async Task<RelayDone> ChangeAsync(
        StoredSpace space, Func<SpaceHead, Task<SpaceHead>> change, HeadVersion? guess = null)
    {
        var changed = await space.ChangeAsync(async head => await change(head) is var next
            && !ReferenceEquals(next, head) ? next with { ChangedMs = Clock.Now(system).UnixMilliseconds } : head,
            guess);
        if (changed.HasGarbage)
            sweepSoon(space.Digest);
        return RelayDone.Instance;
    }

    async Task<RelayRoom> RoomAsync()
    {
        var use = await bucket.UseAsync();
        return new(settings.SpaceBytes, RelayRoom.UseOf(use.UsedBytes, use.Files), use.QuotaBytes, isDiskShort);
    }

    /// <param name="Key">Null if the content is stored already.</param>
    sealed record UploadPlan(SpaceHead Next, string? Key, IReadOnlyDictionary<string, string>? Metadata);
}
