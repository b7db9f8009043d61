using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Backup;

/// <summary>Records that a journal came from a backup. It is kept among the key slots, which every store has beside its
/// journal: version u8 = 1, flag, id 16.</summary>
/// <param name="Id">Identifies the restore.</param>
/// <param name="IsPending">The node has not yet stored that it is a learner because of this restore.</param>
sealed record RestoreMark(Guid Id, bool IsPending = true)
{
    public const string SlotId = "restored";

    const byte Version = 1;
    const int IdBytes = 16;

    /// <summary>Null for a journal that was never restored.</summary>
    public static async Task<RestoreMark?> ReadAsync(IKeySlots slots)
        => await slots.Read(SlotId) is [Version, var pending, .. { Length: IdBytes } id]
            ? new RestoreMark(new Guid(id), pending != 0)
            : null;

    public byte[] ToArray() => [Version, IsPending ? (byte)1 : (byte)0, .. Id.ToByteArray()];
}
