using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>The single AWS-style account of a network, with the service keys derived from the cluster key.</summary>
sealed class Account(Bytes32 filter, ReadOnlyMemory<byte> clusterKey)
{
    public const string Region = "us-east-1";

    readonly ConcurrentDictionary<uint, Account> _epochs = new();
    readonly Lazy<byte[]> _macKey = new(() => Derive(clusterKey, filter, "qa/os/mark/v1\0"u8));
    readonly Lazy<byte[]> _transportKey = new(() => Derive(clusterKey, filter, "qa/os/line/v1\0"u8));

    /// <summary>Twelve digits.</summary>
    public string Number => field ??= (new Bytes32(SHA256.HashData(filter.ToArray())).ToBigInteger()
        % 1_000_000_000_000).ToString("D12", CultureInfo.InvariantCulture);

    /// <summary>The total size of rows above which new messages and tasks are refused. Queue messages that are kept
    /// on disk do not count.</summary>
    public long BytesMax { get; init; } = 512 << 20;

    /// <summary>The cluster key and its successors.</summary>
    internal NodeKeyRing Keys { get; init; } = NodeKeyRing.Of(clusterKey);

    /// <summary>The key of the service table's journal in the current key epoch.</summary>
    public byte[] JournalKey() => JournalKeys().Newest;

    internal RotatingKey JournalKeys() => Keys.Derive(key => Derive(key, filter, "qa/os/journal/v1\0"u8));

    /// <summary>The account under the key of an epoch, for MACs that are secrets. All others outlast rotations.
    /// </summary>
    internal Account InEpoch(uint epoch) => epoch == 0 ? this
        : _epochs.GetOrAdd(epoch, _ => new Account(filter, Keys.Current.KeyOf(epoch)));

    public string Arn(string service, string resource)
        => $"arn:aws:{service}:{(service == "iam" ? "" : Region)}:{Number}:{resource}";

    /// <summary>Encrypts and authenticates a message between replicas, so peers without the cluster key are
    /// ignored.</summary>
    public byte[] Wrap(byte[] message, PeerId from, Entropy entropy)
        => Seal.Wrap(_transportKey.Value, message, from.Bytes.Span, entropy);

    public byte[]? Unwrap(ReadOnlySpan<byte> box, PeerId from)
        => Seal.Unwrap(_transportKey.Value, box, from.Bytes.Span);

    /// <summary>Appends a MAC which proves that this network issued the bytes for this purpose.</summary>
    internal byte[] WithMac(string purpose, ReadOnlySpan<byte> bytes, int markBytes)
        => [.. bytes, .. Kdf.Mac(_macKey.Value, [.. Encoding.UTF8.GetBytes(purpose), 0, .. bytes], markBytes)];

    internal bool HasValidMac(string purpose, ReadOnlySpan<byte> marked, int markBytes) => marked.Length > markBytes
        && CryptographicOperations.FixedTimeEquals(marked, WithMac(purpose, marked[..^markBytes], markBytes));

    static byte[] Derive(ReadOnlyMemory<byte> key, Bytes32 filter, ReadOnlySpan<byte> purpose)
        => Kdf.Derive(key.Span, filter.ToArray(), purpose);
}
