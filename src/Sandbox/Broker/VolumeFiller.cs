using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Copies the files of an image or a project into a volume. It writes through the mount, because other
/// services may be running on that. Files are staged in the node's folder and then renamed, so that a copy which a
/// failover interrupts is either repeated or completed.</summary>
/// <remarks>Staging follows links, so no sandbox may mount the node's folder.</remarks>
[SupportedOSPlatform("linux")]
sealed class VolumeFiller(ConfinedTree volume, ContainerPlan plan)
{
    public const string Staged = "staged";

    readonly FileRights _ofRoot = plan.Ids.Rights(0, 0, ConfinedTree.FolderMode);
    readonly FileRights _ofUser = plan.Ids.Rights(plan.User.Id, plan.User.Group, ConfinedTree.FolderMode);

    public static bool IsEmpty(PinnedPath folder) => !Directory.EnumerateFileSystemEntries(folder.Path).Any();

    /// <summary>Gives an empty folder the image's files and owners.</summary>
    /// <param name="image">What the image has at the mount point, if anything.</param>
    /// <param name="taken">The folder with what an earlier sandbox has written there; null for none.</param>
    /// <param name="verify">Is called before anything is copied from the image.</param>
    public void Seed(ServiceMount mount, PinnedPath? image, string? taken, Action verify)
    {
        var source = mount.Source!;
        using var target = volume.Ensure(source, _ofRoot);
        var seed = $"seed-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)))}";
        Complete(seed, target);
        if (!target.IsDirectory || !IsEmpty(target))
        {
            if (taken is not null)
                throw new IOException(VolumeRules.HasFolder(mount.Path));
            return;
        }
        var ships = image is { IsDirectory: true } && !IsEmpty(image);
        if (!ships && taken is null)
        {
            // Another service may have been run to choose the owner.
            if (image is { IsDirectory: true } && target.Rights == _ofRoot)
                target.Rights = image.Rights;
            return;
        }
        using var staging = OpenStaging(volume, _ofRoot);
        if (ships)
        {
            verify();
            SystemTool.Run(["/bin/cp", "-aT", $"{image!.Path}/.", $"{staging.Path}/{Staged}"]);
        }
        if (taken is not null)
        {
            // A volume takes no device files, which is how an overlay marks deleted files.
            SystemTool.Run(["/usr/bin/find", taken, "-type", "c", "-delete"]);
            SystemTool.Run(["/bin/cp", "-aT", "--remove-destination", taken, $"{staging.Path}/{Staged}"]);
        }
        staging.Move(Staged, staging, seed);
        Complete(seed, target);
    }

    /// <summary>Creates a bind, or brings it up to date with the project.</summary>
    public void Update(ServiceMount bind, Action<string> note)
    {
        // Root can write anyway, and other services expect the owner that a developer's files usually have.
        var rights = plan.User.Id != 0 && !bind.IsReadOnly ? _ofUser
            : plan.Ids.Rights(IdRange.AppId, IdRange.AppId, ConfinedTree.FolderMode);
        using var staging = OpenStaging(volume, _ofRoot);
        var unpacked = plan.Archives.GetValueOrDefault(bind.Path);
        new BindUpdate(volume, staging, bind.Source!, plan.Binds, rights, note).Run(bind.Archive?.Sha256,
            unpacked is null ? null : $"{unpacked}/{ServiceMount.Content}", () => TreeCheck.RequireIntact(unpacked!));
        if (bind.Archive is not null)
            return;
        using var folder = volume.Ensure(bind.Source!, _ofRoot);
        if (!bind.IsReadOnly && folder.IsDirectory && folder.Rights == _ofRoot && IsEmpty(folder))
            folder.Rights = _ofUser;
    }

    public static PinnedPath OpenStaging(ConfinedTree volume, FileRights rights)
    {
        var folder = volume.Ensure(ServiceRules.NodeFolder, rights);
        Delete(folder, Staged);
        return folder;
    }

    static void Delete(PinnedPath folder, string name) => SystemTool.Run(["/bin/rm", "-rf", $"{folder.Path}/{name}"]);

    /// <summary>The folder itself stays, since another service may have mounted it already.</summary>
    void Complete(string seed, PinnedPath target)
    {
        using var copy = volume.Find($"{ServiceRules.NodeFolder}/{seed}");
        if (copy is null)
            return;
        foreach (var name in Names(copy).Except(Names(target)))
            copy.Move(name, target, name);
        target.Rights = copy.Rights;
        using var staging = volume.Require(ServiceRules.NodeFolder);
        Delete(staging, seed);

        static IEnumerable<string> Names(PinnedPath folder)
            => Directory.GetFileSystemEntries(folder.Path).Select(path => Path.GetFileName(path));
    }
}
