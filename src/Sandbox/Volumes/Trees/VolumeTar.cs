using System.IO.Compression;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Imports and exports a folder of a volume, with owners, modes, times, links and pipes.</summary>
sealed class VolumeTar(VolumeTree tree, string folder)
{
    readonly string[] _folder = VolumeTree.Split(folder);

    /// <summary>Whether an export has an empty NAME.lost for a file with a damaged extent, instead of failing.
    /// </summary>
    public bool IsRescue { get; init; }

    /// <summary>Leaves out sockets, which tar cannot hold, and placeholders, which an import creates again.</summary>
    public void Export(Stream tar)
    {
        if (tree.Find(_folder) is not { IsDirectory: true } top)
            throw VolumeTree.Invalid(folder, "is not a folder of the volume");
        if (!top.Attributes.IsPlaceholder)
            TarHeaders.Write(tar, new("./", top.Attributes));
        var (names, firstPaths) = (new List<string>(), new Dictionary<Inode, string>());
        foreach (var (_, name, inode, depth) in tree.Walk(top))
        {
            names.RemoveRange(depth, names.Count - depth);
            names.Add(name);
            var (path, attributes) = (string.Join('/', names), inode.Attributes);
            if (attributes.IsPlaceholder || attributes.Kind == InodeKind.Socket)
                continue;
            if (IsRescue && IsLost(inode))
                TarHeaders.Write(tar, new($"{path}.lost", attributes with { Size = 0 }));
            else if (!inode.IsDirectory && attributes.Links > 1 && !firstPaths.TryAdd(inode, path))
                TarHeaders.Write(tar, new(path, attributes with { Target = firstPaths[inode] }, IsHardLink: true));
            else
                Write(tar, inode.IsDirectory ? path + '/' : path, inode);
        }
        tar.Write(new byte[2 * TarHeaders.BlockBytes]);
    }

    /// <summary>Replaces the folder's content, and reads the archive to its end.</summary>
    public void Import(Stream archive, bool isCompressed)
    {
        var top = tree.MakeFolders(_folder);
        foreach (var (parent, name, _, _) in tree.Walk(top).Reverse())
            tree.Files.Remove(parent, name);
        Describe(top, top.Attributes with { IsPlaceholder = false });
        try
        {
            using var unpacked = isCompressed ? new GZipStream(archive, CompressionMode.Decompress, true) : null;
            AddAll(unpacked ?? archive);
        }
        catch (Exception fault) when (fault is InvalidDataException or EndOfStreamException)
        {
            var cause = fault is EndOfStreamException ? "it is cut off" : fault.Message;
            throw new Refusal(Refusal.Invalid,
                $"the file is no usable tar archive: {cause}; create one with `tar -czf FILE -C FOLDER .`");
        }
    }

    bool IsLost(Inode inode)
    {
        try
        {
            foreach (var extent in ExtentTable.Absent(inode, 0, long.MaxValue))
                tree.Store.Extents.Load(extent);
            return false;
        }
        catch (UnreadableExtentException unreadable) when (unreadable.IsDamage)
        {
            return true;
        }
    }

    void Write(Stream tar, string path, Inode inode)
    {
        TarHeaders.Write(tar, new(path, inode.Attributes));
        if (inode.Attributes.Kind != InodeKind.File)
            return;
        tree.CopyTo(inode, tar);
        tar.Write(TarHeaders.PaddingOf(inode.Attributes.Size));
    }

    void AddAll(Stream tar)
    {
        var directories = new Dictionary<Inode, InodeAttributes>();
        while (TarHeaders.Read(tar) is { } member)
        {
            if (member.Attributes.Kind != InodeKind.Directory)
            {
                AddFile(member, tar);
                continue;
            }
            var directory = tree.MakeFolders(NamesOf(member.Path));
            Describe(directory, directories[directory] = member.Attributes);
        }
        // Adding their entries has changed their times.
        foreach (var (directory, attributes) in directories)
            Describe(directory, attributes);
        // The checksum of gzip comes last.
        tar.CopyTo(Stream.Null);
    }

    void AddFile(TarMember member, Stream tar)
    {
        var names = NamesOf(member.Path);
        var (existing, linked) = (tree.Find(names), member.IsHardLink ? FindLinked(member) : null);
        if (existing is { IsDirectory: true })
            throw VolumeTree.Invalid(member.Path, "is both a folder and a file or link");
        // Tar stores a file that it was given twice as a link to itself.
        if (linked is not null && linked == existing)
            return;
        var parent = tree.MakeFolders(names[..^1]);
        tree.DeleteIfPresent(names);
        if (linked is null)
            tree.Add(parent, names[^1], member.Attributes, tar);
        else
            tree.Require(tree.Files.Link(parent, names[^1], linked), member.Path);
        tar.ReadExactly(TarHeaders.PaddingOf(member.Attributes.Size));
    }

    Inode FindLinked(TarMember link) => tree.Find(NamesOf(link.Attributes.Target)) is { IsDirectory: false } file
        ? file : throw VolumeTree.Invalid(link.Path, "is a hard link to no earlier file of the archive");

    string[] NamesOf(string path) => [.. _folder, .. VolumeTree.Split(path)];

    /// <summary>The root is never mounted, and stays a placeholder.</summary>
    void Describe(Inode directory, InodeAttributes attributes)
    {
        if (directory != tree.Store.Root)
            tree.Describe(directory, attributes);
    }
}
