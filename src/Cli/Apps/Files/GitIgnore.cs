namespace QuilActors.Cli.Apps;

/// <summary>The .gitignore files of a project, and those above it in its repository.</summary>
sealed class GitIgnore
{
    public const string FileName = ".gitignore";

    readonly Dictionary<SourceFolder, IgnoreRules> _rules = [];
    readonly SourceFolder _project, _top;

    public GitIgnore(SourceFolder project)
    {
        _project = project;
        _top = project.Parents().LastOrDefault() is { } root && Path.Exists(root.PathOf(".git")) ? root : project;
        // A repository that ignores the whole project, as one of a home folder may, says nothing about its files.
        if (Covers(".", isFolder: true))
            _top = project;
    }

    /// <summary>Whether a path within the project, or a folder above it, is ignored.</summary>
    public bool Covers(string path, bool isFolder)
    {
        var names = _top.Relative(_project.Folder(path).Root) is not "." and var whole ? whole.Split('/') : [];
        return Enumerable.Range(1, names.Length).Any(count => Omits(names[..count], isFolder || count < names.Length));
    }

    /// <summary>The nearest file with a matching pattern decides.</summary>
    bool Omits(string[] names, bool isFolder) => Enumerable.Range(0, names.Length).Reverse()
        .Select(depth => RulesIn(names[..depth]).Decide(string.Join('/', names[depth..]), isFolder))
        .FirstOrDefault(static omits => omits is not null) == true;

    IgnoreRules RulesIn(string[] names)
    {
        var folder = _top.Folder(string.Join('/', names.Prepend(".")));
        return _rules[folder] = _rules.GetValueOrDefault(folder) ?? IgnoreRules.In(folder, FileName);
    }
}
