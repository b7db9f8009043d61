using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The rules for files such as <c>.env.production</c> in a commit. Unlike those in a developer's folder, they
/// were published on purpose, so the build reads them.</summary>
sealed class CommittedEnvFiles(ProcessProject project)
{
    public const string Usual = ".env";
    const string Production = ".env.production";

    /// <summary>The rules for a developer's folder.</summary>
    IgnoreRules Strict => field ??= ProcessProject.IgnoredIn(project.Root, project.Flags);

    /// <summary>The path of the app's own .env within the project.</summary>
    string UsualPath => project.Recipe.PathOf(project.Source) is not "." and var path ? $"{path}/{Usual}" : Usual;

    bool IsMembersOwn => project.Source.Read(Usual).StartsWith(BuildCommand.OwnEnvHeader, StringComparison.Ordinal);

    /// <summary>These follow <see cref="IgnoreRules.Private"/>. A project with a command of its own has always been
    /// built without its .env, whose settings may be a developer's, so it gains only the file for production.</summary>
    public string[] Patterns => !project.Flags.IsCommit ? []
        : ReadsAll ? [$"!{Usual}", $"!{Usual}.*", $"{Usual}*/"] : [$"!{Production}", $"{Production}/"];

    public bool ReadsAll => project is { Flags.IsCommit: true, Recipe: not { Kind: null, Node: null } };

    /// <summary>Whether the app's own folder has a committed .env.production that the build reads.</summary>
    public bool ReadsProduction => project.Flags.IsCommit && project.Source.Has(Production)
        && !project.Ignored().Omits(UsualPath + Production[Usual.Length..], isFolder: false);

    /// <summary>Whether the project has a .env that its app will lack.</summary>
    public bool LeavesOutUsual => project.Source.Has(Usual) && !IsMembersOwn && Strict.Omits(UsualPath, false);

    /// <summary>The .env that a member adds has only names, which a step must not take for settings.</summary>
    public void RemoveMembersOwn(SourceFolder copy)
    {
        if (IsMembersOwn && Strict.Omits(UsualPath, isFolder: false))
            File.Delete(copy.PathOf(UsualPath));
    }

    /// <summary>Those that only the build gets, since they usually have the settings of a developer's machine.
    /// <c>.env.production</c> stays, unless PHP's server would hand it out.</summary>
    public List<string> OnlyForBuild() => !project.Flags.IsCommit ? [] :
    [
        .. from entry in project.Root.Walk(one => one.IsFolder && Strict.Omits(one.Path, isFolder: true))
           where !entry.IsFolder && entry.Info.Name.StartsWith(Usual, StringComparison.Ordinal)
           where Strict.Omits(entry.Path, isFolder: false)
           where entry.Info.Name != Production || project.Source.Has("index.php")
           select entry.Path,
    ];

    /// <summary>Takes those out of the built copy, unless the build has changed them.</summary>
    public void RemoveFrom(SourceFolder copy)
    {
        foreach (var path in OnlyForBuild().Where(one => copy.Has(one) && copy.Read(one) == project.Root.Read(one)))
            File.Delete(copy.PathOf(path));
    }
}
