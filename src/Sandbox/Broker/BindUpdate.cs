using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Copies the files that have changed in a project over its writable bind. It deletes none, leaves those
/// that no deploy has shipped, and saves those that the app has changed too.</summary>
/// <param name="staging">The node's folder in the volume.</param>
/// <param name="rights">For a new bind.</param>
[SupportedOSPlatform("linux")]
sealed class BindUpdate(ConfinedTree volume, PinnedPath staging, string source, FileRights rights, Action<string> note)
{
    const string Staged = VolumeFiller.Staged, Record = "shipped.json";
    const string Replaced = $"{ServiceRules.NodeFolder}/replaced";
    const int NotesMax = 20;

    /// <summary>By path in the volume. A whole archive has a slash at the end.</summary>
    readonly Dictionary<string, ShippedFile> _shipped = ReadRecord(staging);
    int _notes;
    bool _hasSkipped;

    /// <param name="folder">Where the archive is unpacked.</param>
    public void Run(AppFile archive, string folder)
    {
        using var existing = volume.Find(source);
        if (existing is not null && _shipped.GetValueOrDefault($"{source}/")?.Hash == archive.Sha256)
            return;
        Visit(new($"{folder}/{ServiceMount.Content}"), source, isNew: existing is null);
        _shipped[$"{source}/"] = new(_hasSkipped ? "" : archive.Sha256, 0);
        File.WriteAllBytes($"{staging.Path}/{Staged}", BrokerChannel.Encode(_shipped));
        staging.Move(Staged, staging, Record);
    }

    /// <summary>Without a readable record, no file counts as shipped, and so none is replaced.</summary>
    static Dictionary<string, ShippedFile> ReadRecord(PinnedPath folder)
    {
        using var file = folder.Find(Record, followsLinks: false);
        try
        {
            return file is not { IsFile: true } ? []
                : BrokerChannel.Decode<Dictionary<string, ShippedFile>?>(File.ReadAllBytes(file.Path)) ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    static string? LinkAt(string path) => new FileInfo(path).LinkTarget is { } target ? $"-> {target}" : null;

    static string HashOf(string path)
    {
        using var content = new FileStream(RawFiles.OpenRead(path), FileAccess.Read);
        return Convert.ToHexStringLower(SHA256.HashData(content));
    }

    void Visit(FileInfo entry, string path, bool isNew)
    {
        var link = LinkAt(entry.FullName);
        if (link is null && Directory.Exists(entry.FullName))
        {
            volume.Ensure(path, rights with { Mode = (int)entry.UnixFileMode }).Dispose();
            foreach (var child in Directory.GetFileSystemEntries(entry.FullName))
                Visit(new(child), $"{path}/{Path.GetFileName(child)}", isNew);
            return;
        }
        ShippedFile next = link is null ? new(HashOf(entry.FullName), (int)entry.UnixFileMode) : new(link, 0);
        var last = isNew ? null : _shipped.GetValueOrDefault(path);
        if (next == last || TryUpdate(entry, path, last, next))
            _shipped[path] = next;
        else
            _hasSkipped = true;
    }

    bool TryUpdate(FileInfo file, string path, ShippedFile? last, ShippedFile next)
    {
        using var parent = volume.Ensure(Path.GetDirectoryName(path)!, rights);
        var name = Path.GetFileName(path);
        var link = LinkAt($"{parent.Path}/{name}");
        using var old = link is null ? volume.Find(path) : null;
        var live = link ?? (old is null ? null : old.IsFile ? HashOf(old.Path) : "");
        if (next.Hash == last?.Hash || next.Hash == live)
        {
            if (old is { IsFile: true })
                old.Rights = old.Rights with { Mode = next.Mode };
            return true;
        }
        // A bind of a file that the project did not have yet has left an empty folder.
        if (old is { IsDirectory: true } && VolumeFiller.IsEmpty(old))
        {
            Directory.Delete($"{parent.Path}/{name}");
        }
        else if (live is not null && last is null)
        {
            Note($"the volume keeps its own {path}; for the project's file, delete that and restart the service");
            return false;
        }
        else if (live is not null && live != last!.Hash)
        {
            using var saved = volume.Ensure(Path.GetDirectoryName($"{Replaced}/{path}")!, rights);
            parent.Move(name, saved, name);
            Note($"the project replaces {path}, which the app had changed; the volume keeps that in {Replaced}");
        }
        Stage(file, (old?.Rights ?? (path == source ? rights : parent.Rights)) with { Mode = next.Mode });
        staging.Move(Staged, parent, name);
        return true;
    }

    void Stage(FileInfo file, FileRights wanted)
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

    void Note(string text)
    {
        if (_notes++ <= NotesMax)
            note(_notes > NotesMax ? $"further files of {source} are not listed" : text);
    }
}

/// <summary>A file as a deploy has shipped it. Property names are a stored format.</summary>
sealed record ShippedFile(string Hash, int Mode);
