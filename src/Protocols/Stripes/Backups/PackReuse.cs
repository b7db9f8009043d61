using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Finds the items of a new backup in the packs that the target has already, with 24 bytes of memory for
/// each stored item. Add all packs before the first search.</summary>
/// <param name="capacity">The expected number of items.</param>
sealed class PackReuse(int capacity)
{
    /// <summary>Compaction rewrites at most a twentieth of a backup.</summary>
    const int CompactionShare = 20;
    const int SmallPackBytes = 1 << 20, SmallPacksMax = 32;

    readonly List<UInt128> _digests = new(capacity);
    readonly List<(int Pack, int Item)> _places = new(capacity);
    readonly List<(PackEntry Entry, long PlainBytes, long UsedBytes)> _packs = [];
    bool _isSorted;

    /// <summary>The packs in which an item was found.</summary>
    public IEnumerable<PackEntry> Used => _packs.Where(static pack => pack.UsedBytes > 0).Select(static pack
        => pack.Entry with { UsedBytes = (int)(pack.Entry.Bytes * pack.UsedBytes / pack.PlainBytes) });

    /// <summary>Leaves out packs that are mostly obsolete or too small, so that their items are packed anew.</summary>
    public static List<PackEntry> WorthReusing(IReadOnlyList<PackEntry> packs)
    {
        var budget = packs.Sum(static pack => (long)pack.UsedBytes) / CompactionShare;
        var mergesSmall = packs.Count(static pack => pack.Bytes < SmallPackBytes) > SmallPacksMax;
        var reused = new List<PackEntry>();
        foreach (var pack in packs.OrderBy(static pack => pack.UsedBytes))
        {
            var isWasteful = pack.UsedBytes < pack.Bytes / 2 || (mergesSmall && pack.Bytes < SmallPackBytes);
            if (isWasteful && pack.UsedBytes <= budget)
                budget -= pack.UsedBytes;
            else
                reused.Add(pack);
        }
        return reused;
    }

    /// <summary>Whether to download a pack even if the target reports no change. Its name gives it one moment in each
    /// period, so the downloads are spread evenly, and do not depend on the number of backups.</summary>
    /// <param name="previous">The time of the previous backup.</param>
    public static bool IsDueForReading(string pack, Instant previous, Instant now, TimeSpan period)
    {
        if (period <= TimeSpan.Zero)
            return true;
        var hash = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(pack)));
        var phase = (long)(hash % (ulong)period.Ticks);
        return (now.Ticks + phase) / period.Ticks > (previous.Ticks + phase) / period.Ticks;
    }

    public void Add(PackEntry pack, PackContents contents)
    {
        foreach (var (position, item) in contents.Items.Index())
        {
            _digests.Add(item.Digest);
            _places.Add((_packs.Count, position));
        }
        var plainBytes = contents.Items.Sum(static item => WeightOf(item.Bytes));
        _packs.Add((pack with { Used = new byte[pack.Used.Length] }, plainBytes, 0));
    }

    /// <summary>Includes a stored item in the new backup.</summary>
    /// <returns>False if no pack has it.</returns>
    public bool TryUse(UInt128 digest, int bytes)
    {
        if (!_isSorted)
            CollectionsMarshal.AsSpan(_digests).Sort(CollectionsMarshal.AsSpan(_places));
        _isSorted = true;
        if (_digests.BinarySearch(digest) is not (>= 0 and var found))
            return false;
        var (position, item) = _places[found];
        ref var pack = ref CollectionsMarshal.AsSpan(_packs)[position];
        pack.UsedBytes += pack.Entry.Uses(item) ? 0 : WeightOf(bytes);
        pack.Entry.Used[item / 8] |= (byte)(1 << (item % 8));
        return true;
    }

    static long WeightOf(int bytes) => RecoverySegment.DigestBytes + bytes;
}
