using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The owners, modes and capabilities that an unpacked image is to get, by relative path. An ordinary user
/// can set them only in the broker's namespace.</summary>
sealed record TreeOwners(
    string Folder, IdRange Ids, Dictionary<string, FileRights> Rights,
    Dictionary<string, FileCapabilities> Capabilities)
{
    const int Nobody = 65_534;

    /// <summary>The folder itself stays the node's.</summary>
    public void Add(ArchiveEntry entry, ArchiveUse use)
    {
        // A project's files have the owner that a developer's usually have, and give no rights.
        if (use == ArchiveUse.Bound)
            entry = entry with { Uid = IdRange.AppId, Gid = IdRange.AppId, SpecialMode = 0, Capabilities = null };
        Capabilities.Remove(entry.Path);
        if (entry is { Kind: EntryKind.File, Capabilities: { } granted })
            Capabilities[entry.Path] = granted;
        var implied = Ids.Rights(0, 0, (int)ArchiveEntry.Executable);
        var parent = Path.GetDirectoryName(entry.Path);
        while (parent is [_, ..] && Rights.TryAdd(parent, implied))
            parent = Path.GetDirectoryName(parent);
        var mode = entry.Mode | entry.SpecialMode;
        if (entry.Path != "")
        {
            Rights[entry.Path] = entry.Kind == EntryKind.HardLink ? Rights[entry.LinkTarget]
                : Ids.Rights(Within(entry.Uid), Within(entry.Gid), (int)mode);
        }

        static int Within(int id) => id is >= 0 and < ServiceRules.IdCount ? id : Nobody;
    }

    /// <summary>No path leads through a link, since <see cref="TreeWriter"/> has accepted them all.</summary>
    [SupportedOSPlatform("linux")]
    public void Apply()
    {
        foreach (var (relative, (user, group, mode)) in Rights)
        {
            var path = Path.Join(Folder, relative);
            Inodes.SetOwner(path, user, group);
            if (new FileInfo(path).LinkTarget is null)
                File.SetUnixFileMode(path, (UnixFileMode)mode);
        }
        // A change of the owner, also through a hard link, would remove them.
        foreach (var (relative, granted) in Capabilities)
            Inodes.SetAttribute(Path.Join(Folder, relative), FileCapabilities.Name, granted.ToAttribute(Ids.First));
        EscapedNames.Restore(Folder, Rights.Keys);
    }
}
