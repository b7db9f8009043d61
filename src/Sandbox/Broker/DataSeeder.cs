using System.Runtime.Versioning;

namespace QuilActors.Sandbox;

/// <summary>Copies what an image ships in <c>/data</c> beside the app's database. It only adds entries to the top of
/// that folder, so it replaces nothing and follows none of the app's links.</summary>
[SupportedOSPlatform("linux")]
static class DataSeeder
{
    const string Database = "app.db";

    public static void Seed(LaunchPlan plan, string data)
    {
        var shipped = Path.Join(plan.Folder, LaunchPlan.Merged, ProcessSpec.DataPath);
        var present = Directory.GetFileSystemEntries(data).Select(path => Path.GetFileName(path)).ToHashSet();
        // The journal of another database would damage the stored one.
        var takesDatabase = !present.Any(IsOfDatabase) && IsPlain(new FileInfo(Path.Join(shipped, Database)));
        var wanted = Array.FindAll(new DirectoryInfo(shipped).GetFileSystemInfos(), entry
            => !present.Contains(entry.Name) && (!IsOfDatabase(entry.Name) || (takesDatabase && IsPlain(entry))));
        if (wanted is not [])
            plan.RequireIntact(ProcessSpec.DataPath);
        foreach (var entry in wanted)
        {
            var copy = Path.Join(data, entry.Name);
            SystemTool.Run(["/bin/cp", "-aT", entry.FullName, copy]);
            if (IsOfDatabase(entry.Name))
                File.SetUnixFileMode(copy, entry.UnixFileMode | UnixFileMode.UserWrite);
        }
    }

    static bool IsOfDatabase(string name)
        => name is Database or $"{Database}-wal" or $"{Database}-shm" or $"{Database}-journal";

    static bool IsPlain(FileSystemInfo entry) => entry is FileInfo { LinkTarget: null, Exists: true, Length: > 0 };
}
