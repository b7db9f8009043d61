using System.Data.Common;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>Whether a journal is encrypted. It is stored as a snapshot, and so follows the journal into backups and to
/// other machines: two flags, then the fingerprint.</summary>
/// <param name="IsOn">New rows are encrypted.</param>
/// <param name="IsComplete">Nothing is left from before the last change of <paramref name="IsOn"/>.</param>
/// <param name="Fingerprint">That of the <see cref="StorageKey"/>.</param>
sealed record EncryptionState(bool IsOn, bool IsComplete, byte[] Fingerprint)
{
    public const string Id = "encryption";

    const string Manifest = "qa.encryption/1";

    public static readonly EncryptionState Plain = new(IsOn: false, IsComplete: true, []);

    public bool NeedsKey => IsOn || !IsComplete;

    /// <summary>Null for an empty journal that has no state yet.</summary>
    public static Task<EncryptionState?> ReadAsync(JournalDatabase database)
        => database.Use(connection => ReadAsync(connection, database.Name));

    public static async Task<EncryptionState?> ReadAsync(DbConnection connection, string journal)
        => await connection.Scalar("SELECT snapshot FROM snapshot WHERE persistence_id = @id", ("id", Id)) switch
        {
            null => await connection.Scalar("SELECT 1 FROM journal LIMIT 1") is null ? null : Plain,
            byte[] and [<= 1 and var on, <= 1 and var complete, .. var fingerprint]
                => new(on == 1, complete == 1, fingerprint),
            _ => throw new JournalCorruptException(journal, "its encryption state cannot be read"),
        };

    public bool Accepts(StorageKey key) => !NeedsKey || Fingerprint.AsSpan().SequenceEqual(key.Fingerprint);

    public async Task WriteAsync(JournalDatabase database)
    {
        if (IsOn)
            await database.RequireLevel(ChainLevel.Floor);
        await database.Snapshots.Save(new(Id, 0, 0, [Convert.ToByte(IsOn), Convert.ToByte(IsComplete), .. Fingerprint],
            SnapshotKeySlots.CanonicalBinary, Manifest));
    }
}
