using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Tells, for each variable of an app, what gets it and whether it is in effect. It shows no secret.</summary>
sealed partial class VariableSurvey(TableTransaction tx, string name)
{
    public const string Listed = "listed", BuildOnly = "build-only", AppOnly = "app-only", Separate = "separate";
    public const string Generated = "generated";

    readonly AppRow? _app = AppRows.Find(tx, name);
    readonly AppSource _source = AppSource.Find(tx, name) ?? new(name, "");

    AppManifest? Live => _app is null ? null : field ??= AppRows.WholeManifest(tx, _app);

    AppVersionRow Version => field ??= AppRows.Version(tx, _app!.Serial, _app.Version);

    AppStack? Compose => Live?.Process is { IsCompose: true } process ? process.Stack : null;

    BuildRow? LiveBuild => _app is null ? null : BuildRows.OfLiveVersion(tx, _app);

    bool IsBuiltOnMember
        => _app is not null && (Version is not { Commit: null, Origin: null } || LiveBuild is not null);

    public VariablesView Describe()
    {
        var (list, secrets) = (VariableList.Of(tx, name), _app is null ? [] : AppSecrets.Of(tx, _app));
        var names = list.Entries.Keys.Union(secrets.Keys).Union(_source.Variables.Keys);
        var items = names
            .Select(one => ViewOf(one, list.Entries.GetValueOrDefault(one), secrets.GetValueOrDefault(one)))
            .Where(static one => one.IsRemoved is null || one.IsPending || one.NeedsBuild).ToList();
        items.AddRange(GeneratedNames().Except(items.Select(static one => one.Name))
            .Select(static one => new VariableView(one, Generated, ForApp: true, ForBuilds: false)).ToList());
        return new([.. items.OrderBy(static one => one.Name, StringComparer.Ordinal)],
            items.Exists(static one => one.NeedsBuild), RepeatableBuild());
    }

    /// <summary>The only secrets that are shown are those that the platform has chosen, since nobody else could know
    /// them.</summary>
    public string? Reveal(string variable) => Describe().Items.FirstOrDefault(one => one.Name == variable) switch
    {
        { Kind: Generated } => GeneratedVariables.ValueOf(variable, _source.Seed, null),
        var other => other?.Value,
    };

    /// <summary>Says what a change has not reached yet, and how it gets there.</summary>
    public IEnumerable<string> NotesOn(IReadOnlyDictionary<string, ListedVariable> changes)
    {
        if (_app is null)
        {
            yield return $"'{name}' has not been deployed yet; it gets its variables with its first deploy";
            yield break;
        }
        var remedy = RepeatableBuild() is { } build ? $"`quil app builds repeat {name} {build}` deploys it again"
            : IsBuiltOnMember || Compose is null ? "push or deploy it again" : "deploy it again with --remote";
        if (Names(static one => one.Value.IsPending) is [_, ..] pending)
            yield return $"the app gets the change of {pending} with its next deploy; {remedy}";
        if (Names(one => !one.Value.IsPending && NeedsBuild(one.Key, one.Value)) is [_, ..] stale)
            yield return $"the live version was built before the change of {stale}, which needs a build; {remedy}";
        if (Names(one => one.Value.Value is not null && _source.Variables.ContainsKey(one.Key)) is [_, ..] split)
            yield return $"build steps keep their own value of {split}; set it with --build or --no-build to end that";
        if (Names(one => one.Value.Value is null && _source.Variables.ContainsKey(one.Key)) is [_, ..] kept)
            yield return $"builds keep their own value of {kept}; `quil app source {name} --unset NAME` removes that";
        if (Names(one => one.Value.Value is not null && IsPlatformsOwn(one.Key)) is [_, ..] own)
            yield return $"the app does not get this {own}, because the platform chooses its port";

        string Names(Func<KeyValuePair<string, ListedVariable>, bool> matches)
            => string.Join(", ", changes.Where(matches).Select(static one => one.Key).Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\bSERVICE_(PASSWORD|USER|BASE64)_\w+", RegexOptions.ECMAScript)]
    private static partial Regex GeneratedName();

    VariableView ViewOf(string variable, ListedVariable? entry, string? secret)
    {
        var forBuilds = _source.Variables.GetValueOrDefault(variable);
        var isListed = entry?.Value is not null;
        var isLeaving = entry is { Value: null, IsPending: true };
        var kind = (isListed, forBuilds ?? entry?.Hidden, isLeaving ? null : secret) switch
        {
            (true, null, _) when entry!.IsByToken == true => AppOnly,
            (true, null, var running) when entry!.IsPending || running == entry.Value => Listed,
            (true, _, null) when !entry!.IsPending => BuildOnly,
            (false, null, null) => Listed,
            (false, not null, null) => BuildOnly,
            (false, null, not null) => AppOnly,
            _ => Separate,
        };
        var isForSteps = entry?.OfAdministrator() is { Value: not null, IsForBuilds: true };
        return new(variable, kind, kind != BuildOnly, forBuilds is not null || isForSteps)
        {
            // A deploy token may have replaced it with a secret.
            Value = entry is { IsPlain: true } && (entry.IsPending || entry.Value == secret) ? entry.Value : null,
            IsPending = entry?.IsPending == true,
            NeedsBuild = entry is not null && NeedsBuild(variable, entry),
            IsRemoved = kind == Listed && !isListed ? true : null,
            OverriddenBy = IsPlatformsOwn(variable) ? "the platform" : isListed ? null
                : OverrideOf(variable, forBuilds, secret),
        };
    }

    bool IsPlatformsOwn(string variable) => variable == "PORT" && Live?.Process is { IsCompose: false };

    bool NeedsBuild(string variable, ListedVariable entry)
    {
        if (_app is null || entry.Changed < (Version.VariablesRead ?? Version.ManifestId))
            return false;
        if (entry.Value is not null && Compose?.References?.Complete.Contains(variable) == true)
            return false;
        // Without a record of its references, a stack may have one to any variable.
        var isReferenced = Compose is { } stack && (stack.Choices?.Referenced is not { } names
            || names.Contains(variable)
            || (names.Contains(ComposeChoices.AllVariables) && (stack.Services.Count > 1 || entry.Value is null)));
        return isReferenced || (entry.IsForBuilds && IsBuiltOnMember);
    }

    string? OverrideOf(string variable, string? forBuilds, string? secret)
    {
        if (secret is not null)
        {
            return forBuilds is null && Compose?.Choices?.Referenced?.Contains(variable) == true
                ? "the Compose file, whose references do not get it" : null;
        }
        if (forBuilds is null)
            return null;
        if (Live?.Vars.GetValueOrDefault(variable, forBuilds) is { } own && own != forBuilds)
            return "app.conf";
        if (Live?.Process?.ImageReference == "Dockerfile")
            return "the Dockerfile, whose ARGs do not get it";
        var services = (Compose?.Services ?? [])
            .Where(one => one.Environment.GetValueOrDefault(variable, forBuilds) != forBuilds)
            .Select(static one => one.Name).ToList();
        return services is [] ? null
            : $"the project's files, in the {(services is [_] ? "service" : "services")} {string.Join(", ", services)}";
    }

    /// <summary>Those whose derived value the live version really has.</summary>
    IEnumerable<string> GeneratedNames()
    {
        if (Compose is not { } stack || _source.Seed == "")
            return [];
        var texts = stack.Services.SelectMany(static one => one.Environment.Values.Concat(one.Command ?? [])
            .Concat(one.Entrypoint ?? []).Concat(one.Files.Select(file => Utf8(file.Content)))).ToList();
        var mentions = string.Join(' ', stack.Services.SelectMany(static one => one.Environment.Keys)
            .Concat(stack.Choices?.Referenced ?? []).Append(_source.Compose));
        return GeneratedName().Matches(mentions).Select(static match => match.Value).Distinct().Where(variable
            => GeneratedVariables.ValueOf(variable, _source.Seed, null) is { } value
                && texts.Exists(text => text.Contains(value, StringComparison.Ordinal)));

        static string Utf8(byte[] bytes) => System.Text.Encoding.UTF8.GetString(bytes);
    }

    /// <summary>A newer build may have other code, and would undo a rollback.</summary>
    int? RepeatableBuild() => LiveBuild is { } build && new BuildQueue(tx).CanRepeat(build) ? build.Number : null;
}

/// <summary>An app's variables, without the values of secrets.</summary>
/// <param name="NeedsBuild">Whether the live version was built before a change that affects its build.</param>
/// <param name="Build">The build of the live version, if its source is kept so that it can be repeated.</param>
sealed record VariablesView(IReadOnlyList<VariableView> Items, bool NeedsBuild, int? Build);

/// <param name="Kind">listed: it overrides the project's files, and fills Compose references and the app's
/// environment. build-only and app-only: it was stored for only one of them. separate: they have different values.
/// generated: the platform chose it for a Compose template.</param>
/// <param name="ForApp">Whether the running app gets it.</param>
/// <param name="ForBuilds">Whether the steps of a build get it.</param>
sealed record VariableView(string Name, string Kind, bool ForApp, bool ForBuilds)
{
    /// <summary>Absent for a secret, and for a read-only token.</summary>
    public string? Value { get; init; }

    /// <summary>Whether the running app gets its last change only with the next deploy.</summary>
    public bool IsPending { get; init; }

    /// <summary>Whether the live version was built before its last change, and may contain the earlier value.
    /// </summary>
    public bool NeedsBuild { get; init; }

    /// <summary>Where the live version has another value.</summary>
    public string? OverriddenBy { get; init; }

    /// <summary>True if it was removed, but the live version still has it.</summary>
    public bool? IsRemoved { get; init; }
}
