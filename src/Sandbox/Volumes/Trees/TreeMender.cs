namespace QuilActors.Sandbox.Volumes;

/// <summary>Makes a store a file system again after a rescue has left out lost records, as fsck does. Otherwise a name
/// could lead nowhere, a folder could contain itself, and files whose names were lost could not be reached.</summary>
sealed class TreeMender(VolumeTree tree, DoubtfulFiles doubtful)
{
    const string Found = "lost+found";

    /// <summary>The inodes that can be reached, each with the number of its names.</summary>
    readonly Dictionary<Inode, uint> _names = [];

    VolumeStore Store => tree.Store;

    public void Run()
    {
        foreach (var inode in Store.Inodes.Where(static one => one.Attributes.Mode == 0).ToList())
            Guess(inode);
        Visit(Store.Root);
        var children = Store.Inodes.SelectMany(static one => one.Entries?.ToArray() ?? [])
            .Select(static entry => entry.Inode).ToHashSet();
        // Those that no folder names come first, so that they keep what is below them.
        foreach (var inode in Store.Inodes.OrderBy(one => children.Contains(one.Id)).ToList())
        {
            if (inode != Store.Root && !_names.ContainsKey(inode))
                Adopt(inode);
        }
        foreach (var inode in Store.Inodes)
            Correct(inode);
    }

    static long EndOfData(Inode file)
    {
        var end = file.Extents is [.., var last] ? last.To : 0;
        while (file.Sums.Next(end) is { } next)
            end = next + VolumeState.BlockBytes;
        return end;
    }

    /// <summary>Gives attributes to an inode whose own were lost. One without any content is dropped.</summary>
    void Guess(Inode inode)
    {
        var attributes = inode.Entries?.Count > 0 ? InodeAttributes.Folder with { Size = VolumeState.BlockBytes }
            : InodeAttributes.Of(InodeKind.File, 0b110_100_100) with { Size = EndOfData(inode) };
        if (attributes.Size == 0)
        {
            Store.Drop(inode);
            return;
        }
        Store.SetAttributes(inode, attributes.At(tree.Files.Now) with { Extended = inode.Attributes.Extended });
        doubtful.Add(inode);
    }

    /// <summary>Counts the names below a folder. It removes those of missing inodes, and the second one of a folder.
    /// </summary>
    void Visit(Inode top)
    {
        for (var pending = new Stack<Inode>([top]); pending.TryPop(out var folder);)
        {
            foreach (var entry in folder.Entries?.ToArray() ?? [])
            {
                if (Store.Find(entry.Inode) is not { } child || (child.IsDirectory && _names.ContainsKey(child)))
                {
                    Store.SetEntry(folder, entry.Name, null);
                    continue;
                }
                (_names[child], child.Parent) = (_names.GetValueOrDefault(child) + 1, folder.Id);
                pending.Push(child);
            }
        }
    }

    /// <summary>It goes into the first folder that the app keeps, where the app's own tools can reach it.</summary>
    void Adopt(Inode nameless)
    {
        var kept = tree.WalkPaths(Store.Root).FirstOrDefault(static one
            => !one.Path.StartsWith(ServiceRules.NodeFolder, StringComparison.Ordinal)
                && one.Inode is { IsDirectory: true, Attributes.IsPlaceholder: false }).Inode ?? Store.Root;
        var name = FreeName(kept, Found, static other => other.IsDirectory);
        if (Store.Find(kept, name) is not { } folder)
        {
            folder = tree.Add(kept, name, InodeAttributes.Folder with { Owner = kept.Attributes.Owner }, Stream.Null);
            _names[folder] = 1;
        }
        Store.SetEntry(folder, FreeName(folder, $"{nameless.Id}", static _ => false), nameless);
        _names[nameless] = 1;
        doubtful.Add(nameless);
        Visit(nameless);
    }

    string FreeName(Inode folder, string name, Func<Inode, bool> mayExist)
        => Store.Find(folder, name) is { } other && !mayExist(other) ? FreeName(folder, name + "_", mayExist) : name;

    void Correct(Inode inode)
    {
        var (old, size) = (inode.Attributes, BlockEditor.BlocksOf(inode.Attributes.Size) * VolumeState.BlockBytes);
        var links = inode.IsDirectory ? 2 + (uint)tree.List(inode).Count(static one => one.Inode.IsDirectory)
            : _names[inode];
        if (links != old.Links)
            Store.SetAttributes(inode, old with { Links = links });
        // Either a truncation or the size after an append was lost. Longer keeps more.
        if (inode.Sums.Next(size) is not null || ExtentTable.Next(inode, size) is not null)
        {
            Store.SetAttributes(inode, inode.Attributes with { Size = EndOfData(inode) });
            doubtful.Add(inode);
        }
    }
}
