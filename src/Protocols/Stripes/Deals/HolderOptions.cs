using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A holder's key, whom it serves and what it offers.</summary>
sealed record HolderOptions(Bytes32 Key, ReadOnlyMemory<byte> Seed)
{
    public static readonly TimeSpan DefaultTrashTime = TimeSpan.FromDays(7);

    /// <summary>The public key of the account to serve.</summary>
    public Bytes32? Account { get; init; }

    /// <summary>Without <see cref="Account"/>, the first of these nodes that calls names the account for good.
    /// </summary>
    public IReadOnlyList<Bytes32> Founders { get; init; } = [];

    /// <summary>Null offers the disk's free space.</summary>
    public long? SizeBytes { get; init; }

    /// <summary>For an account of a market: the most that it may store now. It replaces <see cref="SizeBytes"/>.
    /// </summary>
    public Func<long>? Quota { get; init; }

    /// <summary>For an account of a market: frees room for a piece of this length from all accounts' trash.</summary>
    public Action<int>? EvictTrash { get; init; }

    /// <summary>For an account of a market: the size of all accounts' trash.</summary>
    public Func<long>? TrashBytes { get; init; }

    /// <summary>How long dropped pieces stay in the trash.</summary>
    public TimeSpan TrashTime { get; init; } = DefaultTrashTime;

    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(30);

    public SignatureScheme Signatures { get; init; } = SignatureScheme.Ed25519;

    /// <summary>Whether large responses use pooled buffers, which the caller gives back.</summary>
    public bool PoolsBuffers { get; init; }
}
