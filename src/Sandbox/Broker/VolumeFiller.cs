using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Copies the files of an image or a project into a volume. It writes through the mount, because other
/// services may be running on that. Files are staged in the node's folder and then renamed, so that a copy which a
/// failover interrupts is either repeated or completed.</summary>
[SupportedOSPlatform("linux")]
sealed class VolumeFiller(ConfinedTree volume, ContainerPlan plan)
{
    const string Staged = "staged", ShippedFile = "shipped.json";
    const string StagedPath = $"{ServiceRules.NodeFolder}/{Staged}";

    readonly FileRights _ofRoot = plan.Ids.Rights(0, 0, ConfinedTree.FolderMode);
    readonly FileRights _ofUser = plan.Ids.Rights(plan.User.Id, plan.User.Group, ConfinedTree.FolderMode);

    /// <summary>Gives an empty folder the image's files and owners.</summary>
    /// <param name="image">What the image has at the mount point, if anything.</param>
    public void Seed(string source, PinnedPath? image)
    {
        using var target = volume.Ensure(source, _ofRoot);
        var seed = $"seed-{HashOf(source)}";
        Complete(seed, target);
        if (image is not { IsDirectory: true } || !target.IsDirectory || !IsEmpty(target))
            return;
        if (IsEmpty(image))
        {
            // Another service may have been run to choose the owner.
            if (target.Rights == _ofRoot)
                target.Rights = image.Rights;
            return;
        }
        using var staging = OpenStaging();
        SystemTool.Run(["/bin/cp", "-aT", $"{image.Path}/.", $"{staging.Path}/{Staged}"]);
        staging.Move(Staged, staging, seed);
        Complete(seed, target);
    }

    /// <summary>Copies the project's files that differ from those of the last deploy. It deletes none.</summary>
    public void Update(string source, AppFile? archive)
    {
        if (archive is null)
        {
            volume.Ensure(source, _ofUser).Dispose();
            return;
        }
        // Hashes by path in the volume. That of a whole archive has a slash at the end.
        var shipped = ReadShipped();
        using var existing = volume.Find(source);
        if (existing is not null && shipped.GetValueOrDefault($"{source}/") == archive.Sha256)
            return;
        using var staging = OpenStaging();
        Visit(new($"{plan.Archives[archive.Sha256]}/{ServiceMount.Content}"), source);
        shipped[$"{source}/"] = archive.Sha256;
        File.WriteAllBytes($"{staging.Path}/{Staged}", BrokerChannel.Encode(shipped));
        staging.Move(Staged, staging, ShippedFile);

        void Visit(FileInfo entry, string path)
        {
            if (entry.LinkTarget is null && Directory.Exists(entry.FullName))
            {
                volume.Ensure(path, _ofUser with { Mode = (int)entry.UnixFileMode }).Dispose();
                foreach (var child in Directory.GetFileSystemEntries(entry.FullName))
                    Visit(new(child), $"{path}/{Path.GetFileName(child)}");
                return;
            }
            var hash = HashOf(entry);
            if (existing is null || shipped.GetValueOrDefault(path) != hash)
                Replace(path, entry, staging);
            shipped[path] = hash;
        }
    }

    static bool IsEmpty(PinnedPath folder) => !Directory.EnumerateFileSystemEntries(folder.Path).Any();

    static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    static string HashOf(FileInfo file)
    {
        if (file.LinkTarget is { } target)
            return HashOf(target);
        using var content = file.OpenRead();
        return $"{Convert.ToHexStringLower(SHA256.HashData(content))}-{(int)file.UnixFileMode}";
    }

    static void Delete(PinnedPath folder, string name) => SystemTool.Run(["/bin/rm", "-rf", $"{folder.Path}/{name}"]);

    PinnedPath OpenStaging()
    {
        var folder = volume.Ensure(ServiceRules.NodeFolder, _ofRoot);
        Delete(folder, Staged);
        return folder;
    }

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

    void Replace(string path, FileInfo file, PinnedPath staging)
    {
        using var parent = volume.Ensure(Path.GetDirectoryName(path)!, _ofUser);
        var (name, staged) = (Path.GetFileName(path), $"{staging.Path}/{Staged}");
        using var old = new FileInfo($"{parent.Path}/{name}").LinkTarget is null ? volume.Find(path) : null;
        var owner = (old ?? parent).Rights;
        // A bind of a file that the project did not have yet has left an empty folder.
        if (old is { IsDirectory: true } && IsEmpty(old))
            Directory.Delete($"{parent.Path}/{name}");
        if (file.LinkTarget is { } target)
        {
            File.CreateSymbolicLink(staged, target);
        }
        else
        {
            file.CopyTo(staged);
            using var copy = volume.Require(StagedPath);
            var isMountPoint = Array.Exists(plan.Mounts, mount => mount.Source == path);
            copy.Rights = (old is null && isMountPoint ? _ofUser : owner) with { Mode = (int)file.UnixFileMode };
        }
        staging.Move(Staged, parent, name);
    }

    Dictionary<string, string> ReadShipped()
    {
        const string path = $"{ServiceRules.NodeFolder}/{ShippedFile}";
        using var file = volume.Find(path);
        try
        {
            return file is not { IsFile: true } ? []
                : BrokerChannel.Decode<Dictionary<string, string>?>(File.ReadAllBytes(file.Path)) ?? [];
        }
        catch (JsonException)
        {
            throw new IOException($"the volume's {path} is damaged; import the volume without that file");
        }
    }
}
