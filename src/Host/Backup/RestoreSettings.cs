using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Backup;

/// <summary>Decides where the data and journal of a restored folder go, and stores that in its settings.</summary>
/// <param name="sets">Pairs <c>path=value</c> from the command line.</param>
sealed class RestoreSettings(string home, IReadOnlyList<string> sets)
{
    const string Journal = "quil.journal.";

    bool SetsData => sets.Any(IsData);

    public void Check()
    {
        if (sets.FirstOrDefault(static set => !IsData(set) && !IsJournal(set)) is { } other)
        {
            throw new SetupException($"'{other}' is neither {SettingsText.Data} nor below quil.journal",
                "edit node.conf after the restore");
        }
    }

    /// <summary>The folder that the command line or an existing settings file names, or else the usual one.</summary>
    public string DataOf(string folder)
    {
        string[] files = File.Exists(FileOf(folder)) ? [FileOf(folder)] : [];
        return Path.TrimEndingDirectorySeparator(Path.GetFullPath(files.Length == 0 && !SetsData
            ? Path.Combine(home, folder, "data")
            : new HoconReader(SettingsLoader.LoadTree(files, sets), "quil.node", new SettingsProblems()).Path("data")));
    }

    /// <summary>Makes the node find its data without any option. The settings file must exist.</summary>
    public NodeSettings Store(RestoreTarget target, string folder)
    {
        var (file, directory) = (FileOf(folder), Path.Combine(home, folder));
        var (before, tree) = (SettingsLoader.LoadTree([file], []), SettingsLoader.LoadTree([file], sets));
        var settings = SettingsLoader.Read(tree);
        var isDatabase = settings.Journal.Store == JournalStoreSetting.Postgres;
        // The machines of a node share this file, and nothing rewrites it.
        var shared = Path.Combine(home, folder.Split('/')[0], "journal.conf");
        var isShared = settings.Cluster is not null && File.Exists(shared);
        if (sets.Count == 0 && (isShared || !isDatabase || !target.HasCreated(file)))
            return settings;

        var paths = new Dictionary<string, string>();
        if (isDatabase && settings.Journal.Postgres.PasswordFile is { } password)
            paths[SettingsText.PasswordFile] = password;
        var journal = SettingsLoader.LoadTree([file], sets.Where(IsJournal));
        var own = SettingsText.Changes(journal, before, RelativeTo(directory, paths), path => path == Journal + "store"
            || (isDatabase && path.StartsWith(Journal + "postgres.", StringComparison.Ordinal)));
        if (isShared)
        {
            target.Append(
                shared, SettingsText.Changes(journal, before, RelativeTo(Path.GetDirectoryName(shared)!, paths)));
            if (target.HasCreated(file))
                target.Append(file, own);
            own = "";
        }
        if (SetsData)
        {
            own += SettingsText.Changes(
                before, before, RelativeTo(directory, new() { [SettingsText.Data] = DataOf(folder) }));
        }
        if (own.Length > 0)
        {
            target.Append(Path.Combine(directory, StorageSettings.FileName),
                "# Written by `quil backup restore`. It overrides node.conf, and you may change it.\n" + own);
            if (StorageSettings.IncludeIn(directory) is var include
                && !File.ReadAllText(file).EndsWith(include, StringComparison.Ordinal))
                target.Append(file, include);
        }
        return SettingsLoader.Read(SettingsLoader.LoadTree([file], []));
    }

    string FileOf(string folder) => Path.Combine(home, folder, "node.conf");

    /// <summary>Paths within the home stay valid when the home is moved.</summary>
    Dictionary<string, string> RelativeTo(string directory, Dictionary<string, string> paths)
        => paths.ToDictionary(static path => path.Key,
            path => BackupFiles.IsWithin(path.Value, home) ? Path.GetRelativePath(directory, path.Value) : path.Value);

    static bool IsData(string set) => set.Split('=')[0].Trim() == SettingsText.Data;

    static bool IsJournal(string set) => set.StartsWith(Journal, StringComparison.Ordinal);
}
