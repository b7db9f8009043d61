namespace QuilActors.Sandbox.Volumes;

/// <summary>Writes a folder of a volume as a tar file, with owners, modes, times, links and pipes. A file is fetched
/// before its header is written, so one that is lost becomes an empty NAME.lost, and takes no other with it.</summary>
/// <param name="hasRoom">Measures whether the disk can take further content that is needed later.</param>
sealed class VolumeExport(VolumeTree tree, string folder, Func<bool> hasRoom)
{
    /// <summary>Begins the comment of a member that stands for a lost file. The file's path follows.</summary>
    public const string LostComment = "lost: ";

    const string LostSuffix = ".lost";
    const uint OwnerRights = 0b111_000_000;

    readonly Dictionary<Inode, string?> _firstPaths = [];

    /// <summary>Leaves out sockets, which tar cannot hold, and placeholders, which an import creates again.</summary>
    public void Write(Stream tar)
    {
        if (tree.Find(VolumeTree.Split(folder)) is not { IsDirectory: true } top)
            throw VolumeTree.Invalid(folder, "is not a folder of the volume");
        var all = tree.WalkPaths(top).Prepend((Path: ".", Parent: top, Inode: top))
            .Where(static one => one.Inode.Attributes is { IsPlaceholder: false, Kind: not InodeKind.Socket });
        using var objects = new ExportedObjects(tree.Store, all.Select(static one => one.Inode), hasRoom);
        if (!objects.FitIntoMemory)
        {
            // Regular files then follow the order of their objects. The rest comes after them, since they change the
            // times of their folders. Writable folders also come first, for programs that create no missing ones.
            var files = all.Where(static one => one.Inode.Attributes.Kind == InodeKind.File)
                .OrderBy(static one => MainObjectOf(one.Inode), StringComparer.Ordinal).ThenBy(one => one.Inode.Id);
            all = all.Where(static one => one.Inode.IsDirectory && (~one.Inode.Attributes.Mode & OwnerRights) == 0)
                .Concat(files).Concat(all.Where(static one => one.Inode.Attributes.Kind != InodeKind.File));
        }
        foreach (var (path, parent, inode) in all)
            Write(tar, path, parent, inode, objects);
        tar.Write(new byte[2 * TarHeaders.BlockBytes]);
    }

    /// <summary>Keys follow the order of writing.</summary>
    static string? MainObjectOf(Inode file) => file.Extents?.MaxBy(static one => one.Length)?.Source.Key;

    void Write(Stream tar, string path, Inode parent, Inode inode, ExportedObjects objects)
    {
        var attributes = inode.Attributes;
        if (inode.IsDirectory)
        {
            TarHeaders.Write(tar, new(path + '/', attributes));
            return;
        }
        var isLink = _firstPaths.TryGetValue(inode, out var first);
        first = isLink ? first : objects.TryPrepare(inode) ? path : null;
        if (attributes.Links > 1)
            _firstPaths[inode] = first;
        if (first is null)
            TarHeaders.Write(tar, MarkerOf(path, parent, attributes));
        else if (isLink)
            TarHeaders.Write(tar, new(path, attributes with { Target = first }, IsHardLink: true));
        else
            WriteFile(tar, path, inode, objects);
        objects.Release(inode);
    }

    void WriteFile(Stream tar, string path, Inode inode, ExportedObjects objects)
    {
        TarHeaders.Write(tar, new(path, inode.Attributes));
        if (inode.Attributes.Kind != InodeKind.File)
            return;
        foreach (var part in tree.Read(inode))
        {
            tar.Write(part.Span);
            objects.Trim();
        }
        tar.Write(TarHeaders.PaddingOf(inode.Attributes.Size));
    }

    /// <summary>It gets a name that no other file has, and that a file system accepts.</summary>
    TarMember MarkerOf(string path, Inode parent, InodeAttributes attributes)
    {
        var start = path.LastIndexOf('/') + 1;
        var name = Enumerable.Range(0, int.MaxValue).Select(count => $"{LostSuffix}{(count > 0 ? count : "")}")
            .Select(end => path[start..Math.Min(path.Length, start + ByteNames.NameBytesMax - end.Length)] + end)
            .First(one => tree.Store.Find(parent, one) is null);
        return new(path[..start] + name, attributes with { Size = 0 }) { Comment = LostComment + path };
    }
}
