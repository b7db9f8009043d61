using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What an instance, a service and a standby do before a start.</summary>
static class Preparation
{
    /// <returns>Why this machine cannot run the version, with the remedy; otherwise null.</returns>
    public static async Task<string?> FindProblemAsync(this ProcessPorts ports, AppProcess process)
        => RuntimeMatch.Problem(process, await ports.Sandbox.SupportAsync(Background.Stopping))
            ?? (process.Stack is null ? null : await ports.Sandbox.FindNetworkProblemAsync(Background.Stopping));

    /// <summary>Whether the app's own image runs as under Docker here.</summary>
    public static async Task<bool> RunsContainerAsync(this ProcessPorts ports, AppProcess process)
        => process.WantsContainer && (await ports.Sandbox.SupportAsync(Background.Stopping)).ContainerProblem is null;

    public static async Task UnpackAsync(this ProcessPorts ports, AppProcess process)
    {
        await ports.UnpackAsync(process.Archives, keepsOwners: await ports.RunsContainerAsync(process));
        foreach (var service in process.Stack?.Services ?? [])
            await ports.UnpackAsync(service);
    }

    public static async Task UnpackAsync(this ProcessPorts ports, StackService service)
    {
        await ports.UnpackAsync(service.Archives, keepsOwners: true);
        foreach (var mount in service.Mounts.Where(one => one.Archive is not null))
        {
            await (mount.Kind == MountKind.Project
                ? ports.Sandbox.UnpackBoundAsync(mount.Archive!, ports.Archives, Background.Stopping)
                : ports.Sandbox.UnpackAsync(mount.Archive!, ports.Archives, Background.Stopping));
        }
    }

    static async Task UnpackAsync(this ProcessPorts ports, IEnumerable<AppFile> archives, bool keepsOwners)
    {
        foreach (var archive in archives)
        {
            await (keepsOwners ? ports.Sandbox.UnpackImageAsync(archive, ports.Archives, Background.Stopping)
                : ports.Sandbox.UnpackAsync(archive, ports.Archives, Background.Stopping));
        }
    }
}
