using System.Runtime.Versioning;
using QuilActors.Crypto.Linux;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox;

/// <summary>Mounts volumes in the broker's namespace, from which sandboxes inherit them. The rest of the machine sees
/// only empty folders.</summary>
[SupportedOSPlatform("linux")]
static class VolumeMounter
{
    const int HiddenMax = 20;

    /// <summary>Blocks.</summary>
    /// <exception cref="Refusal">With the cause and the remedy.</exception>
    public static FuseMount Mount(SandboxSettings settings, BrokerProcess broker)
    {
        // The next node deletes this folder with those of the sandboxes.
        var folder = Path.Join(PreparedSandbox.ParentFolder(settings), $"volume-{Guid.NewGuid():N}");
        var access = new VolumeAccess(Enter(settings, broker), Inodes.RealPath(CreateFolder())!);
        try
        {
            // An ordinary user is root in the broker's namespace.
            var ids = new IdMap(Owner.App.User, (uint)(settings.Owner ?? 0), Count: 1);
            return new(broker.Mount(access.Root), ids, access, broker.Ended);
        }
        catch (IOException fault)
        {
            FileTree.Delete(folder);
            throw new Refusal(IVolumeFiles.Unsupported, Explain(fault));
        }

        string CreateFolder() => Directory.CreateDirectory(folder).FullName;
    }

    public static string Explain(IOException fault)
    {
        const int notFound = 2, denied = 13, noDriver = 19;
        const string container = $"a container needs `devices: [{FuseDevice.Path}]`, as in docker-compose.volumes.yml";
        var remedy = fault.HResult switch
        {
            notFound or noDriver => $"run `modprobe fuse` as root; {container}",
            denied => $"let the node's user open and mount {FuseDevice.Path}, whose mode is usually 0666",
            _ => $"{container}, and a systemd unit must not have PrivateDevices",
        };
        return $"volumes need FUSE, but this node {fault.Message}; {remedy}";
    }

    /// <summary>Fills the volume's new folders, mounts it if need be, and completes the sandbox's plan.</summary>
    public static async Task ProvideAsync(PreparedSandbox sandbox, CancellationToken cancel)
    {
        if (sandbox.Spec.Volume is not { } wanted)
            return;
        var volume = (VolumeFile)wanted.Volume;
        var isInStack = sandbox.Spec.Host is not null;
        var hasPlainProcesses = sandbox.Spec.Container is not { SharesVolume: false };
        var ids = isInStack || sandbox.Spec.Container is not null
            ? IdMap.Of(SubordinateIds.OfThisProcess.RangeFor(sandbox.Owner), hasPlainProcesses) : null;
        // Not cancelled, since the helper reads the sandbox's folders.
        var hidden = await volume.SeedAsync(new(sandbox.Seeds, wanted.OnHidden is null ? 0 : HiddenMax, isInStack));
        wanted.OnHidden?.Invoke(hidden);
        sandbox.Plan = sandbox.Plan with { VolumeRoot = (await volume.AccessAsync(ids).WaitAsync(cancel)).Root };
    }

    static string[] Enter(SandboxSettings settings, BrokerProcess broker) =>
    [
        settings.RequireProgram("nsenter"), $"--target={broker.Id}", "--mount",
        $"--pid=/proc/{broker.Id}/ns/pid_for_children",
        .. Environment.IsPrivilegedProcess ? [] : (string[])["--user", "--preserve-credentials"], "--",
    ];
}
