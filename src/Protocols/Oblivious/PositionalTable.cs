using System.Numerics;
using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The server side of one 1-out-of-N oblivious transfer from a list. It commits to all pages, then encrypts
/// each under a leaf of a hash tree. The client obtains one of two keys for each level of the tree.</summary>
sealed class PositionalTable
{
    public const int NameBytesMax = 255;
    public const int LevelsMax = 14;
    public const int ItemBytesMax = 63;

    /// <summary>length u8 || item || at least 16 random bytes, which make the commitment hiding.</summary>
    public const int PageBytes = 1 + ItemBytesMax + 16;
    public const int SealedBytes = PageBytes + Aead.TagBytes;

    static readonly TaggedHash SessionHash = new("qa/oq/session");
    static readonly TaggedHash PageHash = new("qa/oq/page");
    static readonly TaggedHash PathHash = new("qa/oq/path");

    readonly Entropy _entropy;
    readonly byte[][] _pages;
    readonly UInt128 _delta;
    readonly UInt128[] _baseKeys;
    OtSender? _sender;

    public PositionalTable(IReadOnlyList<byte[]> items, Bytes32 point, Entropy entropy)
    {
        Invariant.Require(items.Count <= 1 << LevelsMax && items.All(static item => item.Length <= ItemBytesMax),
            "a list fits its pages");
        // Two pages at least: without a level the key would be public.
        var levels = BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)Math.Max(2, items.Count)));
        _pages = [.. Enumerable.Range(0, 1 << levels).Select(i => i < items.Count ? items[i] : [])
            .Select(item => (byte[])[(byte)item.Length, .. item, .. entropy(PageBytes - 1 - item.Length)])];
        byte[] commitments = [.. _pages.SelectMany(static page => CommitmentOf(page).ToArray())];
        (_entropy, _delta) = (entropy, BitConverter.ToUInt128(entropy(Aes128.BlockBytes)));
        Session = SessionOf(point, commitments);
        (var pairs, _baseKeys) = BaseOt.Choose(Session, point.ToArray(), ~_delta, entropy);
        Offer = [(byte)levels, .. commitments, .. pairs];
    }

    public Bytes32 Session { get; }

    public byte[] Offer { get; }

    public Instant LastAsked { get; set; }

    /// <summary>Both sides contribute randomness, so a recorded session cannot be replayed.</summary>
    public static Bytes32 SessionOf(Bytes32 point, ReadOnlySpan<byte> commitments)
        => SessionHash.Of([.. point.ToArray(), .. commitments]);

    public static Bytes32 CommitmentOf(byte[] page) => PageHash.Of(page);

    public static Bytes32 Below(Bytes32 node, UInt128 key)
        => PathHash.Of([.. node.ToArray(), .. BitConverter.GetBytes(key)]);

    /// <summary>Maps trees || corrections to the challenge; null ends the session.</summary>
    public byte[]? Extend(ReadOnlySpan<byte> body)
    {
        if (_sender is not null || body.Length < SeedTrees.MessageBytes
            || SeedTrees.Puncture(Session, _delta, _baseKeys, body[..SeedTrees.MessageBytes]) is not { } generators)
            return null;
        _sender = new OtSender(Session, generators, _delta, OtExtension.CountStep);
        return _sender.Extend(body[SeedTrees.MessageBytes..], _entropy);
    }

    /// <summary>Maps response || position ^ choices u16 to all encrypted pages; null if the check fails.</summary>
    public byte[]? Transfer(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var response = reader.Raw(OtExtension.ResponseBytes);
        var flips = reader.U16();
        if (!reader.Complete || flips >= _pages.Length || _sender?.Check(response) != true)
            return null;
        var (forZero, forOne) = (new UInt128[OtExtension.CountStep], new UInt128[OtExtension.CountStep]);
        _sender.Keys(forZero, forOne);
        Bytes32[] nodes = [Session];
        for (var level = 0; nodes.Length < _pages.Length; level++)
            nodes = [.. nodes.SelectMany(node => new[] { Below(node, forZero[level]), Below(node, forOne[level]) })];
        var all = new byte[_pages.Length * SealedBytes];
        for (var i = 0; i < _pages.Length; i++)
        {
            Aead.Encrypt(nodes[i ^ flips].ToArray(), new byte[Aead.NonceBytes], _pages[i], [],
                all.AsSpan(i * SealedBytes, SealedBytes));
        }
        return all;
    }
}
