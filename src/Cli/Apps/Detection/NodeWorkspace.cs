using System.IO.Enumeration;

namespace QuilActors.Cli.Apps;

/// <summary>The packages that npm, pnpm or Yarn installs together.</summary>
sealed record NodeWorkspace(SourceFolder Root, IReadOnlyList<PackageJson> Packages)
{
    public const string PnpmFile = "pnpm-workspace.yaml";

    const int DepthMax = 5, FoldersMax = 5_000;

    /// <returns>Null unless the folder lists packages below it.</returns>
    public static NodeWorkspace? At(SourceFolder root)
    {
        var manifest = new PackageJson(root);
        var patterns = manifest.Texts("workspaces").Concat(manifest.Texts("workspaces", "packages"))
            .Concat(PnpmPatterns(root)).ToLookup(static one => one.StartsWith('!'), static one => one.TrimStart('!'));
        var folders = Expand(patterns[false]).Except(Expand(patterns[true])).Order(StringComparer.Ordinal)
            .Where(path => path != root.Root && File.Exists(Path.Combine(path, NodeToolchain.Manifest))).ToList();
        return folders is [] ? null : new(root, folders.ConvertAll(static path => new PackageJson(new(path))));

        IEnumerable<string> Expand(IEnumerable<string> all) => all.SelectMany(pattern
            => Match(root.Root, [.. pattern.Split('/').Where(static part => part is not ("" or "."))], DepthMax))
            .Take(FoldersMax);
    }

    /// <summary>The workspace of the same repository that lists a folder; null for none.</summary>
    public static NodeWorkspace? Around(SourceFolder package) => package.Parents().Select(At)
        .FirstOrDefault(one => one?.Packages.Any(member => member.Folder == package) == true);

    /// <summary>The packages that serve requests, except those that another of them imports.</summary>
    public List<PackageJson> Apps()
    {
        var all = Packages.Where(static one => one.Folder.Has(Procfile.FileName)
            || one.Script("start") is not null || NodeFrameworks.Recognize(one) is not null).ToList();
        return [.. all.Except(all.SelectMany(BuildOrder))];
    }

    /// <summary>Whether the package cannot be installed alone.</summary>
    public bool IsNeededBy(PackageJson package) => SiblingsOf(package).Any()
        || package.Dependencies.Any(static one => one.Range.Split(':')[0] is "workspace" or "catalog");

    /// <summary>The siblings that a package needs, each after those that it needs itself.</summary>
    public List<PackageJson> BuildOrder(PackageJson package)
    {
        var (order, seen) = (new List<PackageJson>(), new HashSet<SourceFolder> { package.Folder });
        Visit(package);
        return order;

        void Visit(PackageJson user)
        {
            foreach (var sibling in SiblingsOf(user).Where(one => seen.Add(one.Folder)))
            {
                Visit(sibling);
                order.Add(sibling);
            }
        }
    }

    static IEnumerable<string> PnpmPatterns(SourceFolder root) => !root.Has(PnpmFile) ? []
        : new YamlReader(new()).Read(root.Read(PnpmFile), new(PnpmFile, root.Root))
            .SelectMany(static document => (document["packages"] as YamlList)?.Items ?? [])
            .Select(static item => (item as YamlScalar)?.Text).OfType<string>();

    /// <summary>It follows no link, and so stays within the workspace.</summary>
    static IEnumerable<string> Match(string folder, string[] parts, int depth)
    {
        if (parts is not [var first, .. var rest])
            return [folder];
        var children = new DirectoryInfo(folder).EnumerateDirectories().Where(one => depth > 0
            && one is { LinkTarget: null, Name: not (NodeToolchain.Modules or ['.', ..]) }
            && FileSystemName.MatchesSimpleExpression(first, one.Name, ignoreCase: false));
        return first == "**"
            ? Match(folder, rest, depth).Concat(children.SelectMany(one => Match(one.FullName, parts, depth - 1)))
            : children.SelectMany(one => Match(one.FullName, rest, depth - 1));
    }

    IEnumerable<PackageJson> SiblingsOf(PackageJson package)
    {
        var names = package.Dependencies.Select(static one => one.Name).ToHashSet();
        return Packages.Where(one => one.Folder != package.Folder && names.Contains(one.Text("name") ?? ""));
    }
}
