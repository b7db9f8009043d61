namespace QuilActors.Protocols.Services.Apps;

/// <summary>Lets builds and local deploys of one app take turns, with the flags of whichever was last.</summary>
static class BuildChoices
{
    const string FileFlag = BuildFlags.File + "=";

    /// <summary>The new version records its flags, so those that are kept for builds must not override them.</summary>
    public static void OnLocalDeploy(TableTransaction tx, AppManifest next)
    {
        if (AppSource.Find(tx, next.Name) is not { Flags: [_, ..] } source)
            return;
        var flags = source.Flags.Where(static one => IsFile(one) || !BuildFlags.IsRecorded(one));
        var files = FolderFlagOf(flags) is { } folder && source.ComposeFile is null
            ? next.Process?.Stack?.Choices?.Files.Select(file => folder + file) : null;
        (source with { Flags = BuildFlags.Merge(flags, [.. files ?? []]) }).Save(tx);
    }

    /// <summary>Those of the live version, unless a token has made them.</summary>
    public static ComposeChoices TrustedOf(TableTransaction tx, string name) => AppRows.Find(tx, name) is { } app
        && AppRows.Manifest(tx, app).Process?.Stack?.Choices is { IsFromToken: false } trusted ? trusted : new();

    /// <summary>A local deploy may have taken passwords from a shell or a file that builds lack. A default or a
    /// generated value must not replace them unnoticed.</summary>
    public static void RequireSameVariables(TableTransaction tx, BuildRow build, AppManifest next)
    {
        if (next.Process is not { IsCompose: true, Stack: { } stack } || build.Flags.Contains(BuildFlags.Force)
            || AppRows.Find(tx, build.App) is not { } app
            || AppRows.Version(tx, app.Serial, app.Version).Commit is not null
            || BuildRows.OfLiveVersion(tx, app) is not null)
            return;
        var changed =
            from had in AppRows.WholeManifest(tx, app).Process?.Stack?.Services ?? []
            join service in stack.Services on had.Name equals service.Name
            from variable in had.Environment.Except(service.Environment)
            select variable.Key;
        if (string.Join(", ", changed.Distinct()) is [_, ..] names)
        {
            throw new Refusal(Refusal.Invalid, $"this build would change {names}, which a local deploy has set; store "
                + $"its variables with `quil app source {build.App} --env-file FILE`, or confirm the change with "
                + $"`quil app builds repeat {build.App} {build.Number} --force`");
        }
    }

    /// <summary>A build's Compose choices count as an administrator's if they are exactly what one has asked for.
    /// </summary>
    public static AppManifest Vouch(TableTransaction tx, BuildRow build, AppManifest next)
    {
        if (next.Process is not { Stack: { Choices: { IsFromToken: true } sent } stack } process)
            return next;
        var source = AppSource.Require(tx, build.App);
        var owner = source.Preview is { } mark ? AppSource.Require(tx, mark.Parent) : source;
        var isReset = build.IsByAdmin && build.Flags.Contains(BuildFlags.Reset);
        var live = isReset ? new() : TrustedOf(tx, owner.App);
        var asked = build.IsByAdmin ? BuildFlags.Of(owner, build) : owner.Flags;
        if (owner.ComposeFile is { } file)
            asked = [$"{FileFlag}{file}", .. asked];
        var folder = FolderFlagOf(asked) ?? FileFlag;
        var expected = BuildFlags.Merge(BuildFlags.Of(live), asked).Where(BuildFlags.IsRecorded)
            .Select(one => one.Replace(folder, FileFlag, StringComparison.Ordinal));
        if (!ByName(expected).SequenceEqual(ByName(BuildFlags.Of(sent))) || sent.EnvFiles.Except(live.EnvFiles).Any()
            || (sent.SkipsBuild && !asked.Contains(BuildFlags.NoBuild)))
            return next;
        // The next local deploy still needs the files that the build did without.
        sent = sent with { IsFromToken = false, EnvFiles = source == owner ? live.EnvFiles : sent.EnvFiles };
        return next with { Process = process with { Stack = stack with { Choices = sent } } };
    }

    static bool IsFile(string flag) => BuildFlags.NameOf(flag) == BuildFlags.File;

    /// <summary>Such as <c>--file=deploy/</c>. A version records its files relative to the first one's folder.
    /// </summary>
    static string? FolderFlagOf(IEnumerable<string> flags) => flags.FirstOrDefault(IsFile) is { } first
        ? first[..Math.Max(FileFlag.Length, first.LastIndexOf('/') + 1)] : null;

    static IEnumerable<string> ByName(IEnumerable<string> flags)
        => flags.OrderBy(BuildFlags.NameOf, StringComparer.Ordinal);
}
