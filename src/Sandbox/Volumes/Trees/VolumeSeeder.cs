using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>A mount, and the folders of the unpacked archives that it covers, the lowest first.</summary>
sealed record VolumeSeed(VolumeMount Mount, string[] Sources)
{
    /// <summary>The folder with what an earlier sandbox has written there, which covers the others.</summary>
    public string? Taken { get; init; }
}

/// <summary>Gives a new folder of a volume the files that the app ships at its path. It overwrites nothing.</summary>
sealed class VolumeSeeder(VolumeTree tree, VolumeSeed seed)
{
    readonly string[] _names = VolumeTree.Split(ByteNames.FromText(seed.Mount.Folder));
    readonly Shipped _top = new(
        [.. seed.Sources.Append(seed.Taken).OfType<string>().Select(static path => new DirectoryInfo(path))]);

    public bool IsNeeded => tree.Find(_names) is not { IsDirectory: true, Attributes.IsPlaceholder: false };

    /// <exception cref="Refusal">The folder exists, and so cannot take the files that it should.</exception>
    public void RequireNoConflict()
    {
        if (seed.Taken is not null && !IsNeeded && OperatingSystem.IsLinux())
            throw new Refusal(Refusal.Invalid, TakenFiles.Conflict(seed.Mount.Path));
    }

    /// <summary>The kernel caches all but placeholders, and would not notice a change.</summary>
    public bool ChangesCachedFolder => Enumerable.Range(1, _names.Length).Any(
        depth => tree.Find(_names[..depth]) is { IsDirectory: true, Attributes.IsPlaceholder: false, Lookups: > 0 });

    /// <summary>A refusal leaves the folder as it was.</summary>
    public void Seed()
    {
        var (blocks, files) = Measure(_top, tree.Find(_names));
        if (blocks > tree.Files.FreeBlocks || files + _names.Length > tree.Files.FreeFiles)
            throw tree.Full();
        Array.ForEach(seed.Sources, TreeCheck.RequireIntact);
        var folder = tree.MakeFolders(_names);
        try
        {
            Copy(_top, folder);
        }
        catch (Refusal refusal)
        {
            // Half a folder must not be replicated, so this ends the copy.
            throw new IOException(refusal.Message);
        }
        foreach (var inode in tree.Walk(folder).Select(static one => one.Inode).Append(folder))
        {
            if (inode.Attributes.IsPlaceholder)
                tree.Files.Change(inode, inode.Attributes with { IsPlaceholder = false });
        }
    }

    /// <summary>The shipped files that the volume lacks, or has with other content.</summary>
    public IEnumerable<string> FindHidden()
        => seed.Taken is null ? FindHidden(_top, tree.Find(_names), seed.Mount.Path) : [];

    static bool IsOpen(Shipped shipped, Inode? kept)
        => kept is null || (kept.Attributes.IsPlaceholder && shipped.IsDirectory);

    IEnumerable<string> FindHidden(Shipped shipped, Inode? kept, string path) => shipped.IsDirectory
        ? shipped.List().SelectMany(child => FindHidden(child, Find(kept, child), $"{path}/{child.Top.Name}"))
        : kept is not null && IsSame(shipped, kept) ? [] : [path];

    static bool IsSame(Shipped shipped, Inode kept)
    {
        var (ours, theirs) = (kept.Attributes, shipped.Describe());
        if (ours.Kind != InodeKind.File || theirs.Kind != InodeKind.File)
            return ours.Kind == theirs.Kind && ours.Target == theirs.Target;
        using var content = shipped.Open();
        if (ours.Size != theirs.Size)
            return false;
        // The sum needs no content, which may be absent.
        var (sum, block) = (default(ContentSum), new byte[VolumeState.BlockBytes]);
        for (var offset = 0L; offset < ours.Size; offset += block.Length)
        {
            block.AsSpan(content.ReadAtLeast(block, block.Length, throwOnEndOfStream: false)).Clear();
            sum += VolumeHashes.OfBlocks(kept.Id, offset, block);
        }
        return sum == kept.Content;
    }

    (long Blocks, long Files) Measure(Shipped shipped, Inode? kept)
    {
        if (!IsOpen(shipped, kept))
            return default;
        if (!shipped.IsDirectory && shipped.Describe() is var file)
            return (BlockEditor.BlocksOf(file.Size), 1 + VolumeStore.ExtraFilesOf(file.Target));
        var children = shipped.List().Select(child => Measure(child, Find(kept, child))).ToList();
        return (children.Sum(static one => one.Blocks), 1 + children.Sum(static one => one.Files));
    }

    void Copy(Shipped source, Inode directory)
    {
        foreach (var child in source.List().Where(child => IsOpen(child, Find(directory, child))))
        {
            using var content = child.Open();
            var inode = Find(directory, child) ?? tree.Add(directory, child.Name, child.Describe(), content);
            if (child.IsDirectory)
                Copy(child, inode);
        }
        if (source.Layers.Length > 0)
            tree.Describe(directory, source.Describe());
    }

    Inode? Find(Inode? directory, Shipped child) => directory is null ? null : tree.Store.Find(directory, child.Name);

    /// <summary>One path in each layer that has it. As in an overlay, directories merge and all else covers.</summary>
    sealed record Shipped(FileSystemInfo[] Layers)
    {
        public FileSystemInfo Top => Layers[^1];

        public string Name => ByteNames.FromText(Top.Name);

        public bool IsDirectory => Layers.Length == 0 || IsPlainDirectory(Top);

        public IEnumerable<Shipped> List() => Layers[(Array.FindLastIndex(Layers, one => !IsPlainDirectory(one)) + 1)..]
            .SelectMany(static layer => ((DirectoryInfo)layer).EnumerateFileSystemInfos()).Where(IsOrdinary)
            .GroupBy(static entry => entry.Name).OrderBy(static group => group.Key, StringComparer.Ordinal)
            .Select(static group => new Shipped([.. group]));

        public Stream Open() => Top is FileInfo { LinkTarget: null } file ? file.OpenRead() : Stream.Null;

        public InodeAttributes Describe() => (Top switch
        {
            { LinkTarget: { } target }
                => InodeAttributes.Of(InodeKind.Link, 0b111_111_111) with { Target = ByteNames.FromText(target) },
            FileInfo file => InodeAttributes.Of(InodeKind.File, (uint)file.UnixFileMode) with { Size = file.Length },
            _ => InodeAttributes.Of(InodeKind.Directory, (uint)Top.UnixFileMode),
        }).At(InodeAttributes.TimeOf(Top.LastWriteTimeUtc));

        /// <summary>A sandbox can leave sockets, pipes and an overlay's marks of deleted files.</summary>
        static bool IsOrdinary(FileSystemInfo entry)
        {
            if (entry is not FileInfo { LinkTarget: null, Length: 0 })
                return true;
            using var pinned = PinnedPath.Of(entry.FullName);
            return pinned.IsFile;
        }

        static bool IsPlainDirectory(FileSystemInfo entry) => entry is DirectoryInfo { LinkTarget: null };
    }
}
