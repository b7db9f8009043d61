using System.Formats.Tar;

namespace QuilActors.Sandbox;

/// <summary>The file system that results from an image's layers. It is kept in memory, except for the files' content,
/// so no link of the image is ever resolved on this machine.</summary>
sealed class ImageTree
{
    const string Whiteout = ".wh.", OpaqueWhiteout = ".wh..wh..opq";
    const int LinksMax = 40, TextBytesMax = 1 << 20, Nobody = 65_534;

    static readonly ArchiveEntry ImpliedDirectory
        = new("", EntryKind.Directory, ArchiveEntry.Executable, DateTimeOffset.UnixEpoch);

    readonly Node _root = new(ImpliedDirectory, parent: null);

    /// <summary>The user who gets root's files.</summary>
    public int OwnerForRoot { get; set; }

    /// <param name="layer">An uncompressed tar archive that can seek, and stays open.</param>
    public void Apply(Stream layer)
    {
        var entries = LayerReader.Read(layer).Take((int)IProcessSandbox.FilesMax + 1).ToList();
        ArchiveEntry.RequireWithinLimits(entries.Count, 0);
        var byWhiteout = entries.Where(entry => entry.Path != "")
            .ToLookup(entry => Split(entry.Path).Name.StartsWith(Whiteout, StringComparison.Ordinal));
        // A directory that replaces a link must do so before the whiteouts in it are resolved.
        foreach (var entry in byWhiteout[false].Where(entry => entry.Kind == EntryKind.Directory))
        {
            if (Find(entry.Path) is { Entry.Kind: EntryKind.SymbolicLink })
                Add(entry);
        }
        // Whiteouts hide only what lower layers have, wherever they stand in their own.
        foreach (var (folder, name) in byWhiteout[true].Select(entry => Split(entry.Path)))
        {
            if (name == OpaqueWhiteout)
                Resolve(folder, create: false)?.Children.Clear();
            else
                Resolve(folder, create: false)?.Children.Remove(name[Whiteout.Length..]);
        }
        foreach (var entry in byWhiteout[false])
            Add(entry);
    }

    public void AddDirectory(string path) => RequireDirectory(path);

    /// <summary>Empty unless it is a small file.</summary>
    public string ReadText(string path)
    {
        using var reader = new StreamReader(
            Find(path)?.Entry is { Length: <= TextBytesMax } file ? file.Content : Stream.Null, leaveOpen: true);
        reader.BaseStream.Position = 0;
        return reader.ReadToEnd();
    }

    /// <summary>The same tree always gives the same bytes.</summary>
    public void WriteTo(Stream tar, CancellationToken cancel)
    {
        using var writer = new TarWriter(tar, leaveOpen: true);
        var firstPaths = new Dictionary<ArchiveEntry, string>(ReferenceEqualityComparer.Instance);
        var (files, bytes) = (0L, 0L);
        Write(_root, "");

        void Write(Node folder, string prefix)
        {
            foreach (var (name, node) in folder.Children.OrderBy(child => child.Key, StringComparer.Ordinal))
            {
                cancel.ThrowIfCancellationRequested();
                var (path, entry) = (ArchiveEntry.Normalize(prefix + name), node.Entry);
                entry.Content.Position = 0;
                GnuTarEntry written = entry.Kind switch
                {
                    EntryKind.Directory => new(TarEntryType.Directory, path),
                    EntryKind.SymbolicLink => new(TarEntryType.SymbolicLink, path) { LinkName = entry.LinkTarget },
                    _ when firstPaths.TryAdd(entry, path)
                        => new(TarEntryType.RegularFile, path) { DataStream = entry.Content },
                    _ => new(TarEntryType.HardLink, path) { LinkName = firstPaths[entry] },
                };
                (written.Mode, written.ModificationTime) = (entry.Mode | entry.SpecialMode, entry.Modified);
                (written.Uid, written.Gid) = (entry.Uid == 0 ? OwnerForRoot : Mapped(entry.Uid), Mapped(entry.Gid));
                ArchiveEntry.RequireWithinLimits(++files, bytes += written.Length);
                writer.WriteEntry(written);
                Write(node, path + "/");
            }
        }
    }

    /// <summary>Packages that a build unpacks can bring their authors' ids, which a container does not have.</summary>
    static int Mapped(int id) => id is >= 0 and < ServiceRules.IdCount ? id : Nobody;

    static (string Folder, string Name) Split(string path)
        => (path[..(path.LastIndexOf('/') + 1)], path[(path.LastIndexOf('/') + 1)..]);

    void Add(ArchiveEntry entry)
    {
        var (path, name) = Split(entry.Path);
        var folder = RequireDirectory(path);
        if (entry.Kind == EntryKind.HardLink)
        {
            entry = Find(entry.LinkTarget) is { IsDirectory: false } target ? target.Entry
                : throw new InvalidDataException($"the hard link '{entry.Path}' names no file of the image");
        }
        if (entry.Kind == EntryKind.Directory && folder.Children.GetValueOrDefault(name) is { IsDirectory: true } same)
            same.Entry = entry;
        else
            folder.Children[name] = new(entry, folder);
    }

    Node? Find(string path) => Resolve(Split(path).Folder, create: false)?.Children.GetValueOrDefault(Split(path).Name);

    Node RequireDirectory(string path)
        => Resolve(path, create: true) ?? throw new InvalidDataException($"'{path}' is not a directory in the image");

    /// <summary>Finds a directory, following links as a process in the image would.</summary>
    Node? Resolve(string path, bool create)
    {
        var links = 0;
        return Walk(_root, path);

        Node? Walk(Node start, string names) => names.Split('/').Aggregate<string, Node?>(
            names.StartsWith('/') ? _root : start, (folder, name) => folder is null ? null : Step(folder, name));

        Node? Step(Node folder, string name) => (name, folder.Children.GetValueOrDefault(name)) switch
        {
            ("" or ".", _) => folder,
            ("..", _) => folder.Parent ?? folder,
            (_, null) when create => folder.Children[name] = new(ImpliedDirectory, folder),
            (_, { IsDirectory: true } child) => child,
            (_, { Entry.Kind: EntryKind.SymbolicLink } link) when ++links <= LinksMax
                => Walk(folder, link.Entry.LinkTarget),
            _ => null,
        };
    }

    sealed class Node(ArchiveEntry entry, Node? parent)
    {
        /// <summary>Hard links share it.</summary>
        public ArchiveEntry Entry { get; set; } = entry;

        public Node? Parent => parent;

        public Dictionary<string, Node> Children { get; } = [];

        public bool IsDirectory => Entry.Kind == EntryKind.Directory;
    }
}
