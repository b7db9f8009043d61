using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>A volume at /app. It gets each version's files, except those that the app has changed or created. Installed
/// packages stay outside, since they are large, and hold no data.</summary>
[SupportedOSPlatform("linux")]
sealed class AppFolder : IDisposable
{
    static readonly string[] Packages = ["node_modules", ".venv", ".next"];
    static readonly string Source = VolumeMount.At(ProcessSpec.AppPath).Folder;

    readonly LaunchPlan _plan;
    readonly PinnedPath _shipped;

    /// <summary>Create it before the volume's mount hides the version's files.</summary>
    public AppFolder(LaunchPlan plan)
    {
        using var layers = PinnedPath.Of(LaunchPlan.Merged);
        (_plan, _shipped) = (plan, new ConfinedTree(layers, followsLinks: false).Require(plan.AppInLayers));
    }

    IEnumerable<string> ShippedPackages => Packages.Where(
        name => new DirectoryInfo($"{_shipped.Path}/{name}") is { Exists: true, LinkTarget: null });

    public void Update(Action<string> note)
    {
        if (_plan.App is not { Updates: true } version)
            return;
        using var root = PinnedPath.Of(_plan.VolumeRoot!);
        var (volume, rights) = (new ConfinedTree(root, followsLinks: false), _shipped.Rights);
        using var folder = volume.Ensure(Source, rights);
        if (VolumeFiller.IsEmpty(folder))
            folder.Rights = rights;
        using var staging = VolumeFiller.OpenStaging(volume, rights);
        new BindUpdate(volume, staging, Source, new(version.DeployedAt, Ignored: ""), rights, note)
        {
            SparesChanges = true,
            Omitted = [.. ShippedPackages.Select(static name => $"{Source}/{name}")],
        }.Run(version.Content, _shipped.Location, () => _plan.RequireIntact(_plan.AppInLayers));
    }

    /// <param name="mounted">Where the volume's folder is mounted now.</param>
    public void MountPackages(string mounted)
    {
        using var app = PinnedPath.Of(mounted);
        foreach (var name in ShippedPackages)
        {
            using var source = new ConfinedTree(_shipped, followsLinks: false).Require(name);
            using var target = new ConfinedTree(app, followsLinks: false).Ensure(name, _shipped.Rights);
            source.MountAt(target).Dispose();
        }
    }

    public void Dispose() => _shipped.Dispose();
}
