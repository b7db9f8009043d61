namespace QuilActors.Sandbox;

/// <summary>What a file descriptor refers to. Of its rights, only those to read and to write are enforced.</summary>
sealed class OpenNode(MemoryNode node, long rights)
{
    public const long ReadRight = 1 << 1, WriteRight = 1 << 6, SeekRights = (1 << 2) | (1 << 5), ResizeRight = 1 << 22,
        AllRights = (1 << 28) - 1;

    const int AppendFlag = 1;

    public MemoryNode Node => node;

    public long Rights => node.IsFolder ? rights & ~(ReadRight | WriteRight | SeekRights | ResizeRight) : rights;

    public bool IsPreopened { get; init; }

    public ushort Flags { get; set; }

    public bool Appends => (Flags & AppendFlag) != 0;

    public long Position { get; set; }

    /// <summary>Lets a listing continue although entries were removed meanwhile.</summary>
    public (long Cookie, string Name) LastListed { get; set; }
}

/// <summary>A task's file descriptors. Its methods throw <see cref="WasiError"/>.</summary>
sealed class DescriptorTable(MemoryFileSystem files)
{
    readonly OpenNode?[] _open = new OpenNode?[1_024];

    public OpenNode this[int descriptor]
        => _open.ElementAtOrDefault(descriptor) ?? throw new WasiError(Errno.BadDescriptor);

    /// <summary>A file or a stream.</summary>
    public OpenNode With(int descriptor, long rights)
        => this[descriptor] is { Node.IsFolder: false } open && (open.Rights & rights) == rights ? open
            : throw new WasiError(Errno.BadDescriptor);

    public OpenNode Seekable(int descriptor, long rights = 0)
        => With(descriptor, rights) is { Node.Type: NodeType.File } open ? open
            : throw new WasiError(Errno.NotSeekable);

    public int Add(OpenNode open)
    {
        var descriptor = Array.IndexOf(_open, null);
        WasiError.ThrowIf(descriptor < 0, Errno.TooManyFiles);
        _open[descriptor] = open;
        open.Node.OpenCount++;
        return descriptor;
    }

    public void Close(int descriptor)
    {
        var node = this[descriptor].Node;
        _open[descriptor] = null;
        node.OpenCount--;
        files.FreeIfUnused(node);
    }

    public void Renumber(int from, int to)
    {
        var moved = this[from];
        if (from == to)
            return;
        Close(to);
        (_open[from], _open[to]) = (null, moved);
    }
}
