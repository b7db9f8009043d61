namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the versions of an app keep in its volume, and what a rollout does to that.</summary>
static class VolumeRules
{
    public const long LimitMin = 1 << 20, LimitMax = 1L << 40;

    /// <summary>The app's database, relative to the volume's root.</summary>
    public const string DatabaseFile = "data/app.db";

    public static long LimitOf(AppManifest manifest) => manifest.Limits.VolumeBytes ?? VolumeState.DefaultBytesMax;

    /// <summary>The folders that a generation with a volume mounts.</summary>
    public static IReadOnlyList<string> PathsOf(AppProcess process)
    {
        var named = process.Volumes ?? [];
        return VolumeFolders.Normalize(process.HasDatabase ? named.Append(ProcessSpec.DataPath) : named) ?? [];
    }

    /// <summary>Those folders, and the paths in the volume that its services mount.</summary>
    public static IReadOnlyList<string> KeptPathsOf(AppProcess process)
        => [.. PathsOf(process), .. process.Stack?.KeptPaths().Select(path => $"/{path}") ?? []];

    /// <summary>A database that has moved into the volume stays there for every version.</summary>
    /// <param name="log">Null if the app has no history yet.</param>
    public static bool NeedsVolume(AppProcess process, DatabaseRow? log)
        => process.HasVolumes || (process.HasDatabase && log?.Head.Image.IsVolume == true);

    /// <summary>Whether a candidate's changes stay out of the log until the switch: if they migrate a database,
    /// are a <see cref="Maintenance"/>, or move a database or an instance's files into the volume.</summary>
    public static bool HoldsChanges(ProcessPlan plan, AppProcess next, DatabaseRow? log)
        => (next.HasDatabase && plan.Live?.Version != plan.Rollout!.Generation.Version)
            || plan.Rollout!.Maintenance is not null
            || plan.Rollout.TakesFiles is not null || plan.Live is { HasLog: true, HasVolume: false }
            || log?.Head.Image is { IsVolume: false, PageCount: > 0 };

    /// <summary>What the user is told when a rollout begins.</summary>
    /// <param name="kept">The folders that the live generation mounts.</param>
    public static IEnumerable<string> Notes(IReadOnlyList<string> kept, AppManifest next, DatabaseRow? log)
    {
        var paths = NeedsVolume(next.Process!, log) ? KeptPathsOf(next.Process!) : [];
        foreach (var dropped in kept.Where(path => !VolumeFolders.Covers(paths, path)))
            yield return $"this version does not keep {dropped}; its files stay in the volume for a version that does";
        if (paths.Count > 0 && log?.Head.Image is { IsVolume: false, PageCount: > 0 })
            yield return $"the database now lies in the volume, as /{DatabaseFile}, also after a rollback";
        if (paths.Count == 0 && next.Process!.Stack is null && next.Limits.VolumeBytes is not null)
            yield return "limits.volume has no effect, and no files are kept; add `volume = \"/data\"` to app.conf";
    }

    /// <returns>Null below 80% of the limits.</returns>
    public static string? SizeWarning(VolumeState state, long limit)
    {
        if (state.Bytes >= limit * 0.8)
            return $"the volume has {state.Bytes >> 20} of {limit >> 20} MiB; delete files, or raise limits.volume";
        return state.Files < VolumeState.FilesMax * 0.8 ? null
            : $"the volume has {state.Files} of at most {VolumeState.FilesMax} files; delete some";
    }

    public static string HiddenNote(IEnumerable<string> files)
        => $"the volume hides these files of the new version: {string.Join(", ", files.Select(AppPaths.Quote))}; "
            + "ship them in another folder, and copy them in the release command";

    /// <summary>Begins the note on a shipped file that the app has changed or created too.</summary>
    public const string OwnFile = "the volume keeps its own ";

    /// <summary>The error if the volume's own files would hide those that it should take from an instance.</summary>
    public static string HasFolder(string path) => $"the volume has {path} from an earlier version, so it cannot take "
        + "the files that the running one has there; first end those with `quil app restart NAME --discard-files`";

    /// <summary>An interrupted <c>initdb</c> leaves a folder on which its server never starts.</summary>
    public static string FirstDeployHint(ProcessPlan plan, DatabaseRow? log)
        => plan is { Live: null, Rollout: { Generation.HasStack: true, Step: > RolloutStep.Stopping } } && log != null
            ? $"; `quil app run {log.App}` runs a setup command; if a service has left half-initialized data, "
                + $"`quil app rm {log.App} --with-data` deletes the app and all that its volume holds"
            : "";

    /// <summary>What to add to the error of a failed rollout; empty unless it has changed the volume.</summary>
    public static string UndoHint(Rollout rollout, DatabaseRow? log) => log?.Head.Sequence > rollout.VolumeBefore
        ? "; its changes to the volume are kept, and "
            + $"`quil app volume restore {log.App} --at position:{rollout.VolumeBefore}` undoes them and later ones"
        : "";
}
