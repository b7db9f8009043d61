namespace QuilActors.Sandbox.Volumes;

/// <summary>Works on a volume by paths, without the kernel, and follows no link. Paths and names are
/// <see cref="ByteNames"/>. Failures are a <see cref="Refusal"/>.</summary>
sealed class VolumeTree(FileOperations files)
{
    const int PathCharactersMax = 400;

    readonly byte[] _buffer = new byte[64 << 10];

    public FileOperations Files => files;

    public VolumeStore Store => files.Store;

    public static string[] Split(string path)
    {
        string[] names = [.. path.Split('/').Where(static name => name is not ("" or "."))];
        return names.Contains("..") || path.Contains('\0') ? throw Invalid(path, "leaves its folder") : names;
    }

    public static Refusal Invalid(string path, string problem)
        => new(Refusal.Invalid, $"'{ByteNames.ToText(path)}' {problem}");

    public Refusal Full() => new(Refusal.OverLimit, $"the files do not fit into the volume, which holds at most "
        + $"{files.Quota.Bytes >> 20} MiB in {files.Quota.Files:N0} files; raise limits.volume, or free disk space");

    public Inode? Find(IEnumerable<string> names)
        => names.Aggregate((Inode?)Store.Root, (inode, name) => inode is null ? null : Store.Find(inode, name));

    public IEnumerable<(string Name, Inode Inode)> List(Inode directory)
        => (directory.Entries?.ToArray() ?? []).Select(entry => (entry.Name, Store.Find(entry.Inode)!));

    /// <summary>Everything below a directory, parents first. An app can nest deeper than recursion could.</summary>
    public IEnumerable<(Inode Parent, string Name, Inode Inode, int Depth)> Walk(Inode top)
    {
        var pending = new Stack<(Inode Parent, string Name, Inode Inode, int Depth)>([(top, "", top, -1)]);
        while (pending.TryPop(out var next))
        {
            if (next.Inode != top)
                yield return next;
            foreach (var (name, child) in List(next.Inode).OrderByDescending(one => one.Name, StringComparer.Ordinal))
                pending.Push((next.Inode, name, child, next.Depth + 1));
        }
    }

    /// <summary>Like <see cref="Walk"/>, with each path below the directory.</summary>
    public IEnumerable<(string Path, Inode Parent, Inode Inode)> WalkPaths(Inode top)
    {
        var names = new List<string>();
        foreach (var (parent, name, inode, depth) in Walk(top))
        {
            names.RemoveRange(depth, names.Count - depth);
            names.Add(name);
            yield return (string.Join('/', names), parent, inode);
        }
    }

    /// <summary>Finds one path for each of the first of these files, as text for the user.</summary>
    public NamedFiles Name(HashSet<Inode> wanted, int pathsMax)
    {
        var left = wanted.ToHashSet();
        var paths = WalkPaths(Store.Root).TakeWhile(_ => left.Count > 0).Where(one => left.Remove(one.Inode))
            .Select(static one => ByteNames.ToText('/' + one.Path[..Math.Min(one.Path.Length, PathCharactersMax)]));
        return new([.. paths.Take(pathsMax)], wanted.Count);
    }

    /// <summary>Like <c>mkdir -p</c>. New directories in a placeholder are placeholders.</summary>
    public Inode MakeFolders(string[] names)
    {
        var folder = Store.Root;
        foreach (var (depth, name) in names.Index())
        {
            var attributes = InodeAttributes.Folder with { IsPlaceholder = folder.Attributes.IsPlaceholder };
            folder = Store.Find(folder, name) ?? Add(folder, name, attributes.At(files.Now), Stream.Null);
            if (!folder.IsDirectory)
                throw Invalid(string.Join('/', names[..(depth + 1)]), "is a file or link in the volume, not a folder");
        }
        return folder;
    }

    /// <param name="content">Supplies the size of a regular file, whose zeros become holes.</param>
    public Inode Add(Inode directory, string name, InodeAttributes attributes, Stream content)
    {
        Require(files.Create(directory, name, attributes), name);
        var inode = Store.Find(directory, name)!;
        if (attributes.Kind == InodeKind.File && Fill(inode, content, attributes.Size) < attributes.Size)
            throw Invalid(name, "is cut off");
        Describe(inode, attributes);
        return inode;
    }

    /// <summary>Writes an empty file from a stream.</summary>
    /// <returns>Its new size.</returns>
    public long Fill(Inode file, Stream content, long bytesMax)
    {
        var size = 0L;
        while (size < bytesMax && ReadNext() is > 0 and var count)
        {
            if (files.Truncate(file, size + count) != FileError.None
                || files.Write(file, size, _buffer.AsSpan(0, count)) != FileError.None)
                throw Full();
            size += count;
        }
        return size;

        int ReadNext()
        {
            var part = _buffer.AsSpan(0, (int)Math.Min(_buffer.Length, bytesMax - size));
            return content.ReadAtLeast(part, part.Length, throwOnEndOfStream: false);
        }
    }

    /// <summary>Sets what an archive says about an inode of the same kind.</summary>
    public void Describe(Inode inode, InodeAttributes source)
    {
        if (source.Extended != inode.Attributes.Extended)
            Require(files.ReplaceExtended(inode, source.Extended), "");
        files.Change(inode, inode.Attributes with
        {
            Mode = source.Mode,
            Owner = source.Owner,
            Modified = source.Modified,
            IsPlaceholder = source.IsPlaceholder,
        });
    }

    /// <summary>Each part is valid until the next.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Read(Inode file)
    {
        for (var offset = 0L; offset < file.Attributes.Size; offset += _buffer.Length)
        {
            var part = _buffer.AsMemory(0, (int)Math.Min(_buffer.Length, file.Attributes.Size - offset));
            Store.Editor.TryRead(file, offset, part.Span, waits: true);
            yield return part;
        }
    }

    public void CopyTo(Inode file, Stream output)
    {
        foreach (var part in Read(file))
            output.Write(part.Span);
    }

    /// <summary>Writes beside the file and renames, so that a failure keeps the old one.</summary>
    public void ReplaceFile(string[] names, Stream content)
    {
        // No app can choose a name with a slash.
        const string temporary = "/new";
        var folder = MakeFolders(names[..^1]);
        var file = Add(folder, temporary, InodeAttributes.Of(InodeKind.File, 0b110_100_100).At(files.Now), Stream.Null);
        try
        {
            Fill(file, content, long.MaxValue);
            Require(files.Rename(folder, temporary, folder, names[^1], RenameMode.Replace), names[^1]);
        }
        catch (Refusal)
        {
            files.Remove(folder, temporary);
            throw;
        }
    }

    public void DeleteIfPresent(string[] names)
    {
        if (Find(names) is not null)
            Require(files.Remove(Find(names[..^1])!, names[^1]), names[^1]);
    }

    public void Require(FileError error, string name)
    {
        if (error != FileError.None)
        {
            throw error switch
            {
                FileError.NoSpace => Full(),
                FileError.NameTooLong => Invalid(name, "is too long a name, or links to too long a path"),
                _ => Invalid(name, "is both a folder and a file or link"),
            };
        }
    }
}
