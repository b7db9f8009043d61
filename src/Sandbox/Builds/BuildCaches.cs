namespace QuilActors.Sandbox;

/// <summary>The home folders of builds, in which package managers and Buildah keep their caches. Beside each is a file
/// with its size, which its build cannot reach. It blocks, and serves one build at a time.</summary>
sealed class BuildCaches(string root)
{
    public static readonly TimeSpan UnusedMax = TimeSpan.FromDays(14);

    long _lack;

    /// <summary>Their total after the last trim.</summary>
    public long Bytes { get; private set; }

    public string[] Names()
        => Directory.Exists(root) ? [.. new DirectoryInfo(root).GetDirectories().Select(static one => one.Name)] : [];

    public string Open(string name)
    {
        if (!OperatingSystem.IsWindows())
            Directory.CreateDirectory(root, FileTree.OwnerOnly);
        var home = Directory.CreateDirectory(Path.Join(root, name, "home"));
        File.WriteAllText(SizeFile(home.Parent!.FullName), "");
        return home.FullName;
    }

    /// <summary>Says how much space the disk lacks now. Unlike the other methods, it may be called during a build.
    /// </summary>
    /// <returns><see cref="Bytes"/></returns>
    public long ShrinkAtNextTrim(long bytes)
    {
        Volatile.Write(ref _lack, bytes);
        return Bytes;
    }

    /// <summary>Keeps the most recently used caches that fit.</summary>
    public void Trim(long bytesMax, DateTime now, IReadOnlyList<string> unused)
    {
        if (Interlocked.Exchange(ref _lack, 0) is > 0 and var lack)
            bytesMax = Math.Min(bytesMax, Math.Max(0, Bytes - lack));
        var (total, caches) = (0L, Names().Select(name => Path.Join(root, name))
            .Select(static folder => (Folder: folder, Used: File.GetLastWriteTimeUtc(SizeFile(folder)))));
        foreach (var (folder, used) in caches.OrderByDescending(static one => one.Used))
        {
            if (now - used < UnusedMax && !unused.Contains(Path.GetFileName(folder))
                && SizeOf(folder) is var bytes && bytes <= bytesMax - total)
                total += bytes;
            else
                FileTree.Delete(folder);
        }
        Bytes = total;
    }

    static string SizeFile(string folder) => Path.Join(folder, "kibibytes");

    static long SizeOf(string folder)
    {
        // The layers of images belong to subordinate ids, and have hard links.
        if (File.ReadAllText(SizeFile(folder)) == "" && SubordinateIds.OfThisProcess is var ids)
        {
            var measure = AppProcess.Shell("""du -sk -- "$0" >"$1" || : >"$1" """);
            SystemTool.TryRun(
                [.. ids.Enter, .. measure, folder, SizeFile(folder)], "", ids.Namespace is { } users ? [users] : []);
        }
        return uint.TryParse(File.ReadAllText(SizeFile(folder)).Split('\t')[0], out var size)
            ? (long)size << 10 : long.MaxValue;
    }
}
