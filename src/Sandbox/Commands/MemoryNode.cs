namespace QuilActors.Sandbox;

/// <summary>With the numbers of WASI. A stream is like a pipe, so programs do not take it for a terminal.</summary>
enum NodeType : byte { Stream = 0, Folder = 3, File = 4 }

/// <summary>An inode of a <see cref="MemoryFileSystem"/>.</summary>
/// <param name="initial">Is copied at the first change.</param>
sealed class MemoryNode(long number, NodeType type, ReadOnlyMemory<byte> initial)
{
    const long FixedTime = WasiTask.StartedAt * CallContext.NanosecondsPerMillisecond;

    byte[]? _buffer;

    public long Number => number;

    public NodeType Type => type;

    public bool IsFolder => type == NodeType.Folder;

    /// <summary>Null for the root, for streams, and once it has been removed.</summary>
    public MemoryNode? Parent { get; set; }

    public SortedDictionary<string, MemoryNode> Entries => field ??= new(StringComparer.Ordinal);

    public ReadOnlyMemory<byte> Content { get; private set; } = initial;

    /// <summary>Its size, unless it is an unchanged input.</summary>
    public int WrittenBytes => _buffer is null ? 0 : Content.Length;

    public int OpenCount { get; set; }

    /// <summary>Only the program changes these.</summary>
    public (long Accessed, long Modified) Times { get; set; } = (FixedTime, FixedTime);

    /// <returns>The content, for writing. Added bytes are zero.</returns>
    public Span<byte> Resize(int length)
    {
        var kept = Content.Span[..Math.Min(length, Content.Length)];
        if (_buffer is null || length > _buffer.Length || length < _buffer.Length / 2)
            kept.CopyTo(_buffer = new byte[length + (length / 2)]);
        else
            _buffer.AsSpan(kept.Length..length).Clear();
        Content = _buffer.AsMemory(0, length);
        return _buffer.AsSpan(0, length);
    }
}
