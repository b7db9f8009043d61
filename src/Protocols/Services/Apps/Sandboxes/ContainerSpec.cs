using System.Collections.ObjectModel;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Runs an image as Docker does: with all users, the owners of its files, and mounts at any path.</summary>
sealed record ContainerSpec
{
    public const long DefaultSharedMemoryBytes = 64 << 20;

    /// <inheritdoc cref="ImageConfig.User"/>
    public string? User { get; init; }

    public string HostName { get; init; } = "app";

    public IReadOnlyDictionary<string, string> ExtraHosts { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Parents come first. Their sources lie in <see cref="ProcessSpec.Volume"/>.</summary>
    public IReadOnlyList<ServiceMount> Mounts { get; init; } = [];

    public BindVersion Binds { get; init; } = new();

    public IReadOnlyList<ServiceFile> Files { get; init; } = [];

    public long SharedMemoryBytes { get; init; } = DefaultSharedMemoryBytes;

    /// <summary>Root has these, and no program can gain others.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = ServiceRules.Capabilities;

    /// <summary>Whether set-id bits and file capabilities count.</summary>
    public bool AllowsNewPrivileges { get; init; }

    /// <summary>Whether the image's files may give the id 0 to a <see cref="User"/> other than root.</summary>
    public bool TrustsUserNames { get; init; } = true;

    /// <summary>Whether processes outside containers use its volume too. The files of user 1000 are then theirs.
    /// </summary>
    public bool SharesVolume { get; init; }

    public ContainerInit Init { get; init; }

    /// <summary>A service gets only Docker's default variables, and those that announce its memory limit.</summary>
    public bool IsService { get; init; }

    public static ContainerSpec For(ContainerGrant? grant, StackService? service = null) => new()
    {
        Capabilities = [.. (grant == ContainerGrant.Full ? ServiceRules.Capabilities : ServiceRules.BasicCapabilities)
            .Except(service?.DroppedCapabilities ?? [])],
        AllowsNewPrivileges = grant == ContainerGrant.Full && service?.NoNewPrivileges != true,
        TrustsUserNames = grant != ContainerGrant.Token,
    };
}

/// <summary>The version whose files a container's writable binds receive.</summary>
/// <param name="DeployedAt">Orders versions. Their numbers begin again in a branch, and after a removal.</param>
/// <param name="Ignored">See <see cref="AppStack.Ignored"/>.</param>
sealed record BindVersion(long DeployedAt = 0, string? Ignored = null);

enum ContainerInit
{
    /// <summary>The command is process 1, and alone receives the stop signal.</summary>
    None,

    /// <summary>Process 1 reaps orphans, and the command receives the stop signal.</summary>
    Reaper,

    /// <summary>As for any process app, every process receives it, since a shell would not pass it on.</summary>
    SignalsAll,
}
