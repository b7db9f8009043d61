using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Apps;

/// <summary>The commands for the settings of an app's builds, repository and previews.</summary>
static class SourceVerbs
{
    const int EnvFileBytesMax = 1 << 20;

    const int SecretCharsMax = 16 << 10;

    public static Command Source(CliContext context)
    {
        var (app, branch, path, files) = (new AppArgument(), BranchOption(), PathOption(), EnvFileOption());
        var flags = ListOption("--flag", "name=value", "replace the deploy's flags, as in web=app:80");
        var unset = ListOption("--unset", "name", "remove a variable");
        var login = new Option<string?>("--login")
        { Description = "read its USER:PASSWORD; empty removes it", HelpName = "registry" };
        var disconnect = new Option<bool>("--disconnect") { Description = "stop following the Git repository" };
        var resume = new Option<bool>("--resume") { Description = "follow it again after a restore of the network" };
        Option[] all = [branch, path, flags, files, unset, login, disconnect, resume];
        return Verb.Ask(context, "source", "Show or change how members build an app",
            async (parsed, admin, _, cancel) =>
            {
                var read = await ReadVariablesAsync(context, parsed.GetValue(files)!, cancel);
                Dictionary<string, string?> variables = read!, logins = [];
                Array.ForEach(parsed.GetValue(unset)!, name => variables[name] = null);
                if (variables.FirstOrDefault(one => one.Value is not null && !ManifestRules.IsIdentifier(one.Key)).Key
                    is { } odd)
                    throw new CliException(ExitCode.Usage, "Invalid", $"{odd} must be {ManifestRules.Identifier}");
                var list = variables.Count == 0 ? null
                    : await admin.CallAsync(app.Route(parsed, AppVariableRoutes.List), cancel);
                if (parsed.GetValue(login) is { } registry)
                    logins[registry] = await ReadSecretAsync(context, "USER:PASSWORD: ", cancel);
                var onlyShows = all.All(one => parsed.GetResult(one) is null or { Implicit: true });
                var change = onlyShows ? null : new SourceChange
                {
                    Branch = parsed.GetValue(branch),
                    Path = parsed.GetValue(path),
                    Flags = FlagsOf(parsed.GetValue(flags)!),
                    Variables = variables.Where(one => one.Value is null).ToDictionary(),
                    Logins = logins,
                    Repository = parsed.GetValue(disconnect) ? "" : null,
                    Resumes = parsed.GetValue(resume),
                };
                if (list is not null)
                    await ListAsync(context, parsed, admin, app, ChangeOf(variables, list), cancel);
                await ApplyAsync(context, parsed, admin, app, change, cancel);
                foreach (var name in parsed.GetValue(unset)!.Where(name => IsOnlySecret(list, name)))
                    context.Say(parsed, $"{name} stays, since it is a secret; `quil app secret rm` removes it");
            }, [app, .. all]);
    }

    public static Command Connect(CliContext context)
    {
        var (app, branch, path) = (new AppArgument(), BranchOption(), PathOption());
        var url = new Argument<string>("url") { Description = "the repository; its token comes from standard input" };
        var flags = ListOption("--flag", "name=value", "a flag of the deploy, as in public");
        return Verb.Ask(context, "connect", "Deploy each new commit of a Git repository",
            async (parsed, admin, _, cancel) =>
            {
                await ApplyAsync(context, parsed, admin, app, new()
                {
                    Repository = parsed.GetValue(url),
                    Token = await ReadSecretAsync(context, "read-only token, or nothing if it is public: ", cancel),
                    Branch = parsed.GetValue(branch),
                    Path = parsed.GetValue(path),
                    Flags = FlagsOf(parsed.GetValue(flags)!),
                }, cancel);
                context.Say(parsed, "add that webhook to the repository; "
                    + $"`quil app builds log {parsed.GetValue(app)}` follows the first build");
            }, app, url, branch, path, flags);
    }

    public static Command Previews(CliContext context)
    {
        var (app, files) = (new AppArgument(), EnvFileOption());
        var state = new Argument<string>("state") { Description = "off deletes the previews with their data" }
            .AcceptOnlyFromAmong("on", "off");
        var data = new Option<string?>("--data-from")
        { Description = "start each with a branch of this app's data", HelpName = "app" };
        var shared = ListOption("--share", "name", "give them this variable, secret or login");
        var outbound = ListOption("--outbound", "origin", "let them reach this origin");
        return Verb.Ask(context, "previews", "Give each other Git branch a URL behind a password",
            async (parsed, admin, _, cancel) =>
            {
                var settings = parsed.GetValue(state) == "off" ? null : new PreviewSettings
                {
                    DataFrom = parsed.GetValue(data),
                    Shared = parsed.GetValue(shared)!,
                    Outbound = parsed.GetValue(outbound)!,
                    Variables = await ReadVariablesAsync(context, parsed.GetValue(files)!, cancel),
                };
                var change = new SourceChange { Previews = settings, EndsPreviews = settings is null };
                await ApplyAsync(context, parsed, admin, app, change, cancel);
                if (settings?.DataFrom is { } origin)
                {
                    context.Complain(
                        $"warning: whoever can push a branch can read the data of {origin}, and any secrets in it");
                }
            }, app, state, data, shared, outbound, files);
    }

    /// <param name="isForCompose">Whether Docker Compose would read these files, so that its rules apply.</param>
    public static async Task<Dictionary<string, string>> ReadVariablesAsync(
        CliContext context, IEnumerable<string> files, CancellationToken cancel, bool isForCompose = false)
    {
        var (values, report) = (new Dictionary<string, string>(), new Diagnostics());
        var fromShell = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var file in files)
        {
            var path = NamedFile.Require(file, "name a file with lines such as NAME=value");
            var text = TextFile.Read(await NamedFile.ReadAsync(path, EnvFileBytesMax, cancel));
            new EnvFile(new(report), report) { IsExact = !isForCompose }
                .Read(text.ReplaceLineEndings("\n"), new(file, "."), FromShell, values);
        }
        foreach (var (name, _) in values.Where(static one => Field.IsGarbled(one.Value)))
            report.Refuse(new(string.Join(", ", files), "."), $"the value of {name} is not UTF-8; save it as UTF-8");
        // The text after the $ may be a part of a password, so it is not repeated.
        if (!isForCompose && report.UnsetLines.ToList() is [var unset, ..])
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"{unset}: the value refers to a variable that is not set",
                "set that variable, or put the whole value in single quotes");
        }
        report.ThrowIfRefused();
        foreach (var line in report.UnsetLines)
            context.Complain($"warning: {line}: an unset $NAME is left out; single quotes keep a literal $");
        if (fromShell.Count > 0)
            context.Complain($"note: {string.Join(", ", files)} takes {string.Join(", ", fromShell)} from your shell");
        return values;

        string? FromShell(string name)
        {
            var value = context.Environment(name);
            if (value is not null)
                fromShell.Add(name);
            return value;
        }
    }

    static bool IsOnlySecret(VariablesView? list, string name) => list is not null && list.Items.Any(one
        => one.Name == name && one is { IsRemoved: null, Kind: VariableSurvey.Separate or VariableSurvey.AppOnly }
            or { IsRemoved: null, Kind: VariableSurvey.Listed, ForBuilds: false });

    /// <summary>Removing a variable of builds leaves a secret of the same name.</summary>
    static VariableChange ChangeOf(Dictionary<string, string?> variables, VariablesView list) => new()
    {
        Set = variables.Where(static one => one.Value is not null)
            .ToDictionary(static one => one.Key, static one => new VariableSetting(one.Value, ForBuilds: true)),
        Remove =
        [
            .. list.Items.Where(static one => one is { Kind: VariableSurvey.Listed, ForBuilds: true })
                .Select(static one => one.Name).Where(name => variables.GetValueOrDefault(name, "") is null),
        ],
        IsDeferred = true,
    };

    static async Task ListAsync(
        CliContext context, ParseResult parsed, AdminClient admin, AppArgument app, VariableChange change,
        CancellationToken cancel)
    {
        if (change is { Set.Count: 0, Remove: [] })
            return;
        var result = await admin.CallAsync(app.Route(parsed, AppVariableRoutes.Change), change, cancel);
        if (change.Set is { Count: > 0 } set)
            context.Say(parsed, $"both builds and the app get {string.Join(", ", set.Keys)}, over the project's files");
        foreach (var note in result.Notes)
            context.Say(parsed, note);
    }

    static Option<string[]> ListOption(string name, string value, string description)
        => new(name) { Description = description, HelpName = value };

    static Option<string[]> EnvFileOption() => ListOption("--env-file", "file", "set the variables of this file");

    static Option<string?> BranchOption() => new("--branch") { Description = "the app's own; main or master at first" };

    static Option<string?> PathOption() => new("--path") { Description = "its folder or Compose file in the source" };

    static List<string>? FlagsOf(string[] typed)
        => typed is [] ? null : [.. typed.Where(static one => one != "").Select(one => $"--{one.TrimStart('-')}")];

    static async Task<string?> ReadSecretAsync(CliContext context, string prompt, CancellationToken cancel)
        => (HiddenInput.IsTerminal(context) ? HiddenInput.Read(context, prompt, "answer")
            : await context.ReadInputAsync(SecretCharsMax, cancel)).Trim() is [_, ..] secret ? secret : null;

    static async Task ApplyAsync(
        CliContext context, ParseResult parsed, AdminClient admin, AppArgument app, SourceChange? change,
        CancellationToken cancel)
    {
        var view = await (change is null ? admin.CallAsync(app.Route(parsed, AppBuildRoutes.GetSource), cancel)
            : admin.CallAsync(app.Route(parsed, AppBuildRoutes.ChangeSource), change, cancel));
        (string Name, string? Text)[] fields =
        [
            ("push to", view.PushUrl), ("preview of", view.PreviewOf), ("repository", view.Repository),
            ("problem", view.Problem), ("webhook", view.HookUrl), ("webhook secret", view.HookSecret),
            ("branch", view.Branch), ("path", view.Path), ("flags", string.Join(' ', view.Flags)),
            ("variables", string.Join(", ", view.Variables)), ("logins", string.Join(", ", view.Logins)),
            ("preview password", view.Previews?.Password), ("preview data", view.Previews?.DataFrom),
            ("previews get", view.Previews is not { } on ? null
                : string.Join(", ", on.Shared.Concat(on.Variables.Keys).Concat(on.Outbound))),
            .. view.Branches.Select(static one => ("preview", $"{one.Value}, of {one.Key}")),
        ];
        var print = context.Printer(parsed);
        if (print.IsTable)
            print.Fields([.. fields.Where(static one => one.Text is [_, ..]).Select(one => (one.Name, one.Text!))]);
        else
            print.One(view, BuildViewJson.Default.SourceView);
    }
}
