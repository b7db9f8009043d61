using System.Text;

namespace QuilActors.Sandbox;

/// <summary>Where a path leads.</summary>
/// <param name="Name">Null if the path ends with a dot or two, and thus means <paramref name="Folder"/> itself.</param>
/// <param name="NeedsFolder">Whether the path ends with a slash.</param>
readonly record struct PathTarget(MemoryNode Folder, string? Name, bool NeedsFolder = false)
{
    public MemoryNode? Find()
    {
        var node = Name is null ? Folder : Folder.Entries.GetValueOrDefault(Name);
        return NeedsFolder && node is { IsFolder: false } ? throw new WasiError(Errno.NotFolder) : node;
    }

    public MemoryNode Require() => Find() ?? throw new WasiError(Errno.NoEntry);
}

/// <summary>The files of one task, without links. Its methods throw <see cref="WasiError"/>. Exceeding a limit ends
/// the task instead, since many programs ignore a failed write.</summary>
sealed class MemoryFileSystem
{
    const int NodesMax = 20_000, NodeFuel = 200;

    readonly Action<long> _charge;
    long _lastNumber, _writtenBytes;
    int _nodes;

    /// <param name="charge">Takes fuel.</param>
    public MemoryFileSystem(Action<long> charge) => (_charge, Root) = (charge, NewNode(NodeType.Folder));

    public MemoryNode Root { get; }

    public static GuestFault TooLarge(string detail) => new(CallOutcome.AnswerTooLarge, detail);

    /// <summary>As everywhere in WASI, a path cannot leave the folder from which it starts.</summary>
    public static PathTarget Resolve(MemoryNode start, string path)
    {
        WasiError.ThrowIf(path.Length == 0, Errno.NoEntry);
        WasiError.ThrowIf(path[0] == '/', Errno.NotCapable);
        var target = new PathTarget(start, null);
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var folder = (target with { NeedsFolder = true }).Require();
            WasiError.ThrowIf(Encoding.UTF8.GetByteCount(name) > TaskFile.NameBytesMax, Errno.NameTooLong);
            WasiError.ThrowIf(name == ".." && folder == start, Errno.NotCapable);
            target = new(name == ".." ? folder.Parent! : folder, name is "." or ".." ? null : name);
        }
        return target with { NeedsFolder = path[^1] == '/' };
    }

    public MemoryNode NewNode(NodeType type, ReadOnlyMemory<byte> content = default) => ++_nodes <= NodesMax
        ? new(++_lastNumber, type, content)
        : throw TooLarge($"the task has more than {NodesMax} files and folders");

    /// <summary>Adds a file or folder together with its parents, before the task starts.</summary>
    public void Add(string path, NodeType type, ReadOnlyMemory<byte> content = default)
    {
        var names = path.Split('/');
        var folder = names[..^1].Aggregate(Root,
            (parent, name) => parent.Entries.GetValueOrDefault(name) ?? Create(new(parent, name), NodeType.Folder));
        Link(new(folder, names[^1]), NewNode(type, content));
    }

    public MemoryNode Create(PathTarget target, NodeType type)
    {
        WasiError.ThrowIf((target with { NeedsFolder = false }).Find() is not null, Errno.Exists);
        WasiError.ThrowIf(target.NeedsFolder && type != NodeType.Folder, Errno.IsFolder);
        WasiError.ThrowIf(IsRemoved(target.Folder), Errno.NoEntry);
        return Link(target, NewNode(type));
    }

    public void Remove(PathTarget target, NodeType type)
    {
        var node = target.Require();
        WasiError.ThrowIf(node.Type != type, node.IsFolder ? Errno.IsFolder : Errno.NotFolder);
        WasiError.ThrowIf(target.Name is null, Errno.Invalid);
        WasiError.ThrowIf(node is { IsFolder: true, Entries.Count: > 0 }, Errno.NotEmpty);
        target.Folder.Entries.Remove(target.Name!);
        node.Parent = null;
        FreeIfUnused(node);
    }

    public void Rename(PathTarget from, PathTarget to)
    {
        var (node, replaced) = (from.Require(), to.Find());
        WasiError.ThrowIf(from.Name is null || to.Name is null, Errno.Invalid);
        WasiError.ThrowIf(to.NeedsFolder && !node.IsFolder, Errno.NotFolder);
        WasiError.ThrowIf(IsRemoved(to.Folder), Errno.NoEntry);
        for (var above = to.Folder; above is not null; above = above.Parent)
        {
            _charge(NodeFuel);
            WasiError.ThrowIf(above == node, Errno.Invalid);
        }
        if (replaced is not null && replaced != node)
            Remove(to, node.Type);
        from.Folder.Entries.Remove(from.Name!);
        Link(to, node);
    }

    /// <summary>The dot entries, and then the others in the order of their names.</summary>
    public List<KeyValuePair<string, MemoryNode>> List(MemoryNode folder)
    {
        _charge(NodeFuel * folder.Entries.Count);
        return [new(".", folder), new("..", folder.Parent ?? folder), .. folder.Entries];
    }

    /// <inheritdoc cref="MemoryNode.Resize"/>
    public Span<byte> Resize(MemoryNode file, Int128 length)
    {
        if (_writtenBytes + length - file.WrittenBytes > TaskLimits.WrittenBytesMax)
            throw TooLarge($"the task has written more than {TaskLimits.WrittenBytesMax >> 20} MiB");
        var growth = (long)length - file.WrittenBytes;
        _charge(Math.Abs(growth));
        _writtenBytes += growth;
        return file.Resize((int)length);
    }

    /// <summary>A removed file takes space until it is closed.</summary>
    public void FreeIfUnused(MemoryNode node)
    {
        if (node.OpenCount == 0 && node.Type != NodeType.Stream && IsRemoved(node))
            (_nodes, _writtenBytes) = (_nodes - 1, _writtenBytes - node.WrittenBytes);
    }

    static MemoryNode Link(PathTarget target, MemoryNode node)
    {
        node.Parent = target.Folder;
        return target.Folder.Entries[target.Name!] = node;
    }

    bool IsRemoved(MemoryNode node) => node.Parent is null && node != Root;
}
