using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads a Compose project with those flags of its live version that the command line does not replace.
/// </summary>
sealed class KeptFlags(string path, DeployFlags flags, ComposeFlags typed, Func<string, string?> shell)
{
    public const string ResetOption = "--reset-flags";

    readonly string _folder = DeployPlan.FolderOf(path, typed);
    readonly ComposeFlags _given = typed with { Files = DeployPlan.FilesOf(path, typed), Contents = [] };

    bool IsInBuild => shell(GeneratedVariables.Seed) is not null;

    /// <param name="find">Gets the choices of an app's live version.</param>
    /// <param name="list">Gets an app's stored variables.</param>
    public async Task<DeployPlan> LoadAsync(
        Func<string, Task<ComposeChoices>> find, Action<string> say,
        Func<string, Task<IReadOnlyList<VariableView>>> list)
    {
        // The project may be invalid only for lack of those flags.
        var plan = Try(LoadAsTyped);
        if ((plan?.Project.Draft.Name ?? Try(FindName)) is not { } name)
            return LoadAsTyped();
        ComposeChoices live;
        try
        {
            live = await find(name);
        }
        catch (CliException) when (plan is null)
        {
            return LoadAsTyped();
        }
        var kept = Unreplaced(live);
        if (Describe(kept) is [_, ..] line)
        {
            RequireUsable(name, kept, line);
            say($"keeping {line} from the last deploy; {flags.Advice.Flag(ResetOption)} drops them");
            plan = LoadWith(name, kept, shell);
        }
        plan ??= LoadAsTyped();
        if (!IsInBuild && !flags.IsForced && LostValues.Candidates(plan, live) is [_, ..])
        {
            new LostValues(plan, (variable, value)
                => Try(() => LoadWith(name, kept, one => one == variable ? value : shell(one))))
                .RequireNone(live, await list(name));
        }
        if (live.ShellVariables.Where(IsUnset).ToList() is [_, ..] unset)
        {
            plan.Compose!.Report.Warn(new(plan.Compose.Files[0], _folder),
                $"the last deploy took {string.Join(", ", unset)} from the shell; export them to keep their values");
        }
        return plan;

        bool IsUnset(string variable) => shell(variable) is null && !flags.Stored.Withheld.ContainsKey(variable);
    }

    static T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (CliException)
        {
            return null;
        }
    }

    static string Describe(ComposeChoices kept) => string.Join(' ', (string[])
    [
        .. Flag("--web", kept.Web is null ? [] : [kept.Web]), .. Flag("--file", kept.Files),
        .. Flag("--env-file", kept.EnvFiles), .. Flag("--profile", kept.Profiles),
        .. Enumerable.Repeat("--no-build", kept.SkipsBuild ? 1 : 0),
    ]);

    static IEnumerable<string> Flag(string name, IEnumerable<string> values)
        => values.Select(value => $"{name} {ShellWord.Quote(value)}");

    DeployPlan LoadAsTyped() => DeployPlan.LoadCompose(_folder, flags, _given, shell);

    DeployPlan LoadWith(string name, ComposeChoices kept, Func<string, string?> variables)
    {
        var compose = _given with
        {
            Web = _given.Web ?? kept.Web,
            Files = kept.Files is [] ? _given.Files : [.. kept.Files.Select(Absolute)],
            EnvFiles = [.. _given.EnvFiles, .. kept.EnvFiles.Select(Absolute)],
            Profiles = [.. _given.Profiles, .. kept.Profiles],
        };
        return DeployPlan.LoadCompose(
            _folder, flags with { Name = name, SkipsBuild = flags.SkipsBuild || kept.SkipsBuild }, compose, variables);
    }

    public string? FindName() => _given.Files is [] && ComposeReader.FindIn(_folder) is null ? null
        : flags.Name ?? Try(() => ProcessProject.NameIn(_folder))
            ?? ProcessProject.NameFrom(new ComposeReader(flags, _given, shell.Invoke).ReadName(_folder));

    string Absolute(string file) => Path.GetFullPath(file, _folder);

    ComposeChoices Unreplaced(ComposeChoices live)
    {
        // Naming only the first file again keeps those that were merged over it.
        var keepsFiles = _given.Files is [] || (typed.Files is [] && live.Files is [var first, _, ..]
            && Absolute(first) == Path.GetFullPath(path));
        return live with
        {
            Web = _given.Web is null ? live.Web : null,
            Files = keepsFiles ? live.Files : [],
            EnvFiles = _given.EnvFiles is [] ? [.. live.EnvFiles.Where(file => !IsReplaced(file))] : [],
            Profiles = _given.Profiles is [] ? live.Profiles : [],
            SkipsBuild = live.SkipsBuild && !flags.SkipsBuild && !IsInBuild,
        };
    }

    /// <summary>On a member, stored variables take the place of the files that are not committed.</summary>
    bool IsReplaced(string envFile)
        => shell(GeneratedVariables.HasStored) is [_, ..] && !File.Exists(Absolute(envFile));

    /// <summary>No answer of a node makes this machine read a file outside the project.</summary>
    void RequireUsable(string name, ComposeChoices kept, string line)
    {
        var project = new ComposeFolder(_folder, _given.AllowedPaths, new());
        var unusable = kept.Files.Concat(kept.EnvFiles)
            .FirstOrDefault(file => !project.Allows(Absolute(file)) || !File.Exists(Absolute(file)));
        if (unusable is null && !kept.IsFromToken)
            return;
        var cause = kept.IsFromToken ? "a deploy token chose that" : $"the project's folder has no {unusable}";
        throw new CliException(ExitCode.Usage, "Usage", $"{name} was last deployed with {line}, but {cause}",
            IsInBuild && !kept.IsFromToken && kept.EnvFiles.Contains(unusable)
                ? $"store its variables with `quil app source {name} --env-file FILE`"
                : $"repeat or replace those flags, or drop them with {flags.Advice.Flag(ResetOption)}");
    }
}
