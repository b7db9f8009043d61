namespace QuilActors.Sandbox;

/// <summary>What the broker does beyond a <see cref="LaunchPlan"/> for a <see cref="ContainerSpec"/>.</summary>
/// <param name="Unshare">Runs <c>unshare</c> as the user, who thereby owns the container's user namespace.</param>
sealed record ContainerPlan(IdRange Ids, ImageUser User, string[] Unshare, ContainerInit Init)
{
    /// <summary>Parents come first.</summary>
    public required ServiceMount[] Mounts { get; init; }

    public required BindVersion Binds { get; init; }

    /// <summary>The folders of the mounts' archives, by mount point.</summary>
    public required Dictionary<string, string> Archives { get; init; }

    public required ServiceFile[] Files { get; init; }

    /// <summary>Such as <c>/etc/hosts</c>. The container may change them.</summary>
    public required ServiceFile[] SystemFiles { get; init; }

    public required string WorkingDirectory { get; init; }

    public required bool IsReadOnly { get; init; }

    /// <summary>Null if bubblewrap starts it.</summary>
    public RuncPlan? Runc { get; init; }

    /// <summary>Whether it is a further command in the running container that has the same folder.</summary>
    public bool IsExec { get; init; }

    /// <summary>Whether its command begins a session itself, for which it must not lead one already.</summary>
    public bool CreatesSession { get; init; }
}

/// <param name="Config">The JSON of the container, or of a further process in it. It contains secrets.</param>
/// <param name="Init">The program of the machine that appears at <see cref="InitPath"/>; null for none.</param>
sealed record RuncPlan(string Config, string? Init, bool HasTerminal)
{
    public const string InitPath = "/dev/init";
}

/// <param name="Networks">As in <see cref="ProcessSpec.Networks"/>.</param>
/// <param name="Ip">The path of that program.</param>
sealed record NetworkPlan(StackHost Host, string Ip, IReadOnlyList<string>? Networks, bool IsInternal);
