using System.Runtime.InteropServices;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

enum TrackedState : byte
{
    Unknown,
    Alive,
    Removed,
}

/// <summary>A block or hyperedge of a file, or a record of its shared upload.</summary>
/// <param name="Size">The bytes of a block; otherwise 0.</param>
/// <param name="IsOwn">This node wrote it.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct TrackedPart(uint Size, bool IsOwn);

/// <summary>What garbage collection knows about a file.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct TrackedFile
{
    /// <summary>The bytes of <see cref="Blocks"/>.</summary>
    public long BlockBytes { get; init; }

    /// <summary>Live block vertices.</summary>
    public int Blocks { get; init; }

    /// <summary>Live block vertices, hyperedges and records.</summary>
    public int Parts { get; init; }

    public int OwnParts { get; init; }

    /// <summary>The vertices that describe the parts and plans of a shared upload.</summary>
    public int Records { get; init; }

    /// <summary>The vertex of its shared upload is alive.</summary>
    public bool IsUploading { get; init; }

    /// <summary>The number of block vertices that the File states.</summary>
    public uint BlockCount { get; init; }

    /// <summary>Bytes of a block without a vertex; 0 without one.</summary>
    public uint OnlyBlock { get; init; }

    /// <summary>How many name vertices point to it.</summary>
    public int Names { get; init; }

    /// <summary>How many members collect its parts before this one does.</summary>
    public int Turns { get; init; }

    public TrackedState State { get; init; }

    /// <summary>This node wrote the File.</summary>
    public bool IsOwn { get; init; }

    /// <summary>It is a version with an id, which needs no name.</summary>
    public bool IsVersion { get; init; }

    public bool IsReferenced => IsVersion || Names > 0;

    /// <summary>No live atom belongs to it or refers to it.</summary>
    public bool IsGone => State != TrackedState.Alive && Parts == 0 && Names == 0 && !IsUploading;

    public bool MayHaveGarbage => State switch
    {
        TrackedState.Removed => Parts > 0,
        _ when IsUploading => false,
        TrackedState.Unknown => OwnParts > 0 || Records > 0,
        _ when !IsReferenced => IsOwn,
        _ => Records > 0 || (IsOwn && Blocks > BlockCount),
    };

    /// <param name="sign">1 to add the part, -1 to subtract it.</param>
    public TrackedFile With(AtomKind kind, TrackedPart? part, int sign) => part is not { } one ? this : this with
    {
        BlockBytes = BlockBytes + sign * one.Size,
        Blocks = Blocks + (one.Size > 0 ? sign : 0),
        Records = Records + (kind == AtomKind.Vertex && one.Size == 0 ? sign : 0),
        Parts = Parts + sign,
        OwnParts = OwnParts + (one.IsOwn ? sign : 0),
    };
}

/// <summary>The garbage collector's rows of all files and their parts, with running totals.</summary>
sealed class TrackedFiles(IndexDatabase database)
{
    readonly OrderedIndex _files = database.Table("files"), _parts = database.Table("parts");
    readonly OrderedIndex _gone = database.Table("gone");
    readonly IndexCounter _liveBlocks = database.Counter("live blocks"), _liveBytes = database.Counter("live bytes");
    readonly IndexCounter _otherBlocks = database.Counter("other blocks");
    readonly IndexCounter _otherBytes = database.Counter("other bytes"), _heldBytes = database.Counter("held bytes");

    public BlockTotals Totals => new(_liveBlocks.Value, _liveBytes.Value, _otherBlocks.Value, _otherBytes.Value);

    /// <summary>The size of the files that are not removed.</summary>
    public long BytesHeld => _heldBytes.Value;

    public TrackedFile? Find(Bytes32 address) => _files.FindRow<TrackedFile>(address.ToArray());

    /// <returns>The row that it replaces.</returns>
    public TrackedFile Set(Bytes32 address, TrackedFile file)
    {
        var before = _files.PutRow(address.ToArray(), file) ?? default;
        Count(before, -1);
        Count(file, 1);
        if (file.IsGone)
            _gone.Put(address.ToArray(), []);
        return before;
    }

    /// <param name="part">Null to remove it.</param>
    /// <returns>The row that it replaces.</returns>
    public TrackedPart? SetPart(Bytes32 file, AtomKey atom, TrackedPart? part)
    {
        byte[] key = [.. file.ToArray(), .. atom.ToArray()];
        return part is { } alive ? _parts.PutRow(key, alive) : _parts.RemoveRow<TrackedPart>(key);
    }

    /// <summary>The vertices, then the hyperedges.</summary>
    public IEnumerable<(AtomKey Atom, TrackedPart Part)> PartsOf(Bytes32 file)
        => _parts.ScanRows<TrackedPart>(file.ToArray())
            .Select(static entry => (AtomKey.Read(entry.Key.AsSpan(Bytes32.Length)), entry.Row));

    public void RemoveGone()
    {
        foreach (var (key, _) in _gone.Scan([]))
        {
            _gone.Remove(key);
            if (_files.FindRow<TrackedFile>(key) is { IsGone: true })
                _files.Remove(key);
        }
    }

    void Count(TrackedFile file, int sign)
    {
        var only = file.State == TrackedState.Alive ? file.OnlyBlock : 0;
        var (blocks, bytes) = (sign * (file.Blocks + (only > 0 ? 1 : 0)), sign * (file.BlockBytes + only));
        var isLive = file is { State: TrackedState.Alive, IsReferenced: true };
        (isLive ? _liveBlocks : _otherBlocks).Value += blocks;
        (isLive ? _liveBytes : _otherBytes).Value += bytes;
        _heldBytes.Value += file.State == TrackedState.Removed ? 0 : bytes;
    }
}
