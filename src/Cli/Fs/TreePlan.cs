using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Fs;

/// <summary>A file or an empty folder that the target may lack.</summary>
/// <param name="Key">Relative to both sides. That of a folder ends with a slash.</param>
sealed record TreeCopy(string Key, long Size)
{
    /// <summary>Null if there is no such object.</summary>
    public string? ETag { get; init; }

    /// <summary>Of the object.</summary>
    public Instant Modified { get; init; }

    /// <summary>The size of the target's file or object; null if it has none.</summary>
    public long? TargetSize { get; init; }

    public bool IsFolder => Key.EndsWith('/');
}

/// <summary>Compares a folder with the objects below a prefix by merging their sorted listings. It keeps only the
/// differences.</summary>
sealed class TreePlan(bool isUpload, RemotePath remote, LocalETags etags)
{
    /// <summary>Links, and what cannot be read. Nothing at or below these names is written or deleted.</summary>
    readonly Dictionary<string, LocalEntry> _opaque = [];

    public List<TreeCopy> Copies { get; } = [];

    /// <summary>The keys that only the target has, in order.</summary>
    public List<string> Extras { get; } = [];

    /// <summary>The source's links and special files.</summary>
    public List<LocalEntry> Skipped { get; } = [];

    /// <summary>What cannot be copied.</summary>
    public List<(string Key, string Cause)> Problems { get; } = [];

    /// <summary>The temporary files of downloads.</summary>
    public List<string> Partial { get; } = [];

    public long Unchanged { get; private set; }

    public bool HasSourceFiles { get; private set; }

    public bool HasObjects { get; private set; }

    public bool IsVersioned { get; private set; }

    public async Task CompareAsync(IEnumerable<LocalEntry> entries, IAsyncEnumerable<ObjectView> objects)
    {
        using var local = entries.GetEnumerator();
        var hasLocal = local.MoveNext();
        await foreach (var stored in objects)
        {
            (HasObjects, IsVersioned) = (true, IsVersioned || stored.Version is not null);
            var key = stored.Key[remote.Key.Length..];
            for (; hasLocal && Utf8Order.Instance.Compare(local.Current.Key, key) < 0; hasLocal = local.MoveNext())
                Add(local.Current, null, isParent: key.StartsWith(local.Current.Key, StringComparison.Ordinal));
            if (hasLocal && local.Current.Key == key)
            {
                Add(local.Current, stored, isParent: true);
                hasLocal = local.MoveNext();
            }
            else if (key.Length > 0)
                AddObject(key, stored, null);
        }
        for (; hasLocal; hasLocal = local.MoveNext())
            Add(local.Current, null, isParent: false);
    }

    /// <param name="isParent">For a folder: whether some object lies in it, or stands for it.</param>
    void Add(LocalEntry entry, ObjectView? stored, bool isParent)
    {
        if (entry.Kind is LocalKind.Skipped or LocalKind.Unreadable)
            _opaque[entry.File.Path] = entry;
        var isFile = entry.Kind == LocalKind.File;
        if (isFile && stored is null && ObjectDownload.IsPartial(entry.Key))
            Partial.Add(entry.Key);
        else if (isFile && stored is not null && (ulong)entry.File.Length == stored.Size
            && etags.IsKnownEqual(entry.File, stored.Etag))
            (Unchanged, HasSourceFiles) = (Unchanged + 1, true);
        else if (isUpload)
            AddUpload(entry, stored);
        else if (stored is not null)
            AddObject(entry.Key, stored, entry);
        else if (isFile || (entry.Kind is LocalKind.Folder or LocalKind.EmptyFolder && !isParent))
            Extras.Add(entry.Key);
    }

    void AddUpload(LocalEntry entry, ObjectView? stored)
    {
        HasSourceFiles |= entry.Kind == LocalKind.File;
        if (entry.Kind == LocalKind.Folder || (entry.Kind == LocalKind.EmptyFolder && stored is not null))
            return;
        if (entry.Kind == LocalKind.Skipped)
            Skipped.Add(entry);
        else if (entry.Kind == LocalKind.Unreadable)
            Problems.Add((entry.Key, entry.Cause));
        else if (!ObjectRules.IsKey(remote.Key + entry.Key))
            Problems.Add((entry.Key, $"a key must be valid UTF-8 of at most {ObjectRules.KeyBytesMax} bytes"));
        else
        {
            Copies.Add(new(entry.Key, entry.File.Length) { ETag = stored?.Etag, TargetSize = (long?)stored?.Size });
        }
    }

    void AddObject(string key, ObjectView stored, LocalEntry? entry)
    {
        var opaque = _opaque.Count == 0 ? null
            : FolderKeys.Lineage(key).Select(_opaque.GetValueOrDefault).FirstOrDefault(static one => one is not null);
        if (isUpload)
        {
            if (opaque is null)
                Extras.Add(key);
            return;
        }
        var isFolder = key.EndsWith('/');
        HasSourceFiles |= !isFolder;
        if (!FolderKeys.IsPath(key) || (isFolder && stored.Size > 0))
            Problems.Add((key, "the key is no valid path within the folder; copy it by itself, with another name"));
        else if (opaque is not null)
            Problems.Add((key, opaque.Kind == LocalKind.Skipped ? InTheWay(opaque.Key, opaque.Cause) : opaque.Cause));
        else if (!isFolder || entry is null)
        {
            Copies.Add(new(key, (long)stored.Size)
            { ETag = stored.Etag, Modified = stored.Modified, TargetSize = entry?.File.Length });
        }
    }

    public static string InTheWay(string key, string what) => $"{key} is {what} in the target; remove it first";
}
