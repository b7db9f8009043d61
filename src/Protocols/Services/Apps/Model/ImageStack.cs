using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns an app of one image into a stack, so that the image runs as under Docker.</summary>
static class ImageStack
{
    /// <param name="reference">The image as the user named it.</param>
    /// <exception cref="Refusal">The app has a setting that no stack can have.</exception>
    public static AppProcess Of(AppProcess process, string reference)
    {
        if (process.HasDatabase || process.Instances > 1)
        {
            throw new Refusal(Refusal.Invalid, $"{reference} would run as a stack, which has one instance, and volumes "
                + "instead of `database`; for either, deploy the file that `docker save` writes");
        }
        var others = AddOns.In(process).ToList();
        var declared = VolumeFolders.Normalize(process.Image?.Volumes?.Select(static path => $"/{path}") ?? []);
        var web = new StackService(AppProcess.WebType, reference)
        {
            IsApp = true,
            Image = process.Image,
            Archives = process.Archives,
            Entrypoint = process.Web is { } line ? AppProcess.Shell(line) : null,
            Mounts = [.. (process.Volumes ?? []).Union(declared ?? []).Select(MountOf)],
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
