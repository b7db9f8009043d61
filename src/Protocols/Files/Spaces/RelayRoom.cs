using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Protocols.Files.Spaces;

/// <summary>The reasons to grow, in the order in which they are refused.</summary>
enum Growth
{
    /// <summary>New spaces, messages and updates.</summary>
    Ordinary,

    /// <summary>Updates that delete statements, and entries that heal a restore.</summary>
    Repair,

    /// <summary>Parts, invitations and entries that raise the floor. A snapshot needs room beside the graph that it
    /// replaces, and beside the update that has deleted from that.</summary>
    Replacement,

    /// <summary>Epoch entries and permanent welcomes, so that a full space can still remove a member.</summary>
    Membership,
}

/// <summary>Decides whether a space and its bucket have room for a change. The relay cannot tell what a change is for,
/// so all that a space writes beyond the bucket's thresholds comes out of a small allowance.</summary>
/// <param name="SpaceBytes">The limit of a space.</param>
/// <param name="UsedBytes">The result of <see cref="UseOf"/>.</param>
/// <param name="QuotaBytes">The limit of the bucket; null if it has not reached this node yet.</param>
/// <param name="IsDiskShort">The disk has little more than the account's own data needs.</param>
readonly record struct RelayRoom(long SpaceBytes, long UsedBytes, long? QuotaBytes, bool IsDiskShort)
{
    /// <summary>More than twenty epoch entries of the largest space.</summary>
    public const long MembershipBytes = 4 << 20;

    /// <summary>What the shards and indexes need for an object, besides its content.</summary>
    public const int ObjectBytes = 4 << 10;

    /// <summary>A data entry up to this size may be the record of a new seed, without which no key is replaced.
    /// </summary>
    const int RecordBytesMax = 4 << 10;

    const long AllowanceBytesMin = 256 << 10;

    /// <summary>What counts against the quota.</summary>
    public static long UseOf(long bytes, long objects) => bytes + (objects * ObjectBytes);

    /// <inheritdoc cref="Admit"/>
    public SpaceHead AdmitEntry(SpaceHead before, SpaceHead after, SpaceEntry entry, bool isRepair) => Admit(
        before, after, !before.Exists ? Growth.Ordinary
            : entry.Header.Kind == EntryKind.Epoch ? Growth.Membership
            : RelayRules.MayUseReserve(before.Last, entry.Header) ? Growth.Replacement
            : isRepair ? Growth.Repair : Growth.Ordinary,
        mayBeRecord: before.Exists && entry.Bytes.Length <= RecordBytesMax);

    /// <returns>The head to store, which has the use of the allowance.</returns>
    /// <exception cref="Refusal">There is no room.</exception>
    public SpaceHead Admit(SpaceHead before, SpaceHead after, Growth growth, bool mayBeRecord = false)
    {
        if (ReferenceEquals(before, after))
            return after;
        RequireRoomInSpace(before, after, growth);
        var more = after.UsedBytes - before.UsedBytes;
        // Each change rewrites the head, so one that frees less than that still writes to the disk.
        if (more <= -SpaceHead.TailBytes)
            return after;
        var cost = Math.Max(more, SpaceHead.MarkerBytes);
        if (!IsDiskShort && Fits(cost, growth == Growth.Ordinary ? 90 : 95))
            return after with { OverdrawnBytes = 0 };
        // Epoch entries grow with the members. Short messages look like records, and must leave room for a removal.
        var allowance = growth == Growth.Membership
            ? Math.Min(AllowanceBytesMin + (before.FixedBytes / 32), MembershipBytes)
            : mayBeRecord ? AllowanceBytesMin / 2 : 0;
        return before.OverdrawnBytes + cost <= allowance && Fits(cost, 100)
            ? after with { OverdrawnBytes = before.OverdrawnBytes + cost }
            : throw Full(IsDiskShort ? "the relay's disk is nearly full" : "the relay's bucket is full");
    }

    static Refusal Full(string message) => new(RelayCodes.Full, message);

    bool Fits(long bytes, int percent) => QuotaBytes is not { } quota
        || UsedBytes + bytes <= (Int128)quota * percent / 100;

    void RequireRoomInSpace(SpaceHead before, SpaceHead after, Growth growth)
    {
        if (after.Parts.Count > SpaceHead.PendingPartsMax)
            throw Full($"{SpaceHead.PendingPartsMax} parts of the space wait for their entries");
        if (after.Welcomes.Count > SpaceHead.WelcomesMax)
            throw Full($"the space has {SpaceHead.WelcomesMax} welcomes");
        if (after.Names.Count > SpaceHead.NamesMax)
            throw Full($"the space has had {SpaceHead.NamesMax} sets of recovery words");
        // Abandoned parts must not block messages until they expire.
        var (used, limit) = growth switch
        {
            Growth.Ordinary => (after.UsedBytes - after.PendingBytes, SpaceBytes),
            Growth.Repair => (after.UsedBytes - after.PendingBytes, 2 * SpaceBytes),
            Growth.Replacement => (after.UsedBytes, 3 * SpaceBytes),
            _ => (after.UsedBytes, (3 * SpaceBytes) + MembershipBytes),
        };
        if (used <= limit || after.UsedBytes <= before.UsedBytes)
            return;
        var pending = before.PendingBytes == 0 ? ""
            : $", besides {before.PendingBytes} of unfinished uploads, which expire after an hour or two";
        throw Full($"the space has no room for this: its limit is {SpaceBytes} bytes, and it has "
            + $"{before.UsedBytes - before.PendingBytes}{pending}");
    }
}
