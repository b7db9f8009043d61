namespace QuilActors.Protocols.Machines;

/// <summary>What one machine knows of all machines of its node.</summary>
/// <param name="Self">Its own address; see <see cref="Machine.Address"/>.</param>
/// <param name="Machines">Those that are members, by name.</param>
public sealed record ClusterState(string Self, IReadOnlyList<MachineState> Machines)
{
    /// <summary>Before it is a member itself.</summary>
    public static ClusterState Alone { get; } = new("", []);

    /// <summary>What one machine sees. Machines that share a configuration may share a name too: then their hosts tell
    /// them apart.</summary>
    public static ClusterState Of(string self, IEnumerable<MachineState> machines) => new(self, [.. machines
        .GroupBy(static one => one.Machine.Name)
        .SelectMany(static same => same.Count() == 1 ? same : same.Select(static one => one with
        {
            Machine = one.Machine with { Name = $"{one.Machine.Name}-{one.Machine.Host}" },
        }))
        .OrderBy(static one => one.Machine.Name, StringComparer.Ordinal)]);

    /// <summary>Whether this machine is one of them.</summary>
    public bool IsMember => Self.Length > 0;

    /// <summary>Where the node runs, if that machine can be reached. While two believe to lead, the journal takes the
    /// writes of the newest epoch only.</summary>
    public Machine? Leader => Machines.Where(static one => one is { IsReachable: true, Machine.Epoch: > 0 })
        .Select(static one => one.Machine).MaxBy(static machine => machine.Epoch);

    /// <summary>The others that compute for the node and answer.</summary>
    public IEnumerable<Machine> Workers => Machines.Where(static one => one.IsReachable)
        .Select(static one => one.Machine)
        .Where(one => one.Address != Self && one.Roles.HasFlag(MachineRoles.Worker));

    /// <summary>Whether this machine leads.</summary>
    public bool IsLeader => IsMember && Leader?.Address == Self;

    /// <summary>Whether this machine may ask for the node's lease: it is a member with the role for it, and sees at
    /// least half of those that are. The smaller side of a cut waits until the larger one has dropped it.</summary>
    public bool MayLead
    {
        get
        {
            var candidates = Machines.Where(static one => one.Machine.Roles.HasFlag(MachineRoles.Network)).ToList();
            return candidates.Any(one => one.Machine.Address == Self)
                && 2 * candidates.Count(static one => one.IsReachable) >= candidates.Count;
        }
    }

    /// <summary>Whether this machine is in a cluster too many: others of the node formed one without it, and theirs is
    /// larger, or of two that are alike the one with the first address.</summary>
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

    /// <summary>Same machines that do the same; load and memory may differ.</summary>
    public bool IsLike(ClusterState other) => Self == other.Self && Machines.Count == other.Machines.Count
        && Machines.Zip(other.Machines).All(static pair => pair.First.IsLike(pair.Second));
}

/// <summary>A machine as another one sees it.</summary>
/// <param name="Machine">As it told of itself last.</param>
/// <param name="IsReachable">Whether it answers.</param>
public sealed record MachineState(Machine Machine, bool IsReachable)
{
    /// <summary>See <see cref="MachineLag"/>; none for the machine that sees it.</summary>
    public TimeSpan Lag { get; init; }

    internal bool IsLike(MachineState other) => IsReachable == other.IsReachable
        && Machine with { Load = 0, MemoryBytes = 0 } == other.Machine with { Load = 0, MemoryBytes = 0 };
}
