using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Ports;

/// <summary>The kinds of blob store error.</summary>
enum BlobFault
{
    /// <summary>The disk is full. No part of the blob is visible.</summary>
    DiskFull,

    /// <summary>The stored bytes no longer match their hash. Another replica may repair them.</summary>
    Integrity,

    /// <summary>Any other I/O error.</summary>
    Io,
}

/// <summary>A blob could not be written or read.</summary>
sealed class BlobStoreException(BlobFault fault, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public BlobFault Fault { get; } = fault;
}

/// <summary>An entry in a listing of blobs.</summary>
/// <param name="Hash">Its SHA-256.</param>
/// <param name="Length">Its size in bytes.</param>
/// <param name="Age">The time since it was last put.</param>
readonly record struct StoredBlob(Bytes32 Hash, long Length, TimeSpan Age);

/// <summary>A blob of at most <see cref="BytesMax"/> bytes with its verified hash.</summary>
readonly record struct SmallBlob(Bytes32 Hash, ReadOnlyMemory<byte> Data)
{
    public const int BytesMax = FencedAppend.BlobBytesMax;

    public static SmallBlob Of(ReadOnlyMemory<byte> data) => new(JoinedHash.Of(data.Span), data);
}

/// <summary>The disk usage of a blob store.</summary>
/// <param name="Free">Bytes.</param>
/// <param name="Total">Bytes.</param>
/// <param name="Blobs">The blob count, which may be slightly stale.</param>
/// <param name="BlobBytes">Their bytes.</param>
readonly record struct DiskSpace(long Free, long Total, long Blobs, long BlobBytes);

/// <summary>A content-addressed store of immutable blobs, keyed by SHA-256. Writes are atomic, even across a crash, and
/// durable when <see cref="PutAsync"/> returns. Thread-safe.</summary>
interface IBlobStore
{
    /// <summary>Whether a blob that is not found may be in a file that could not be indexed.</summary>
    internal bool HasUnreadFiles => false;

    /// <summary>While this is set, blobs may take about half of the space that is kept free for the journal.</summary>
    internal bool LendsReserve
    {
        get => false;
        set { }
    }

    /// <summary>Stores a blob under its hash. A blob that is there already is left alone.</summary>
    /// <exception cref="BlobStoreException">DiskFull, Io; Integrity when the bytes do not have this hash.</exception>
    ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data);

    /// <summary>Stores a blob that this node just created. Its hash is trusted, and it is likely to be read
    /// soon.</summary>
    ValueTask PutOwnAsync(Bytes32 hash, ReadOnlyMemory<byte> data) => PutAsync(hash, data);

    /// <summary>Stores another node's blob that the caller has verified, so the store need not hash it.</summary>
    internal ValueTask PutVerifiedAsync(Bytes32 hash, ReadOnlyMemory<byte> data) => PutAsync(hash, data);

    /// <summary>Stores a blob that was refused for lack of space, if it fits into the part of the reserve that a
    /// lagging replica may use.</summary>
    /// <exception cref="BlobStoreException">Io; Integrity when the bytes do not have this hash.</exception>
    internal ValueTask<bool> TryPutInReserveAsync(Bytes32 hash, ReadOnlyMemory<byte> data) => new(false);

    /// <summary>Whether <see cref="StageAsync"/> saves a sync.</summary>
    internal bool CanStage => false;

    /// <summary>Stores blobs that are readable at once, and durable as soon as the node's journal has committed any
    /// event that is written afterwards. Their bytes must not change.</summary>
    /// <param name="usesReserve">They may take some of the space that is kept free for the journal.</param>
    /// <exception cref="BlobStoreException">DiskFull, Io.</exception>
    internal async ValueTask StageAsync(IReadOnlyList<SmallBlob> blobs, bool usesReserve = false)
        => await Task.WhenAll(blobs.Select(blob => PutAsync(blob.Hash, blob.Data).AsTask()));

    /// <summary>False if the store has found its files as it left them before this start.</summary>
    internal ValueTask<bool> MayHaveLostBlobsAsync() => new(true);

    /// <summary>Whether the blob is there. Its bytes are not checked.</summary>
    ValueTask<bool> ContainsAsync(Bytes32 hash);

    /// <summary>The whole blob with its hash checked; null when it is not there.</summary>
    /// <exception cref="BlobStoreException">Integrity, Io.</exception>
    ValueTask<byte[]?> GetAsync(Bytes32 hash);

    /// <summary>The whole blob with its hash checked, into the caller's memory.</summary>
    /// <param name="hash">The blob's hash.</param>
    /// <param name="destination">Exactly as long as the blob.</param>
    /// <returns>False when it is not there.</returns>
    /// <exception cref="BlobStoreException">Integrity, also when it has another length; Io.</exception>
    ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination);

    /// <summary>Reads from an offset without checking the hash; a chunk read for a storage proof is verified by that
    /// proof.</summary>
    /// <returns>How many bytes were read: fewer than asked at the end of the blob; -1 when it is not there.</returns>
    /// <exception cref="BlobStoreException">Io.</exception>
    ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination);

    /// <summary>Removes a blob; nothing happens when it is not there, or while a backup reads the store.</summary>
    /// <exception cref="BlobStoreException">Io.</exception>
    ValueTask DeleteAsync(Bytes32 hash);

    /// <summary>All blobs whose hash begins with this byte, in any order.</summary>
    /// <exception cref="BlobStoreException">Io.</exception>
    ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first);

    /// <summary>The disk's capacity and how much of it blobs use.</summary>
    ValueTask<DiskSpace> SpaceAsync();

    /// <summary>Caches a note: data derived from blobs that is expensive to recompute. It may be lost.</summary>
    /// <param name="name">Letters, digits and <c>-</c>. Replaces any note of this name.</param>
    /// <param name="note">Any bytes.</param>
    /// <exception cref="BlobStoreException">DiskFull, Io.</exception>
    ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note);

    /// <summary>Reads a note; null if it is missing or damaged.</summary>
    /// <exception cref="BlobStoreException">Io.</exception>
    ValueTask<byte[]?> NoteAsync(string name);
}
