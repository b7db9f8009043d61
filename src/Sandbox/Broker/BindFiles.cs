using System.Runtime.Versioning;
using System.Security.Cryptography;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The file operations of a <see cref="BindUpdate"/>. Paths are in the volume, and no link is followed.
/// </summary>
/// <param name="staging">The node's folder in the volume.</param>
/// <param name="rights">For new folders.</param>
[SupportedOSPlatform("linux")]
sealed class BindFiles(ConfinedTree volume, PinnedPath staging, FileRights rights)
{
    public const string Replaced = $"{ServiceRules.NodeFolder}/replaced";

    const string Staged = VolumeFiller.Staged, LinkMark = "-> ";

    /// <summary>Describes a file of an unpacked archive; null for a folder.</summary>
    public static ShippedFile? Describe(FileInfo entry) => entry.LinkTarget is { } target ? new(LinkMark + target, 0)
        : entry.Exists ? new(HashOf(entry.FullName), (int)entry.UnixFileMode) : null;

    public static string Above(string path) => Path.GetDirectoryName(path)!;

    /// <summary>As in <see cref="ShippedFile.Hash"/>. Only a file or a link has a content.</summary>
    public string ContentOf(string path)
    {
        if (LinkAt(path) is { } target)
            return LinkMark + target;
        using var file = Find(path);
        return file is { IsFile: true } ? HashOf(file.Path) : ShippedFile.None;
    }

    public bool Exists(string path)
    {
        using var found = Find(path);
        return found is not null || LinkAt(path) is not null;
    }

    public bool IsFolder(string path)
    {
        using var found = Find(path);
        return found is { IsDirectory: true };
    }

    /// <returns>Null for a link, and for what does not exist.</returns>
    public FileRights? RightsOf(string path)
    {
        using var found = Find(path);
        return found?.Rights;
    }

    public void SetMode(string path, int mode)
    {
        using var file = Find(path);
        if (file is { IsFile: true })
            file.Rights = file.Rights with { Mode = mode };
    }

    public void Delete(string path)
    {
        using var parent = volume.Require(Above(path));
        File.Delete($"{parent.Path}/{Path.GetFileName(path)}");
    }

    public bool TryDeleteEmptyFolder(string path)
    {
        using var folder = Find(path);
        if (folder is not { IsDirectory: true } || !VolumeFiller.IsEmpty(folder))
            return false;
        using var parent = volume.Require(Above(path));
        Directory.Delete($"{parent.Path}/{Path.GetFileName(path)}");
        return true;
    }

    /// <summary>Where a file is saved. A name gets a tilde if it was a file and is now a folder, or the reverse.
    /// </summary>
    public string SavedPathOf(string path)
    {
        var (saved, names) = (Replaced, path.Split('/'));
        foreach (var (index, name) in names.Index())
        {
            saved += $"/{name}";
            while (Exists(saved) && IsFolder(saved) == (index == names.Length - 1))
                saved += "~";
        }
        return saved;
    }

    public void Move(string path, string target)
    {
        using PinnedPath from = volume.Require(Above(path)), to = volume.Ensure(Above(target), rights);
        from.Move(Path.GetFileName(path), to, Path.GetFileName(target));
    }

    /// <summary>Copies a file of an archive into the volume, for <see cref="Place"/>.</summary>
    public void Stage(FileInfo file, FileRights wanted)
    {
        if (file.LinkTarget is { } target)
        {
            File.CreateSymbolicLink($"{staging.Path}/{Staged}", target);
            return;
        }
        file.CopyTo($"{staging.Path}/{Staged}");
        using var copy = staging.Find(Staged, followsLinks: false)!;
        copy.Rights = wanted;
    }

    public void Place(string path) => Move($"{ServiceRules.NodeFolder}/{Staged}", path);

    static string HashOf(string path)
    {
        using var content = new FileStream(RawFiles.OpenRead(path), FileAccess.Read);
        return Convert.ToHexStringLower(SHA256.HashData(content));
    }

    string? LinkAt(string path)
    {
        using var parent = Find(Above(path));
        return parent is { IsDirectory: true }
            ? new FileInfo($"{parent.Path}/{Path.GetFileName(path)}").LinkTarget : null;
    }

    /// <returns>Null also if the path leads through a link or a file.</returns>
    PinnedPath? Find(string path)
    {
        const int notFolder = 20, isLink = 40;
        try
        {
            return volume.Find(path);
        }
        catch (IOException fault) when (fault.HResult is notFolder or isLink)
        {
            return null;
        }
    }
}
