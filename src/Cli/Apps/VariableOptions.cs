using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The options with which <c>quil app variables</c> changes an app's list, in one rollout.</summary>
sealed class VariableOptions
{
    readonly Option<string[]> _set = new("--set")
    {
        Description = "set values that are no secrets, and restart the app",
        HelpName = "name=value",
        AllowMultipleArgumentsPerToken = true,
    };

    readonly Option<string[]> _unset = new("--unset")
    { Description = "remove variables or secrets", HelpName = "name", AllowMultipleArgumentsPerToken = true };

    readonly Option<string?> _copy = new("--copy-from")
    { Description = "add another app's plain values, where this one has none", HelpName = "app" };

    readonly Option<bool> _build = new("--build") { Description = "also give those of --set to build steps" };
    readonly DiscardOption _discard = new();

    public Option[] All => [_set, _unset, _copy, _build, _discard];

    public bool AreGiven(ParseResult parsed) => Array.Exists(All, one => parsed.GetResult(one) is { Implicit: false });

    public async Task ApplyAsync(
        CliContext context, ParseResult parsed, AdminClient admin, string app, CancellationToken cancel)
    {
        var (set, removed) = (SettingsIn(parsed), parsed.GetValue(_unset) ?? []);
        if (parsed.GetValue(_copy) is { } source)
        {
            var own = (await ListAsync(app)).Select(static one => one.Name).Concat(set.Keys).Concat(removed);
            var theirs = await ListAsync(AppArgument.NameIn(source) ?? source);
            if (theirs is [])
                throw new CliException(ExitCode.NotFound, "NotFound", $"no variable is stored under the name {source}");
            var lacking = theirs.ExceptBy(own, static one => one.Name).ToLookup(static one => one.Value is null);
            foreach (var plain in lacking[false])
                set[plain.Name] = new(plain.Value, plain.ForBuilds) { IsPlain = true };
            if (string.Join(", ", lacking[true].Select(static one => one.Name)) is [_, ..] secrets)
                context.Say(parsed, $"secrets are not copied; set {secrets} with `quil app secret set {app} NAME`");
            if (set.Count + removed.Length == 0)
            {
                context.Say(parsed, $"{app} lacks no plain variable of {source}");
                return;
            }
        }
        var route = AppVariableRoutes.Change.With(AppRoutes.App, app).With(AppRoutes.Detach, true);
        var change = await admin.CallAsync(
            _discard.Route(parsed, route), new() { Set = set, Remove = removed }, cancel);
        change = await ChangeClient.FollowAsync(context, parsed, admin, change, cancel);
        ChangeClient.Report(context, parsed, change, $"changed {string.Join(", ", set.Keys.Concat(removed))}");
        foreach (var (name, _) in set.Where(static one => BuildVariables.LooksSecret(one.Key, one.Value.Value!)))
            context.Say(parsed, $"{name} can be read back; if it is a secret, use `quil app secret set {app} {name}`");

        async Task<List<VariableView>> ListAsync(string name) =>
        [
            .. (await admin.CallAsync(AppVariableRoutes.List.With(AppRoutes.App, name), cancel)).Items
                .Where(static one => one.IsRemoved is null),
        ];
    }

    /// <summary>No message repeats an argument, which may be a secret after all.</summary>
    Dictionary<string, VariableSetting> SettingsIn(ParseResult parsed)
    {
        var set = new Dictionary<string, VariableSetting>();
        foreach (var pair in parsed.GetValue(_set) ?? [])
        {
            if (pair.Split('=', 2) is not [var name, var value] || !ManifestRules.IsIdentifier(name.Trim()))
            {
                throw new CliException(ExitCode.Usage, "Usage", "--set takes NAME=VALUE, with a name of "
                    + ManifestRules.Identifier, "quote a value that has spaces");
            }
            set[name.Trim()] = new(value, parsed.GetValue(_build) ? true : null) { IsPlain = true };
        }
        return set.Count > 0 || !parsed.GetValue(_build) ? set
            : throw new CliException(ExitCode.Usage, "Usage", "--build needs --set");
    }
}
