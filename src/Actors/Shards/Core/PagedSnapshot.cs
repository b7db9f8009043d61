using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Shards;

/// <summary>An event with a page of a <see cref="PagedSnapshot"/>. It changes no state, so a replay leaves it
/// compressed.</summary>
sealed record SnapshotPage(byte[] Packed) : ICanonical<SnapshotPage>
{
    public const string Manifest = "hg.snapshot.page/1";

    static readonly ShardSnapshotCodec Codec = new();

    public static SnapshotPage Of(ShardSnapshot page) => new(Codec.Encode(page));

    public static SnapshotPage Read(ref CanonicalReader reader) => new(reader.Bytes(int.MaxValue).ToArray());

    public void Write(CanonicalWriter writer) => writer.Bytes(Packed);

    public ShardSnapshot Unpack() => (ShardSnapshot)Codec.Decode(Packed);

    public Bytes32 Hash() => Hashes.Sha256(Packed);
}

/// <summary>The snapshot row of a shard that needs several pages. They follow the events that the snapshot covers, so
/// only a later snapshot deletes them. The row is saved last; pages that no row lists are never read.</summary>
/// <param name="Pages">The sequence number and the hash of each page.</param>
sealed record PagedSnapshot(IReadOnlyList<(long Event, Bytes32 Hash)> Pages) : ICanonical<PagedSnapshot>
{
    public const string Manifest = "hg.snapshot/1";

    public static PagedSnapshot Read(ref CanonicalReader reader)
        => new(reader.List(int.MaxValue, sizeof(long) + Bytes32.Length, static (ref r) => (r.I64(), r.B32())));

    public void Write(CanonicalWriter writer)
    {
        writer.Count(Pages.Count);
        foreach (var (number, hash) in Pages)
        {
            writer.I64(number);
            writer.B32(hash);
        }
    }

    /// <exception cref="InvalidDataException">A page is missing or damaged.</exception>
    public async Task ReadPagesAsync(EventStores stores, string stream, Func<SnapshotPage, Task> take)
    {
        foreach (var (number, hash) in Pages)
        {
            Background.Stopping.ThrowIfCancellationRequested();
            if (await JournalRows.OneAsync(stores, stream, number, number) is not { } row
                || stores.Decode(row.Identifier, row.Manifest, row.Message) is not SnapshotPage page
                || page.Hash() != hash)
                throw new InvalidDataException($"the snapshot page in event {number} is missing or damaged");
            await take(page);
        }
    }

    /// <inheritdoc cref="ReadPagesAsync"/>
    public Task VerifyAsync(EventStores stores, string stream)
        => ReadPagesAsync(stores, stream, static _ => Task.CompletedTask);
}
