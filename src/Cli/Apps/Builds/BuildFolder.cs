namespace QuilActors.Cli.Apps;

/// <summary>A temporary folder for builds: the copy of the project, and beside it the archives.</summary>
sealed class BuildFolder : IDisposable
{
    const string CopyName = "app";

    readonly string _root = Directory.CreateTempSubdirectory("quil-build-").FullName;

    public BuildFolder(string app)
    {
        Directory.CreateDirectory(Copy.Root);
        try
        {
            // Compilers write paths into their output, so only builds at the same path give the same archives.
            // Renaming a private folder cannot adopt one that another user has prepared.
            var usual = Path.Combine(Path.GetTempPath(), $"quil-build-{app}");
            Directory.Move(_root, usual);
            _root = usual;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another build has that path. The random one costs at most an upload.
        }
    }

    public SourceFolder Copy => new(PathOf(CopyName));

    /// <summary>A path beside the copy.</summary>
    public string PathOf(string name) => Path.Combine(_root, name);

    /// <summary>Replaces an earlier copy, but keeps its installed packages, which the next build updates.</summary>
    public void CopyFrom(SourceFolder source, IgnoreRules rules, Action<string> warn, CancellationToken cancel)
    {
        foreach (var old in new DirectoryInfo(Copy.Root).GetFileSystemInfos())
        {
            if (old is not DirectoryInfo folder)
                old.Delete();
            else if (old.Name is not (NodeToolchain.Modules or PythonToolchain.Venv) || !rules.Omits(old.Name, true))
                folder.Delete(recursive: true);
        }
        var entries = source.Walk(entry => entry.Info.FullName == _root || Omits(rules, entry, warn));
        foreach (var entry in TarPacker.WithinLimits(entries))
        {
            cancel.ThrowIfCancellationRequested();
            var copy = Copy.PathOf(entry.Path);
            if (entry.LinkTarget is { } target)
            {
                var inside = source.RelativeTarget(entry);
                if (inside is null)
                    warn($"the link {entry.Path} leads out of the app's folder, so its target is not deployed");
                File.CreateSymbolicLink(copy, inside ?? target);
            }
            else if (entry.IsFolder)
                Directory.CreateDirectory(copy);
            else if (entry.Length > 0)
                File.Copy(entry.Info.FullName, copy);
            else
            {
                File.WriteAllBytes(copy, []);
                File.SetLastWriteTimeUtc(copy, entry.Info.LastWriteTimeUtc);
            }
        }
    }

    public void Dispose()
    {
        try
        {
            Directory.Delete(_root, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A build can leave read-only folders. That must not hide the outcome of the deploy.
        }
    }

    static bool Omits(IgnoreRules rules, TreeEntry entry, Action<string> warn)
    {
        var omits = rules.Omits(entry.Path, entry.IsFolder);
        if (omits && HasBuildVariables(entry))
        {
            warn($"neither the build nor the app gets {entry.Path}; "
                + $"if it has no secrets, add the line !{entry.Path} to {IgnoreRules.FileName}");
        }
        return omits;
    }

    /// <summary>The files that Vite and Next.js read for production. The top .env has its own message.</summary>
    static bool HasBuildVariables(TreeEntry entry) => entry is { IsFolder: false, Path: not ".env" }
        && entry.Info.Name is ".env" or ".env.local" or ".env.prod" or ".env.production" or ".env.production.local";
}
