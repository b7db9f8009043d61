using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Machines;

/// <summary>One machine's view of its node's cluster.</summary>
/// <param name="Self">Its own address; see <see cref="Machine.Address"/>.</param>
/// <param name="Machines">Those that are members, by name.</param>
sealed record ClusterState(string Self, IReadOnlyList<MachineState> Machines)
{
    /// <summary>The state before this machine has joined.</summary>
    public static ClusterState Alone { get; } = new("", []);

    /// <summary>Builds a view. Machines that share a configuration may share a name, so duplicates get their host as a
    /// suffix.</summary>
    public static ClusterState Of(string self, IEnumerable<MachineState> machines) => new(self, [.. machines
        .GroupBy(static one => one.Machine.Name)
        .SelectMany(static same => same.Count() == 1 ? same : same.Select(static one => one with
        {
            Machine = one.Machine with { Name = $"{one.Machine.Name}-{one.Machine.Host}" },
        }))
        .OrderBy(static one => one.Machine.Name, StringComparer.Ordinal)]);

    /// <summary>Whether this machine is one of them.</summary>
    public bool IsMember => Self.Length > 0;

    /// <summary>The reachable machine that runs the node. If two claim to lead, the journal accepts only the newest
    /// epoch.</summary>
    public Machine? Leader => Machines.Where(static one => one is { IsReachable: true, Machine.Epoch: > 0 })
        .Select(static one => one.Machine).MaxBy(static machine => machine.Epoch);

    /// <summary>The other reachable machines with the worker role.</summary>
    public IEnumerable<Machine> Workers => Machines.Where(static one => one.IsReachable)
        .Select(static one => one.Machine)
        .Where(one => one.Address != Self && one.Roles.HasFlag(MachineRoles.Worker));

    /// <summary>The highest chain level that all machines support.</summary>
    internal int SupportedLevel => Machines.Select(static one => one.Level).DefaultIfEmpty(ChainLevel.Initial).Min();

    /// <summary>Whether this machine leads.</summary>
    public bool IsLeader => IsMember && Leader?.Address == Self;

    /// <summary>Whether this machine may acquire the node's lease: it has the network role and reaches at least half of
    /// the machines that do. The minority side of a partition waits until the majority removes it.</summary>
    public bool MayLead
    {
        get
        {
            var candidates = Machines.Where(static one => one.Machine.Roles.HasFlag(MachineRoles.Network)).ToList();
            return candidates.Any(one => one.Machine.Address == Self)
                && 2 * candidates.Count(static one => one.IsReachable) >= candidates.Count;
        }
    }

    /// <summary>Whether this machine should leave a duplicate cluster: other machines of the node have formed a larger
    /// one, or an equally large one that has the lowest address.</summary>
    /// <param name="members">Addresses of all other machines that are in a cluster and alive.</param>
    public bool YieldsTo(IReadOnlyCollection<string> members)
    {
        if (!IsMember)
            return false;
        var own = Machines.Select(static one => one.Machine.Address).ToHashSet();
        var near = members.Where(own.Contains).Append(Self).ToList();
        var far = members.Where(one => !own.Contains(one)).ToList();
        return far.Count > near.Count
            || (far.Count == near.Count && string.CompareOrdinal(far.Min(StringComparer.Ordinal),
                near.Min(StringComparer.Ordinal)) < 0);
    }

    /// <summary>Compares two states, ignoring load, memory and lag.</summary>
    public bool IsLike(ClusterState other) => Self == other.Self && Machines.Count == other.Machines.Count
        && Machines.Zip(other.Machines).All(static pair => pair.First.IsLike(pair.Second));
}

/// <summary>A machine as another one sees it.</summary>
/// <param name="Machine">Its latest report.</param>
/// <param name="IsReachable">Whether it answers.</param>
sealed record MachineState(Machine Machine, bool IsReachable)
{
    /// <summary>See <see cref="MachineLag"/>; zero for the local machine.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>The highest chain level that its program supports.</summary>
    internal int Level { get; init; } = ChainLevel.Initial;

    internal bool IsLike(MachineState other) => IsReachable == other.IsReachable
        && Machine with { Load = 0, MemoryBytes = 0 } == other.Machine with { Load = 0, MemoryBytes = 0 };
}
