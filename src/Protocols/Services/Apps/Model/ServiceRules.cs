using System.Globalization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Combines a service's settings with those of its image, as Docker does.</summary>
static class ServiceRules
{
    /// <summary>The users and groups of a container are numbered below this.</summary>
    public const int IdCount = 65_536;

    /// <summary>The folder of the volume that belongs to the node.</summary>
    public const string NodeFolder = ".quil";

    /// <summary>What root has in a container without <see cref="ContainerGrant.Full"/>.</summary>
    public static readonly IReadOnlyList<string> BasicCapabilities =
    [
        "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP", "NET_BIND_SERVICE",
        "SYS_CHROOT",
    ];

    /// <summary>What root has in a container: Docker's defaults.</summary>
    public static readonly IReadOnlyList<string> Capabilities
        = [.. BasicCapabilities, "AUDIT_WRITE", "MKNOD", "NET_RAW", "SETFCAP"];

    static readonly string[] Signals =
    [
        "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
        "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF",
        "WINCH", "IO", "PWR", "SYS",
    ];

    public static IReadOnlyList<string> CommandOf(StackService service) => service.Entrypoint is { } entrypoint
        ? [.. EntrypointOf(entrypoint), .. service.Command ?? []]
        : [.. EntrypointOf(service.Image?.Entrypoint), .. service.Command ?? service.Image?.Cmd ?? []];

    /// <summary>One empty word clears the entry point.</summary>
    public static IReadOnlyList<string> EntrypointOf(IReadOnlyList<string>? words)
        => words is null or [""] ? [] : words;

    /// <summary>Whether <c>USER[:GROUP]</c> asks for root, whatever the image's files say.</summary>
    public static bool IsRoot(string? user) => $"{user}".Split(':')[0].Trim().TrimStart('0') is "" or "root";

    /// <summary>Whether the runtime provides a path. Images with systemd declare one as a VOLUME.</summary>
    public static bool IsKernelPath(string path) => VolumeFolders.Covers(["/proc", "/sys"], path);

    /// <returns>Null if it has no check.</returns>
    public static HealthCheck? HealthOf(StackService service)
    {
        var (own, image) = (service.Health, service.Image?.Health);
        return (own?.Command ?? image?.Command) is not [_, ..] command ? null : new(command)
        {
            Interval = own?.Interval ?? image?.Interval,
            Timeout = own?.Timeout ?? image?.Timeout,
            StartPeriod = own?.StartPeriod ?? image?.StartPeriod,
            StartInterval = own?.StartInterval ?? image?.StartInterval,
            Retries = own?.Retries ?? image?.Retries,
        };
    }

    /// <summary>With the image's VOLUME paths, and a source for each anonymous volume. Parents come first.</summary>
    public static IReadOnlyList<ServiceMount> MountsOf(StackService service)
    {
        var declared = (service.Image?.Volumes ?? []).Select(path => AppPaths.Normalize(path.Trim('/')))
            .Where(path => path is not (null or "") && !IsKernelPath($"/{path}"))
            .Select(path => new ServiceMount(MountKind.Volume, $"/{path}"));
        return [.. service.Mounts.UnionBy(declared, one => one.Path).OrderBy(one => one.Path, StringComparer.Ordinal)
            .Select(one => one is { Kind: MountKind.Volume, Source: null }
                ? one with { Source = $"services/{service.Name}{one.Path}" } : one)];
    }

    /// <summary>A service's name takes precedence over another's alias.</summary>
    public static StackService? FindByHost(IEnumerable<StackService> services, string host)
    {
        return services.Where(one => Matches(one.Name) || Matches(one.HostName) || one.Aliases.Any(Matches))
            .MinBy(one => !Matches(one.Name));

        bool Matches(string? name) => host.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    /// <returns>Its number on Linux; null if there is no such signal.</returns>
    public static int? SignalOf(string name)
    {
        const int realTimeMin = 34, realTimeMax = 64;
        var bare = name.ToUpperInvariant() is ['S', 'I', 'G', .. var rest] ? rest : name.ToUpperInvariant();
        var number = bare.Split('+') switch
        {
            ["RTMIN"] => realTimeMin,
            ["RTMIN", var offset] => realTimeMin + Parse(offset),
            _ => Parse(bare) ?? Array.IndexOf(Signals, bare) + 1,
        };
        return number is > 0 and <= realTimeMax ? number : null;

        static int? Parse(string text) => byte.TryParse(text, CultureInfo.InvariantCulture, out var one) ? one : null;
    }
}
