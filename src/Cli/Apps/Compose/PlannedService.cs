using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>A service before its image is pulled and its files are packed.</summary>
/// <param name="Settings">Without mounts and ports; see <see cref="Draft"/>.</param>
sealed record PlannedService(StackService Settings, ImageSource Image)
{
    public string Name => Settings.Name;

    /// <summary>The name under which other services may use the image that it builds; null for none.</summary>
    public string? BuildTag { get; init; }

    public bool AlwaysPulls { get; init; }

    public IReadOnlyList<PlannedMount> Mounts { get; init; } = [];

    public IReadOnlyList<DeclaredPort> Ports { get; init; } = [];

    /// <summary>For a service that needs nothing but its image from a registry.</summary>
    public static PlannedService Of(StackService service) => new(service, new ImageSource.Registry(service.Reference))
    {
        Mounts = [.. service.Mounts.Select(static mount => new PlannedMount(mount))],
        Ports = [.. service.Ports.Select(static port => new DeclaredPort(port, IsPublished: false))],
    };

    /// <param name="digests">Those of the live images, by name.</param>
    public PlannedService PinnedTo(IReadOnlyDictionary<string, string>? digests)
        => !AlwaysPulls && Image is ImageSource.Registry(var name) registry
            && ImageName.TryParse(name) is { Digest: null } && digests?.GetValueOrDefault(name) is { } digest
            ? this with { Image = registry with { Name = $"{name.Trim()}@{digest}" } } : this;

    public StackService Draft() => Settings with
    {
        Mounts = [.. Mounts.Select(static one => one.Mount)],
        Ports = [.. Ports.Select(static one => one.Port).Distinct()],
    };
}

/// <param name="Origin">The volume's name, or the path of a bind; null for neither.</param>
/// <param name="Files">What is uploaded for it; null for nothing.</param>
sealed record PlannedMount(ServiceMount Mount, string? Origin = null, BoundFiles? Files = null);

/// <summary>A TCP port of a service.</summary>
/// <param name="IsPublished">Whether it is under <c>ports</c>, and not only under <c>expose</c>.</param>
/// <param name="IsLocal">Whether Docker would publish it only on loopback.</param>
sealed record DeclaredPort(int Port, bool IsPublished, bool IsLocal = false);
