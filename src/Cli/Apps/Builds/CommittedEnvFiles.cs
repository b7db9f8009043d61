using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The rules for files such as <c>.env.production</c> in a commit. Unlike those in a developer's folder, they
/// were published on purpose, so the build reads them.</summary>
sealed class CommittedEnvFiles(ProcessProject project)
{
    public const string Usual = ".env";
    const string Production = ".env.production";

    /// <summary>These follow <see cref="IgnoreRules.Private"/>.</summary>
    public static readonly string[] Patterns = [$"!{Usual}", $"!{Usual}.*", $"{Usual}*/"];

    /// <summary>The rules for a developer's folder.</summary>
    readonly IgnoreRules _strict = ProcessProject.IgnoredIn(project.Root, project.Flags with { IsCommit = false });

    /// <summary>The path of the app's own .env within the project.</summary>
    string UsualPath => project.Recipe.PathOf(project.Source) is not "." and var path ? $"{path}/{Usual}" : Usual;

    bool IsMembersOwn => project.Source.Read(Usual).StartsWith(BuildCommand.OwnEnvHeader, StringComparison.Ordinal);

    /// <summary>Whether the project has a .env that its app will lack.</summary>
    public bool LeavesOutUsual => project.Source.Has(Usual) && !IsMembersOwn && _strict.Omits(UsualPath, false);

    /// <summary>The .env that a member adds has only names, which a step must not take for settings.</summary>
    public void RemoveMembersOwn(SourceFolder copy)
    {
        if (IsMembersOwn && _strict.Omits(UsualPath, isFolder: false))
            File.Delete(copy.PathOf(UsualPath));
    }

    /// <summary>Those that only the build gets, since they usually have the settings of a developer's machine.
    /// <c>.env.production</c> stays, unless PHP's server would hand it out.</summary>
    public List<string> OnlyForBuild() => !project.Flags.IsCommit ? [] :
    [
        .. from entry in project.Root.Walk(one => one.IsFolder && _strict.Omits(one.Path, isFolder: true))
           where !entry.IsFolder && entry.Info.Name.StartsWith(Usual, StringComparison.Ordinal)
           where _strict.Omits(entry.Path, isFolder: false)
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
