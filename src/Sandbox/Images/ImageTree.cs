using System.Formats.Tar;

namespace QuilActors.Sandbox;

/// <param name="Path">Without links, unlike that of the entry.</param>
sealed record ImageFile(string Path, ArchiveEntry Entry, ImageFile? Parent);

/// <summary>The file system that results from an image's layers. It is kept in memory, except for the files' content,
/// so no link of the image is ever resolved on this machine.</summary>
sealed class ImageTree
{
    const string Whiteout = ".wh.", OpaqueWhiteout = ".wh..wh..opq";
    const int LinksMax = 40, TextBytesMax = 1 << 20, Nobody = 65_534, EntriesMax = 1_000_000;

    static readonly ArchiveEntry ImpliedDirectory
        = new("", EntryKind.Directory, ArchiveEntry.Executable, DateTimeOffset.UnixEpoch);

    readonly Node _root = new(ImpliedDirectory, parent: null, layer: 0);
    readonly LayerReader _reader = new();
    int _layer = -1, _entries;

    /// <summary>The user who gets root's files.</summary>
    public int OwnerForRoot { get; set; }

    /// <param name="layer">An uncompressed tar archive that can seek, and stays open.</param>
    public void Apply(Stream layer)
    {
        _layer++;
        var entries = _reader.Read(layer).Take(EntriesMax + 1 - _entries).ToList();
        if ((_entries += entries.Count) > EntriesMax)
            throw new InvalidDataException($"its layers have more than {EntriesMax:N0} files; leave some out");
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
        var content = Find(path)?.Entry is { Length: <= TextBytesMax } file ? file.Content : Stream.Null;
        content.Position = 0;
        return TextFile.Read(content);
    }

    /// <summary>What a run of layers contributes, each file after its directories. Files that a later layer deletes
    /// are left out, so an overlay of such lists needs no whiteouts. Those that it only replaces stay, so that images
    /// share their base.</summary>
    public List<ImageFile> List(int firstLayer, int lastLayer)
    {
        var files = new List<ImageFile>();
        Visit(_root, null);
        return files;

        void Visit(Node folder, ImageFile? parent)
        {
            foreach (var (name, node) in folder.Children.OrderBy(child => child.Key, StringComparer.Ordinal))
            {
                var (layer, entry) = node.Versions.FindLast(one => one.Layer <= lastLayer);
                if (entry is null || (layer < firstLayer && !node.IsDirectory))
                    continue;
                var path = ArchiveEntry.RequireText(parent is null ? name : $"{parent.Path}/{name}");
                files.Add(new(path, entry, parent));
                var count = files.Count;
                Visit(node, files[^1]);
                if (layer < firstLayer && files.Count == count)
                    files.RemoveAt(count - 1);
            }
        }
    }

    /// <summary>The same files always give the same bytes.</summary>
    public void Write(IEnumerable<ImageFile> files, Stream tar, CancellationToken cancel)
    {
        using var writer = new TarWriter(tar, leaveOpen: true);
        var firstPaths = new Dictionary<ArchiveEntry, string>(ReferenceEqualityComparer.Instance);
        foreach (var (path, entry, _) in files)
        {
            cancel.ThrowIfCancellationRequested();
            entry.Content.Position = 0;
            GnuTarEntry written = entry.Kind switch
            {
                EntryKind.Directory => new(TarEntryType.Directory, path),
                EntryKind.Pipe => new(TarEntryType.Fifo, path),
                EntryKind.SymbolicLink => new(TarEntryType.SymbolicLink, path) { LinkName = entry.LinkTarget },
                _ when firstPaths.TryAdd(entry, path)
                    => new(TarEntryType.RegularFile, path) { DataStream = entry.Content },
                _ => new(TarEntryType.HardLink, path) { LinkName = firstPaths[entry] },
            };
            (written.Mode, written.ModificationTime) = (entry.Mode | entry.SpecialMode, entry.Modified);
            (written.Uid, written.Gid) = (entry.Uid == 0 ? OwnerForRoot : Mapped(entry.Uid), Mapped(entry.Gid));
            written.GroupName = entry.Capabilities?.ToText() ?? "";
            writer.WriteEntry(written);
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
        if (folder.Children.GetValueOrDefault(name) is { } same && same.Entry.Kind == entry.Kind)
            same.Versions.Add((_layer, entry));
        else
            folder.Children[name] = new(entry, folder, _layer);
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
            (_, null) when create => folder.Children[name] = new(ImpliedDirectory, folder, Math.Max(_layer, 0)),
            (_, { IsDirectory: true } child) => child,
            (_, { Entry.Kind: EntryKind.SymbolicLink } link) when ++links <= LinksMax
                => Walk(folder, link.Entry.LinkTarget),
            _ => null,
        };
    }

    sealed class Node(ArchiveEntry entry, Node? parent, int layer)
    {
        public List<(int Layer, ArchiveEntry Entry)> Versions { get; } = [(layer, entry)];

        /// <summary>Hard links share it.</summary>
        public ArchiveEntry Entry => Versions[^1].Entry;

        public Node? Parent => parent;

        public Dictionary<string, Node> Children { get; } = [];

        public bool IsDirectory => Entry.Kind == EntryKind.Directory;
    }
}
