namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides how an app of one image runs, whatever the image's source: as a stack if it keeps folders, and
/// otherwise as instances that need no volume.</summary>
static class ImageStack
{
    /// <param name="process">With <c>volume = off</c>, its image declares no folders.</param>
    /// <param name="reference">The image as the user named it.</param>
    /// <param name="image">As it was built; null in a draft.</param>
    /// <param name="live">Null for a new app. A stack stays one for as long as it can.</param>
    /// <exception cref="Refusal">The live stack keeps folders, and no stack can have these settings.</exception>
    public static AppProcess Arrange(AppProcess process, string reference, ImageConfig? image, AppProcess? live)
    {
        var service = live?.Stack?.Find(AppProcess.WebType) is { IsApp: true } own ? own : null;
        var declared = DeclaredBy(process.Image);
        if (process.Volumes?.Contains(ProcessSpec.AppPath) == true)
            throw Input.Wrong($"the volume {ProcessSpec.AppPath} of an image", VolumeFolders.DataOnly);
        var isBesideServices = process.MayRollCode && declared is [] && service is not { Mounts: [_, ..] };
        if (process is { HasDatabase: false, Instances: null or <= 1 } && !isBesideServices)
        {
            return service is not null || process.HasVolumes || declared is [_, ..]
                ? Of(process with { Image = image }, reference) : process with { ImageReference = reference };
        }
        if (service is { Mounts: [var kept, ..] })
        {
            throw new Refusal(Refusal.Invalid, $"the app keeps {kept.Path} as a stack, which has one instance, and "
                + "volumes instead of `database`; remove that setting, or deploy under another --name");
        }
        // Several instances cannot share a folder, so the deploy warns of each.
        var added = declared.Where(path => process.HasDatabase
            && VolumeFolders.BrokenRule(path, process with { ImageReference = reference }) is null);
        return process with
        {
            ImageReference = reference,
            Volumes = VolumeFolders.Normalize([.. process.Volumes ?? [], .. added]),
        };
    }

    /// <summary>Gives an archive the plain layout if only its VOLUME needs a volume, and no member has one. That
    /// layout needs neither FUSE nor subordinate ids.</summary>
    /// <param name="mayRun">Whether some member can run an app with these volumes.</param>
    public static async Task<AppManifest> ResolveAsync(
        ProcessBuild build, AppProcess? live, Func<AppProcess, Task<bool>> mayRun,
        Func<ProcessBuild, AppManifest> resolve)
    {
        var manifest = resolve(build);
        return build is { ArchiveName: not null, ImageReference: null } && manifest.Process!.HasVolumes
            && live?.HasVolumes != true
            && resolve(build with { ArchiveName = null }) is { Process.HasVolumes: false } plain
            && !await mayRun(manifest.Process) ? plain : manifest;
    }

    /// <summary>Whether it runs an archive plainly: its user owns root's files, and no VOLUME is kept.</summary>
    public static bool HasPlainLayout(AppProcess? live) => live is { Image: not null, ImageReference: null };

    static IReadOnlyList<string> DeclaredBy(ImageConfig? image) => VolumeFolders.Normalize(
        (image?.Volumes ?? []).Select(static path => $"/{path.TrimStart('/')}")
            .Where(static path => !ServiceRules.IsKernelPath(path))) ?? [];

    static AppProcess Of(AppProcess process, string reference)
    {
        var others = AddOns.In(process).ToList();
        var web = new StackService(AppProcess.WebType, reference)
        {
            IsApp = true,
            StopGrace = process.StopTime ?? AppProcess.DefaultStopTime,
            Image = process.Image,
            Archives = process.Archives,
            Entrypoint = process.Web is { } line ? AppProcess.Shell(line) : null,
            Mounts = [.. (process.Volumes ?? []).Union(DeclaredBy(process.Image)).Select(MountOf)],
            DependsOn = others.ConvertAll(static one => new ServiceDependency(one.Name, DependencyCondition.Healthy)),
        };
        if (process.Release is { } release)
        {
            others.Add(web with
            {
                Name = AppProcess.ReleaseType,
                Entrypoint = AppProcess.Shell(release),
                Health = new([]),
                Restart = RestartPolicy.No,
            });
            web = web with { DependsOn = [new(AppProcess.ReleaseType, DependencyCondition.Completed)] };
        }
        var stack = new AppStack([web, .. others]) { Web = new(web.Name, process.Port) };
        return process with { Stack = stack, Web = null, Release = null, Image = null, Archives = [], Volumes = null };
    }

    /// <summary>The folders that an app's own code keeps, whether or not it was turned into a stack.</summary>
    public static IEnumerable<string> VolumesOf(AppProcess? process)
        => process?.Stack?.Find(AppProcess.WebType) is { IsApp: true } web
            ? web.Mounts.Select(static one => one.Path).Where(path => VolumeFolders.BrokenRule(path, process) is null)
            : process?.Volumes ?? [];

    /// <summary>A folder has the same place in the volume as for an app that is no stack.</summary>
    static ServiceMount MountOf(string path) => new(MountKind.Volume, path) { Source = path.TrimStart('/') };
}
