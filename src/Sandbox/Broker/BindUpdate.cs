using System.Runtime.Versioning;
using System.Text.Json;
using QuilActors.Crypto.Linux;
using static QuilActors.Sandbox.ShippedFile;

namespace QuilActors.Sandbox;

/// <summary>Applies the changes of a project to its writable bind, as a three-way merge of whole files. It leaves those
/// that no deploy has shipped, and saves those that the app has changed too. Each change is recorded before it is made,
/// so that an earlier version can undo it.</summary>
/// <param name="staging">The node's folder in the volume.</param>
/// <param name="rights">For a new bind.</param>
[SupportedOSPlatform("linux")]
sealed class BindUpdate(
    ConfinedTree volume, PinnedPath staging, string source, BindVersion version, FileRights rights, Action<string> note)
{
    const string Staged = VolumeFiller.Staged, Record = "shipped.json", Project = "project/", NoArchive = "none";
    const int NotesMax = 20;

    /// <summary>By path in the volume. A whole archive has a slash at the end.</summary>
    readonly Dictionary<string, ShippedFile> _shipped = ReadRecord(staging);
    readonly Dictionary<string, (FileInfo Entry, ShippedFile File)> _wanted = [];

    /// <summary>The modes of the archive's folders. Parents come first.</summary>
    readonly OrderedDictionary<string, int> _folders = [];
    readonly BindFiles _files = new(volume, staging, rights);
    int _notes;
    bool _hasSkipped;

    /// <summary>Whether the app's version of a file wins if both have changed it.</summary>
    public bool SparesChanges { get; init; }

    /// <summary>The paths in the volume that get nothing.</summary>
    public string[] Omitted { get; init; } = [];

    bool HasArchive => _wanted.Count + _folders.Count > 0;

    PathPatterns Ignored => field ??= new(version.Ignored!.Split('\n'));

    /// <param name="archive">Names the version's files; null if it has none for this folder.</param>
    /// <param name="content">Where they are unpacked.</param>
    /// <param name="verify">Is called before they are read.</param>
    public void Run(string? archive, string? content, Action verify)
    {
        var (hash, exists) = (archive ?? NoArchive, _files.Exists(source));
        var known = _shipped.Keys.Where(path => path[^1] != '/' && FileTree.Contains(source, path)).ToList();
        if ((exists && _shipped.GetValueOrDefault($"{source}/")?.Hash == hash) || (archive is null && known is []))
            return;
        if (content is not null)
        {
            verify();
            List(new(content), source);
        }
        foreach (var path in known)
        {
            if (exists)
                Recover(path);
            else
                _shipped.Remove(path);
        }
        var changed = known.Union(_wanted.Keys).Where(Plan).ToList();
        if (changed is [_, ..])
        {
            // A bind that overlaps this one must look at its files again too.
            foreach (var bind in _shipped.Keys.Where(Overlaps).ToList())
                _shipped[bind] = new(None, 0);
            WriteRecord();
        }
        var byRemoval = changed.ToLookup(path => _shipped[path].Pending!.Left == None);
        foreach (var path in byRemoval[true])
            Apply(path);
        CreateFolders();
        foreach (var path in byRemoval[false])
            Apply(path);
        _shipped[$"{source}/"] = new(_hasSkipped ? None : hash, 0);
        WriteRecord();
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

    void WriteRecord()
    {
        File.WriteAllBytes($"{staging.Path}/{Staged}", BrokerChannel.Encode(_shipped));
        staging.Move(Staged, staging, Record);
    }

    bool Overlaps(string key) => key[^1] == '/' && (FileTree.Contains(key, source) || FileTree.Contains(source, key));

    void List(FileInfo entry, string path)
    {
        if (Omitted.Contains(path))
            return;
        if (BindFiles.Describe(entry) is { } file)
        {
            _wanted[path] = (entry, file);
            return;
        }
        _folders[path] = (int)entry.UnixFileMode;
        foreach (var child in Directory.GetFileSystemEntries(entry.FullName))
            List(new(child), $"{path}/{Path.GetFileName(child)}");
    }

    /// <summary>Finds out whether an interrupted update has reached the file.</summary>
    void Recover(string path)
    {
        if (_shipped[path] is not { Pending: { } change } last)
            return;
        var found = _files.ContentOf(path);
        // It may have saved the app's file, and not yet placed the new one.
        if (found == None && change.Left != None && change.Found != None
            && _files.SavedPathOf(path) is var saved && _files.ContentOf(saved) == change.Found)
            _files.Move(saved, path);
        _shipped[path] = found == change.Left
            ? last with { Hash = change.To, Change = change, Pending = null } : last with { Pending = null };
    }

    /// <returns>Whether the file now has a pending change.</returns>
    bool Plan(string path)
    {
        var last = _shipped.GetValueOrDefault(path) ?? new(None, 0) { Since = version.DeployedAt };
        var next = _wanted.GetValueOrDefault(path).File ?? new(None, 0);
        if (next.Hash == last.Hash)
        {
            Keep(path, last, next);
            return false;
        }
        if (next.Hash == None && !Removes(path, last))
            return false;
        var found = _files.ContentOf(path);
        if (found != None && found != next.Hash && (last.Hash == None || (SparesChanges && HasChanged())))
        {
            Skip(path);
            return false;
        }
        var change = new BindChange(version.DeployedAt, last.Hash, next.Hash, found, Choose(path, last, next, found));
        _shipped[path] = last with { Source = last.Source ?? source, Pending = change };
        return true;

        // SQLite may have all its changes in a log.
        bool HasChanged() => found != last.Hash || _files.Exists($"{path}-wal");
    }

    void Keep(string path, ShippedFile last, ShippedFile next)
    {
        if (next.Hash != None)
        {
            if (next.Mode != last.Mode)
                _files.SetMode(path, next.Mode);
            _shipped[path] = last with { Mode = next.Mode, Source = last.Source ?? source };
        }
        else if (last.Change is null || last.Change.DeployedAt < version.DeployedAt)
        {
            _shipped.Remove(path);
        }
    }

    /// <summary>A file may be absent from the archive only because it is ignored, or its folder is not uploaded.
    /// </summary>
    bool Removes(string path, ShippedFile last)
    {
        if (IsFromLaterVersion(last) || _folders.ContainsKey(path) || LiesInFile(path))
            return true;
        var isInProject = FileTree.Contains(Project, source);
        return version.Ignored is not null && (HasArchive || (isInProject && last.Source is not null))
            && !Ignored.Covers(isInProject ? Path.GetRelativePath(Project, path) : path, isFolder: false);
    }

    bool IsFromLaterVersion(ShippedFile last) => last.Source == source
        && (last.Since > version.DeployedAt || (last.Change is { From: None } added && IsLater(added)));

    bool IsLater(BindChange change) => change.DeployedAt > version.DeployedAt;

    bool LiesInFile(string path)
        => path != source && BindFiles.Above(path) is var above && (_wanted.ContainsKey(above) || LiesInFile(above));

    /// <returns>What the volume is to have.</returns>
    string Choose(string path, ShippedFile last, ShippedFile next, string found)
    {
        if (last.Change is { } undone && IsLater(undone) && undone.From == next.Hash)
        {
            if (undone.Found == undone.Left)
                return found;
            return undone.Found == None || _files.ContentOf(_files.SavedPathOf(path)) == undone.Found
                ? undone.Found : next.Hash;
        }
        // Such a file may be the app's data, which the project has only provided once.
        var isData = next.Hash == None && found != last.Hash && (last.Source is null || !HasArchive);
        return isData ? found : next.Hash;
    }

    void CreateFolders()
    {
        foreach (var (path, mode) in _folders)
        {
            if (_files.IsFolder(path) || (path != source && !_files.IsFolder(BindFiles.Above(path))))
                continue;
            if (_files.Exists(path))
                Skip(path);
            else
                volume.Ensure(path, rights with { Mode = mode }).Dispose();
        }
    }

    void Apply(string path)
    {
        var (last, mode) = (_shipped[path] with { Pending = null }, _wanted.GetValueOrDefault(path).File?.Mode ?? 0);
        var change = _shipped[path].Pending!;
        if (change.Found != change.Left)
        {
            // A service that still runs may have written to it since.
            change = change with { Found = _files.ContentOf(path) };
            if (change.Left != None && !TryMakeRoom(path, change))
            {
                Skip(path);
                _shipped[path] = last;
                return;
            }
            Replace(path, change, mode);
        }
        else if (change.Left == change.To)
        {
            _files.SetMode(path, mode);
        }
        _shipped[path] = last with { Hash = change.To, Mode = mode, Change = change };
    }

    /// <summary>A bind of a file that the project did not have yet has left an empty folder.</summary>
    bool TryMakeRoom(string path, BindChange change) => change.Found != None
        || ((path == source || _files.IsFolder(BindFiles.Above(path)))
            && (!_files.Exists(path) || _files.TryDeleteEmptyFolder(path)));

    void Replace(string path, BindChange change, int mode)
    {
        var (removes, restores) = (change.Left == None, change.Left != None && change.Left != change.To);
        if (!removes && !restores)
        {
            var owner = _files.RightsOf(path) ?? (path == source ? null : _files.RightsOf(BindFiles.Above(path)));
            _files.Stage(_wanted[path].Entry, (owner ?? rights) with { Mode = mode });
        }
        // A checkout may merely lack a whole folder, so its files are saved too.
        if (change.Found != None && (change.Found != change.From || !HasArchive))
        {
            var saved = _files.SavedPathOf(restores ? $"{path}.undone" : path);
            _files.Move(path, saved);
            Note($"the project {(removes ? "removes" : "replaces")} {path}"
                + $"{(change.Found == change.From ? "" : ", which the app had changed")}; the volume keeps {saved}");
        }
        else if (change.Found != None && removes)
        {
            _files.Delete(path);
        }
        if (removes)
            DeleteEmptyFolders(BindFiles.Above(path));
        else if (restores)
            _files.Move(_files.SavedPathOf(path), path);
        else
            _files.Place(path);
    }

    /// <summary>The source of a bind stays, since a running service may have mounted it.</summary>
    void DeleteEmptyFolders(string path)
    {
        while (path.Length > source.Length && !_folders.ContainsKey(path) && !_shipped.ContainsKey($"{path}/")
            && _files.TryDeleteEmptyFolder(path))
            path = BindFiles.Above(path);
    }

    void Skip(string path)
    {
        _hasSkipped = true;
        Note($"{VolumeRules.OwnFile}{path}; for the project's file, delete that and restart the "
            + (SparesChanges ? "app" : "service"));
    }

    void Note(string text)
    {
        if (_notes++ <= NotesMax)
            note(_notes > NotesMax ? $"further files of {source} are not listed" : text);
    }
}
