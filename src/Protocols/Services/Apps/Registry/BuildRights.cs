namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a build may make live. Its dependencies run code, so even an administrator's build is limited by
/// <see cref="DeployTokenRules"/>, apart from what stays within the app.</summary>
static class BuildRights
{
    /// <summary>Checks a deploy, in its transaction.</summary>
    public static BuildRow Admit(TableTransaction tx, BuildClaim claim, AppManifest next)
    {
        var build = BuildRows.RequireHeld(tx, claim);
        if (next.Name != build.App || build.IsDryRun)
            throw new Refusal(Refusal.Denied, $"this build may not deploy '{next.Name}'");
        if (BuildRows.BaseOf(AppRows.Find(tx, build.App)) != build.Attempt!.Base)
        {
            throw new Refusal(
                AppCalls.RevisionChanged, $"'{build.App}' was deployed or rolled back during this build; build again");
        }
        if (Unapproved(tx, build, next) is [_, ..] gains)
        {
            throw new Refusal(Refusal.Denied, $"this version adds or changes {string.Join(", ", gains)}; an "
                + $"administrator allows that with `quil app approve {build.App} {build.Number}`");
        }
        BuildChoices.RequireSameVariables(tx, build, next);
        return build;
    }

    /// <summary>Records what <see cref="Admit"/> will refuse, since a refusal can write nothing.</summary>
    public static void Review(TableTransaction tx, BuildClaim claim, AppManifest next)
    {
        var build = BuildRows.RequireHeld(tx, claim);
        next = AppRegistry.Complete(tx, next);
        if (next.Name != build.App || Unapproved(tx, build, next) is [])
            return;
        if (next.Process is { Stack: { } stack } process)
            next = next with { Process = process with { Stack = stack.WithoutSecrets() } };
        tx.Put(BuildRows.WantedKey(build.App, build.Number), next);
        var gains = Gains(tx, build, next)
            .ToDictionary(setting => setting, setting => GainedRightsText.Of(next, setting));
        BuildRows.Save(tx, build with { Gains = gains });
    }

    /// <summary>An approved setting may go as far as in the manifest that was held.</summary>
    static List<string> Unapproved(TableTransaction tx, BuildRow build, AppManifest next)
    {
        var allowed = build.Approved is { } number && BuildRows.Find(tx, build.App, number)?.Gains is { } listed
            && tx.Get<AppManifest>(BuildRows.WantedKey(build.App, number)) is { } wanted
                ? listed.Keys.Except(Exceeded(wanted, next, listed.Keys)) : [];
        return [.. Gains(tx, build, next).Except(allowed)];
    }

    /// <summary>A new service is one gain, but may exceed what was held in any of its settings.</summary>
    static IEnumerable<string> Exceeded(AppManifest wanted, AppManifest next, IEnumerable<string> settings)
    {
        // A draft has no images yet.
        if (wanted.Process is { Stack: { } stack } process)
        {
            var services = stack.Services.Select(
                one => one with { Image = one.Image ?? next.Process?.Stack?.Find(one.Name)?.Image });
            wanted = wanted with { Process = process with { Stack = stack with { Services = [.. services] } } };
        }
        var beyond = DeployTokenRules.Gains(wanted, next).ToList();
        return settings.Where(key => beyond.Exists(one => $"{one}.".StartsWith($"{key}.", StringComparison.Ordinal)));
    }

    static IEnumerable<string> Gains(TableTransaction tx, BuildRow build, AppManifest next)
    {
        var gains = GainsOver(build.App);
        // An administrator has chosen a preview's outbound list, and the rest may be as in its parent.
        if (AppSource.Find(tx, build.App)?.Preview is { } mark)
        {
            var own = AppRows.Find(tx, build.App) is null ? null : gains.Select(PartOf).ToHashSet();
            gains = GainsOver(mark.Parent).Where(one => one != "outbound" && own?.Contains(PartOf(one)) != false);
        }
        return gains.Distinct().Where(setting => !(IsOpenToAdmin(build, setting)
            && (build.IsByAdmin || (build.IsByManager == true && DeployTokenRules.StaysInApp(setting)))));

        IEnumerable<string> GainsOver(string name) => DeployTokenRules.Gains(
            AppRows.Find(tx, name) is { } app ? AppRows.Manifest(tx, app) : DeployTokenRules.Nothing(name), next);
    }

    /// <summary>A service counts as a whole.</summary>
    static string PartOf(string setting) => string.Join('.', setting.Split('.').Take(2));

    static bool IsOpenToAdmin(BuildRow build, string setting)
        => setting is "process" or "database" or "volume" or "limits.volume" or "outbound" or "the web service"
            || setting == DeployTokenRules.LaxProcess
            || setting.Split('.') is ["services", _] or ["services", _, "volumes"]
            || (setting == "the image's USER" && build.Flags.Contains($"{BuildFlags.Build}=dockerfile"))
            || (setting == "http.public" && build.Flags.Contains(BuildFlags.Public));
}
