namespace QuilActors.Protocols.Wire;

/// <summary>An arena of reusable blocks for byte strings that live a few seconds. As separate arrays they would be
/// promoted and linger until a full garbage collection. A block is reused once all its strings are dropped, so data
/// must be copied before it is handed out.</summary>
sealed class ByteBlocks(int blockBytes = ByteBlocks.BlockBytes)
{
    public const int BlockBytes = 128 << 10;

    /// <summary>For strings of tens of kilobytes, such as work proofs.</summary>
    public const int LargeBlockBytes = 512 << 10;

    readonly Stack<Block> _spare = new();
    Block? _filling;

    /// <summary>The number of blocks in use.</summary>
    public int Used { get; private set; }

    public int Spare => _spare.Count;

    /// <summary>Whether a string is too long for small blocks and worth a copy into large ones.</summary>
    public static bool IsLarge(int bytes) => bytes is > BlockBytes / 8 and <= LargeBlockBytes / 4;

    /// <param name="bytes">At most one block in size.</param>
    public KeptBytes Keep(ReadOnlySpan<byte> bytes)
    {
        if (_filling is null || _filling.Filled + bytes.Length > blockBytes)
        {
            // All its strings may have been dropped while it was being filled.
            if (_filling is { Strings: 0 } empty)
                Release(empty);
            _filling = _spare.TryPop(out var spare) ? spare : new Block(this, blockBytes);
            Used++;
        }
        var place = _filling.Bytes.AsMemory(_filling.Filled, bytes.Length);
        bytes.CopyTo(place.Span);
        _filling.Filled += bytes.Length;
        _filling.Strings++;
        return new KeptBytes(place, _filling);
    }

    /// <summary>Call once for each stored string. Strings that belong elsewhere are ignored.</summary>
    public void Drop(KeptBytes kept)
    {
        if (kept.Block is not { } block || block.Owner != this || --block.Strings > 0 || block == _filling)
            return;
        Release(block);
    }

    /// <summary>Keeps no more spare blocks than there are used ones; called now and then.</summary>
    public void Trim()
    {
        while (_spare.Count > Used)
            _spare.Pop();
    }

    void Release(Block block)
    {
        block.Filled = 0;
        Used--;
        _spare.Push(block);
    }

    public sealed class Block(ByteBlocks owner, int bytes)
    {
        internal ByteBlocks Owner => owner;

        internal byte[] Bytes { get; } = GC.AllocateUninitializedArray<byte>(bytes);

        internal int Filled { get; set; }

        internal int Strings { get; set; }
    }
}

/// <summary>A byte string in a block of <see cref="ByteBlocks"/>, or in memory of its own.</summary>
/// <param name="Memory">Must not be handed out if it belongs to a block.</param>
readonly record struct KeptBytes(ReadOnlyMemory<byte> Memory, ByteBlocks.Block? Block)
{
    public int Length => Memory.Length;

    /// <summary>Returns memory that the caller may keep indefinitely.</summary>
    public ReadOnlyMemory<byte> Give() => Block is null ? Memory : Memory.ToArray();
}
