namespace QuilActors.Protocols.Services.Apps;

/// <summary>Lets builds and local deploys of one app take turns, with the flags of whichever was last.</summary>
static class BuildChoices
{
    /// <summary>The new version records its flags, so those that are kept for builds must not override them.</summary>
    public static void OnLocalDeploy(TableTransaction tx, string app)
    {
        if (AppSource.Find(tx, app) is { Flags: [_, ..] } source)
            (source with { Flags = [.. source.Flags.Where(static one => !BuildFlags.IsRecorded(one))] }).Save(tx);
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
        var live = !isReset && AppRows.Find(tx, owner.App) is { } app
            && AppRows.Manifest(tx, app).Process?.Stack?.Choices is { IsFromToken: false } trusted ? trusted : new();
        var asked = build.IsByAdmin ? BuildFlags.Of(owner, build) : owner.Flags;
        if (owner.ComposeFile is { } file)
            asked = [$"--file={file}", .. asked];
        var expected = BuildFlags.Merge(BuildFlags.Of(live), asked).Where(BuildFlags.IsRecorded)
            .Select(static one => one.Replace("=./", "=", StringComparison.Ordinal));
        if (!ByName(expected).SequenceEqual(ByName(BuildFlags.Of(sent))) || sent.EnvFiles.Except(live.EnvFiles).Any()
            || (sent.SkipsBuild && !asked.Contains(BuildFlags.NoBuild)))
            return next;
        // The next local deploy still needs the files that the build did without.
        sent = sent with { IsFromToken = false, EnvFiles = source == owner ? live.EnvFiles : sent.EnvFiles };
        return next with { Process = process with { Stack = stack with { Choices = sent } } };
    }

    static IEnumerable<string> ByName(IEnumerable<string> flags)
        => flags.OrderBy(BuildFlags.NameOf, StringComparer.Ordinal);
}
