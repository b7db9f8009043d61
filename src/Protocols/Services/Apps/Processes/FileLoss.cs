namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a planned change does to the files that an app's instances have outside their volumes.</summary>
/// <param name="live">The app as it runs now.</param>
sealed class FileLoss(DeployedApp live)
{
    AppProcess Process => live.Manifest.Process!;

    /// <summary>Whether a stopped instance's machine keeps its files, since its version may start there again.
    /// </summary>
    public static bool MayResume(ProcessPlan? plan, AppInstance stopped)
        => plan is not null && stopped.Generation == plan.Live && (plan.Rollout is not null || plan.Instances.Exists(
            one => one.IsExclusive || (one.Id != stopped.Id && one.Member == stopped.Member && Replaces(one, stopped)
                && one is { Goal: not InstanceGoal.Stop, State: InstanceState.Pending or InstanceState.Prepared })));

    public static bool Replaces(AppInstance next, AppInstance stopped)
        => (next.Generation, next.Name) == (stopped.Generation, stopped.Name);

    /// <summary>The folders of the next version's volume that can start with an instance's files.</summary>
    public List<string> NewFolders(AppProcess? next) => next is null || !Process.HasOwnCode ? [] :
    [
        .. ImageStack.VolumesOf(next).Except(VolumeRules.PathsOf(Process))
            // That folder belongs to the database's working copy.
            .Where(path => !Process.HasDatabase || !VolumeFolders.Covers([ProcessSpec.DataPath], path)),
    ];

    /// <summary>Whether a rollout discards the folder. A service that keeps its settings also keeps its files.
    /// </summary>
    /// <param name="next">Null if the version stays. The services of a draft count as unchanged.</param>
    /// <param name="secrets">Those after the change.</param>
    public bool IsLostInRollout(WrittenFolder folder, AppManifest? next, IReadOnlyDictionary<string, string> secrets)
    {
        if (Process.Stack?.Find(folder.Service ?? "") is not { } service
            || (next ?? live.Manifest).Process?.Stack?.Find(service.Name) is not { } successor)
            return true;
        // These have the version or the commit among their variables.
        var isOwn = service.IsApp || (service.Name == Process.Stack.Web?.Service
            && service.Reference.StartsWith(StackService.BuiltPrefix, StringComparison.Ordinal));
        return (next is not null && isOwn) || (next?.Process!.IsBuilt() != false
            && FingerprintOf(service, live.Manifest, live.Secrets)
                != FingerprintOf(successor, next ?? live.Manifest, secrets));
    }

    /// <summary>Whether these counts stop the instance that has the folder.</summary>
    public bool IsLostInScaling(WrittenFolder folder, IReadOnlyDictionary<string, int> counts)
        => live.Plan!.Find(folder.Instance) is { } instance && instance.Number > ProcessRules.CountOf(
            instance.Type, live.Plan with { Scale = live.Plan.Scale.SetItems(counts) }, Process);

    /// <summary>The first half of a refusal.</summary>
    public string Describe(IEnumerable<WrittenFolder> lost) => $"the files that '{live.Name}' has written in "
        + string.Join(", ", DiscardedFiles.Outermost(lost).Select(one
            => $"{one.Path}{(one.Service is null ? "" : $" of {one.Service}")} (such as {one.Example})"));

    /// <summary>How to keep these folders, as a phrase that follows "to keep them,".</summary>
    public string RemedyFor(IReadOnlyList<WrittenFolder> lost, FlagAdvice advice)
    {
        if (lost.Select(static one => one.Service).OfType<string>().FirstOrDefault() is { } service)
        {
            return $"copy them out with `quil app run {live.Name} --service {service}` and tar, "
                + "and import them into a new volume";
        }
        var paths = lost.Select(one => DiscardedFiles.VolumeFor(one.Path, Process)).Distinct().ToList();
        return paths.Contains(null) || NewFolders(Process with { Volumes = paths! }).Count < paths.Count
            ? "export them through the app, and let it write to a folder that `volume` names"
            : $"deploy one instance with {string.Join(' ', paths.Select(path => advice.Flag("--volume", path)))}, "
                + "which takes them along";
    }

    /// <summary>Only the registry fills in the grant.</summary>
    static string FingerprintOf(StackService service, AppManifest manifest, IReadOnlyDictionary<string, string> secrets)
        => ServiceSpecs.FingerprintOf(service with { Grant = null }, manifest, secrets);
}
