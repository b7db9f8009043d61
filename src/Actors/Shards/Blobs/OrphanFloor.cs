using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To the sweeper, through /user/shards: an operator gives up the blobs from before a loss.</summary>
sealed record ReleaseOrphans;

/// <summary>The time since which the shards have every atom that was written. An older blob without an atom may belong
/// to a journal that was lost or replaced. Catching up does not disprove that, since the other members may have been
/// rolled back too. If its note is lost, the floor only rises.</summary>
/// <param name="Episode">The newest loss that it accounts for.</param>
readonly record struct OrphanFloor(ulong Episode, Instant Since)
{
    const string Note = "orphan-floor";
    const byte Version = 1;

    public static async Task<OrphanFloor> ReadAsync(IBlobStore store)
    {
        var note = await store.NoteAsync(Note);
        var reader = new CanonicalReader(note);
        var (version, floor) = (reader.U8(), new OrphanFloor(reader.U64(), new Instant(reader.I64())));
        return reader.Complete && version == Version ? floor : default;
    }

    public ValueTask KeepAsync(IBlobStore store) => store.KeepNoteAsync(Note, Fields.Join(Write));

    void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U64(Episode);
        writer.I64(Since.Ticks);
    }
}
