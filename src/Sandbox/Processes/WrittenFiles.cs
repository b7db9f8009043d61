namespace QuilActors.Sandbox;

/// <summary>Finds the folders in which a sandbox has written data. Its volumes are mounts, which the node does not see
/// here. It blocks, follows no link, and opens no file.</summary>
sealed class WrittenFiles(ProcessSpec spec, LaunchPlan plan, IReadOnlyList<string> ignored)
{
    const int EntriesMax = 20_000;

    static readonly EnumerationOptions WithoutLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    static readonly string[] DatabaseFiles = ["app.db", "app.db-wal", "app.db-shm", "app.db-journal"];

    readonly Dictionary<string, WrittenFolder> _found = [];
    readonly Queue<Folder> _pending = [];
    int _entries;

    /// <summary>Breadth first, so that one large tree does not hide the others.</summary>
    public IReadOnlyList<WrittenFolder> Find()
    {
        var data = spec.DataFolder ?? Path.Join(plan.Folder, ProcessSpec.DataPath);
        _pending.Enqueue(new(new(data), ProcessSpec.DataPath, ProcessSpec.DataPath, plan.SeededData is null ? []
            : [.. plan.Layers.Select(layer => Path.Join(plan.Folder, layer, ProcessSpec.DataPath))]));
        _pending.Enqueue(new(new(Path.Join(plan.Folder, LaunchPlan.Changes)), spec.MountPoint, spec.MountPoint,
            [.. plan.Layers.Select(layer => Path.Join(plan.Folder, layer))]));
        while (_entries < EntriesMax && _pending.TryDequeue(out var folder))
        {
            try
            {
                Visit(folder);
            }
            catch (Exception fault) when (FileTree.IsFileError(fault) || fault is ArgumentException)
            {
                // The app has changed this folder meanwhile, or its path is too long.
            }
        }
        return DiscardedFiles.Outermost(_found.Values);
    }

    void Visit(Folder folder)
    {
        foreach (var entry in folder.Real.EnumerateFileSystemInfos("*", WithoutLinks))
        {
            if (_entries++ >= EntriesMax || (folder.Shipped is [] && _found.ContainsKey(folder.Reported)))
                return;
            var path = Path.Join(folder.Path, entry.Name);
            if (DiscardedFiles.IsTemporary(path, entry is DirectoryInfo) || IsIgnored(path))
                continue;
            if (entry is DirectoryInfo inner)
            {
                _pending.Enqueue(new(inner, path, folder.Shipped is [] ? folder.Reported : path,
                    [.. folder.Shipped.Select(layer => Path.Join(layer, entry.Name)).Where(Directory.Exists)]));
            }
            // Sockets, pipes and an overlay's marks of deleted files are empty.
            else if (entry is FileInfo { Exists: true, Length: > 0 } file && !IsKept(folder, file))
                _found.TryAdd(folder.Reported, new(FileTree.Printable(folder.Reported), FileTree.Printable(path)));
        }
    }

    bool IsIgnored(string path) => ignored.Contains(ProcessSpec.ImageRoot) || VolumeFolders.Covers(ignored, path);

    /// <summary>Without an overlay, and after a chmod, the changes include copies of shipped files.</summary>
    bool IsKept(Folder folder, FileInfo file)
        => (spec.DataFolder is not null && folder.Path == ProcessSpec.DataPath && DatabaseFiles.Contains(file.Name))
            || folder.Shipped.Any(layer => new FileInfo(Path.Join(layer, file.Name)) is { Exists: true } shipped
                && ((shipped.Length, shipped.LastWriteTimeUtc) == (file.Length, file.LastWriteTimeUtc)
                    || DiscardedFiles.IsSetting(Path.Join(folder.Path, file.Name))));

    /// <param name="Path">In the sandbox.</param>
    /// <param name="Reported">The outermost folder around it that the app has created, or else itself.</param>
    /// <param name="Shipped">The same folder in the archives that have it.</param>
    sealed record Folder(DirectoryInfo Real, string Path, string Reported, string[] Shipped);
}
