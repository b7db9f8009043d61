namespace QuilActors.Sandbox;

/// <summary>How a node runs process apps.</summary>
/// <param name="Folder">For unpacked archives and the files of running sandboxes. Nothing in it needs to be kept.
/// </param>
sealed record SandboxSettings(string Folder)
{
    // Distributions leave it unassigned, and it is within the range of a container.
    const int UnprivilegedId = 65533;

    public bool IsIsolated { get; init; } = true;

    /// <summary>The folder of a delegated cgroup (v2), if any.</summary>
    public string? Cgroup { get; init; }

    /// <summary>If false, containers start with bubblewrap, as on a machine without runc.</summary>
    public bool LooksForRunc { get; init; } = true;

    /// <summary>The default of <see cref="ProcessLimits.DiskBytes"/>; null for that of <see cref="DiskLimits"/>.
    /// </summary>
    public long? DiskBytes { get; init; }

    /// <summary>On a host, the members' value, which applies unless it has its own.</summary>
    public Func<long?> NetworkDiskBytes { get; init; } = static () => null;

    /// <summary>Folders that apps must not see, even if they are inside <c>/usr</c> or a runtime's folder.</summary>
    public IReadOnlyList<string> PrivateFolders { get; init; } = [];

    /// <summary>Where bubblewrap and the runtimes are looked for.</summary>
    public string SearchPath { get; init; } = Programs.SearchPath;

    /// <summary>The user and group of apps; null for the node's. Root's id gives rights to files and to
    /// <c>/proc/sys</c> even inside a user namespace, so apps never have it.</summary>
    public int? Owner => IsIsolated && Environment.IsPrivilegedProcess ? UnprivilegedId : null;

    public long DiskBytesFor(ProcessSpec spec)
        => Math.Min(spec.Limits.OwnDiskBytes ?? long.MaxValue, spec.Limits.DiskBytes ?? DiskBytes
            ?? NetworkDiskBytes() ?? (spec.IsImage ? DiskLimits.Unlimited : DiskLimits.DefaultBytes))
            + (spec.DataFolder is null || spec.IsBuild ? 0 : ProcessLimits.DatabaseBytes);

    /// <summary>Many distributions keep <c>ip</c> off the path of an ordinary user.</summary>
    public string RequireIp() => (this with { SearchPath = $"{SearchPath}:{Programs.SystemPath}" })
        .RequireProgram("ip", "iproute2");

    /// <exception cref="Refusal">The program is not installed.</exception>
    public string RequireProgram(string name, string package = "util-linux")
        => Programs.Find(name, SearchPath).FirstOrDefault() ?? throw new Refusal(Refusal.Unavailable,
            $"{name} is not on the node's PATH; install {package}, as with `apt install {package}`");
}
