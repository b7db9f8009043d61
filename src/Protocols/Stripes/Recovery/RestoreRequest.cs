using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Stripes;

/// <param name="Phrase">What the 24 words encode: the owner's secret, or without an owner the cluster key.</param>
/// <param name="Holders">At least one, unless a market is given. Their addresses are tried first.</param>
sealed record RestoreRequest(ReadOnlyMemory<byte> Phrase, IReadOnlyList<HolderRecord> Holders)
{
    /// <summary>Accept a recovery point that may not be the newest, or that has unreadable stripes.</summary>
    public bool Force { get; init; }

    /// <summary>The number of a kept recovery point; null for the newest.</summary>
    public ulong? Point { get; init; }

    /// <summary>The market whose deals name further holders.</summary>
    public MarketFile? Market { get; init; }

    /// <summary>An account epoch that is known to have been used.</summary>
    public uint EpochMin { get; init; }

    /// <summary>Receives the bytes of metadata read so far, and their total.</summary>
    public Action<long, long>? Progress { get; init; }

    /// <summary>A holder that is known only by its address; null unless that ends in an Ed25519 peer id.</summary>
    public static HolderRecord? HolderAt(string text)
        => Multiaddr.TryParse(text.Trim(), out var address) && address.Peer?.Ed25519Key() is { } key
            ? new HolderRecord(key, $"h-{key.ToShortString()}", [address.ToString()]) : null;
}

/// <summary>What a restore found.</summary>
/// <param name="Account">The account number.</param>
/// <param name="Epoch">The account epoch from now on.</param>
/// <param name="DegradedStripes">Stripes that lack a piece, including the unreadable ones.</param>
/// <param name="Omitted">The first of the objects whose newest version the recovery point lacks.</param>
sealed record RestoreReport(
    string Account, uint Epoch, RecoveryPointView RecoveryPoint, long Stripes, long DegradedStripes,
    long UnreadableStripes, IReadOnlyList<string> MissingHolders, IReadOnlyList<string> Omitted)
{
    /// <summary>The recovery points that the holders keep, newest first.</summary>
    public IReadOnlyList<RecoveryPointView> KeptPoints { get; init; } = [];
}
