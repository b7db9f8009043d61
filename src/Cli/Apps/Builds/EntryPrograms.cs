using System.Text;

namespace QuilActors.Cli.Apps;

/// <summary>Repairs what Windows and zip files do to the programs with which commands begin. The shell's own message
/// for a script with CRLF is "not found".</summary>
static class EntryPrograms
{
    const int ScriptBytesMax = 1 << 20;

    public static void Repair(IEnumerable<TreeEntry> files, IEnumerable<string> commands, Action<string> say)
    {
        var programs = commands.Select(static command => command.Split(' ')[0])
            .Select(static word => word is ['.', '/', .. var path] ? path : word).ToHashSet();
        foreach (var entry in files.Where(one => programs.Contains(one.Path) && one.Length > 0))
        {
            var (path, file) = (entry.Path, entry.Info);
            if (!OperatingSystem.IsWindows() && !file.UnixFileMode.HasFlag(UnixFileMode.UserExecute))
            {
                say($"{path} is deployed as an executable file");
                file.UnixFileMode |= UnixFileMode.UserExecute;
            }
            // Latin-1 keeps every byte as it is.
            if (file is FileInfo { Length: < ScriptBytesMax }
                && Encoding.Latin1.GetString(File.ReadAllBytes(file.FullName)) is var text
                && text.Split('\n', 2)[0] is ['#', '!', .., '\r'])
            {
                say($"{path} is deployed with Unix line endings");
                File.WriteAllText(file.FullName, text.Replace("\r\n", "\n", StringComparison.Ordinal), Encoding.Latin1);
            }
            entry.Refresh();
        }
    }
}
