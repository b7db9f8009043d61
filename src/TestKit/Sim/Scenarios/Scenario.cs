using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>A run as a scenario file describes it: what is simulated, what goes wrong, and what must hold.</summary>
sealed record Scenario
{
    /// <summary>The seed of all randomness.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>Nodes at the start.</summary>
    public int Nodes { get; init; } = 32;

    /// <summary>How many randomly chosen nodes are healed for the liveness phase; null for all.</summary>
    public int? Core { get; init; }

    /// <summary>How long faults go on, in virtual time.</summary>
    public TimeSpan Horizon { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The catalogue name of the system under test; <c>house</c> is the full node.</summary>
    public string System { get; init; } = "house";

    /// <summary>Whether signatures and VDF proofs are real or simulated.</summary>
    public CryptoMode Crypto { get; init; }

    /// <summary>How quickly the chain makes frames.</summary>
    public Pace Pace { get; init; }

    /// <summary>Virtual time per simulated VDF squaring; null for the pace's default.</summary>
    public TimeSpan? Squaring { get; init; }

    /// <summary>Old frames that nodes keep; null: all.</summary>
    public int? Keep { get; init; }

    /// <summary>The level of the genesis.</summary>
    internal int Level { get; init; } = ChainLevel.Highest;

    /// <summary>Whether an operator raises the level to the highest during the faults.</summary>
    internal bool Upgrades { get; init; }

    /// <summary>The share of the seeds that start below <see cref="Level"/> and are upgraded, 0 to 1.</summary>
    internal double UpgradeShare { get; init; }

    /// <summary>The lowest level at which those seeds start.</summary>
    internal int UpgradeFrom { get; init; } = ChainLevel.Initial;

    /// <summary>Holders beside the nodes. An operator adds them, after raising the level if that is needed.</summary>
    internal int Holders { get; init; }

    /// <summary>The code that the operator sets for the holders.</summary>
    internal ErasureCode Code { get; init; } = new(2, 4);

    /// <summary>The most seats that the adversary of the system <c>validators</c> controls.</summary>
    internal int DishonestSeats { get; init; }

    /// <summary>The scheduling strategy; null to choose by seed.</summary>
    public Chaos? Chaos { get; init; }

    /// <summary>The default link settings.</summary>
    public Link Link { get; init; } = Link.Wan;

    /// <summary>Overrides for individual links.</summary>
    public IReadOnlyList<(int From, int To, Link Link)> Links { get; init; } = [];

    /// <summary>What clients do.</summary>
    public IReadOnlyList<WorkloadSettings> Workload { get; init; } = [];

    /// <summary>The rates of random faults.</summary>
    public FaultRates Random { get; init; } = new();

    /// <summary>Faults at given times.</summary>
    public IReadOnlyList<FaultAction> At { get; init; } = [];

    /// <summary>Those of <see cref="At"/> that come after the horizon: they do not happen.</summary>
    public IEnumerable<FaultAction> TooLate => At.Where(action => action.At > Horizon);

    /// <summary>What its file asks for without effect.</summary>
    internal IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The faults of <see cref="At"/> within the horizon.</summary>
    internal IEnumerable<FaultAction> InTime => At.Where(action => action.At <= Horizon);

    /// <summary>The probability that a fault point is enabled.</summary>
    public double FaultPoints { get; init; } = 0.25;

    /// <summary>Names of what must always hold.</summary>
    public IReadOnlyList<string> Always { get; init; } = ["builtin"];

    /// <summary>Names of what must hold in the end.</summary>
    public IReadOnlyList<(string Name, TimeSpan Within)> Eventually { get; init; } = [];

    /// <summary>Names of what must happen at least once in a campaign.</summary>
    public IReadOnlyList<string> Sometimes { get; init; } = [];

    /// <summary>The scenario of one seed, with its level decided. At least half of the upgrades start at the previous
    /// level, where most real ones do.</summary>
    internal Scenario ForSeed(ulong seed)
    {
        var random = new SimRandom(seed, "level");
        var decided = this with { Seed = seed, UpgradeShare = 0 };
        return Level <= UpgradeFrom || !random.Chance(UpgradeShare) ? decided : decided with
        {
            Level = random.Chance(0.5) ? Level - 1 : UpgradeFrom + random.Below(Level - UpgradeFrom),
            Upgrades = true,
        };
    }
}

/// <summary>How much of the cryptography is computed.</summary>
public enum CryptoMode
{
    /// <summary>Signatures cost one hash, and VDF proofs only virtual time.</summary>
    Fake,

    /// <summary>Production code with a low VDF difficulty; at most 16 nodes.</summary>
    Real,
}

/// <summary>How quickly a chain makes frames.</summary>
enum Pace
{
    /// <summary>One frame per 30 seconds, which makes large and long runs cheap.</summary>
    Slow,

    /// <summary>About one frame per second, as in a devnet.</summary>
    Devnet,
}

/// <summary>The settings of one client workload.</summary>
/// <param name="Kind">A name of the catalogue.</param>
/// <param name="PerSecond">How often, on average, in the whole world.</param>
/// <param name="Bytes">How large.</param>
/// <param name="Count">How many times at most; null: as long as the run goes on.</param>
sealed record WorkloadSettings(string Kind, double PerSecond, int Bytes, int? Count = null);

/// <summary>Rates of random faults, per second across all nodes.</summary>
sealed record FaultRates
{
    /// <summary>Crashes with a restart.</summary>
    public double Crash { get; init; }

    /// <summary>Partitions.</summary>
    public double Partition { get; init; }

    /// <summary>Frozen processes.</summary>
    public double Pause { get; init; }

    /// <summary>Disks that fail.</summary>
    public double Disk { get; init; }

    /// <summary>Clocks that jump.</summary>
    public double ClockJump { get; init; }

    /// <summary>The most nodes down or frozen at once; null for (n - 1) / 3.</summary>
    public int? DownMax { get; init; }
}
