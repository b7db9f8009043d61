using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>A packet latency distribution: shifted exponential, uniform or fixed.</summary>
/// <param name="Min">The minimum.</param>
/// <param name="Mean">The mean if exponential; the maximum if uniform.</param>
/// <param name="IsUniform">Uniform in [Min, Mean] rather than exponential.</param>
public readonly record struct Latency(TimeSpan Min, TimeSpan Mean, bool IsUniform = false)
{
    /// <summary>Always the same.</summary>
    public static Latency Fixed(TimeSpan span) => new(span, span);

    /// <summary>Uniform between two values.</summary>
    public static Latency Uniform(TimeSpan from, TimeSpan to) => new(from, to, IsUniform: true);

    /// <summary>Exponential above a minimum.</summary>
    public static Latency Exp(TimeSpan min, TimeSpan mean) => new(min, mean);

    internal long Draw(SimRandom random)
    {
        if (Min == Mean)
            return Min.Ticks;
        return IsUniform ? random.Uniform(Min, Mean).Ticks : Min.Ticks + random.ExpTicks((Mean - Min).Ticks);
    }
}

/// <summary>Geographic regions, assigned to nodes round-robin.</summary>
/// <param name="Milliseconds">The matrix of minimum one-way latencies between regions.</param>
public sealed record Regions(int[][] Milliseconds)
{
    /// <summary>Europe, North America, South America, Asia, Oceania: half of usual round trips between data centres.
    /// </summary>
    public static Regions World { get; } = new(
    [
        [10, 45, 95, 85, 130],
        [45, 15, 65, 80, 75],
        [95, 65, 10, 150, 140],
        [85, 80, 150, 20, 50],
        [130, 75, 140, 50, 10],
    ]);

    /// <summary>The latency between two node indexes: exponential, with a mean 25% above the minimum.</summary>
    internal Latency Between(int from, int to)
    {
        var least = TimeSpan.FromMilliseconds(Milliseconds[from % Milliseconds.Length][to % Milliseconds.Length]);
        return Latency.Exp(least, least * 1.25);
    }
}

/// <summary>The latency, loss and bandwidth of a directed link.</summary>
public sealed record Link
{
    /// <summary>The one-way latency.</summary>
    public Latency Latency { get; init; }

    /// <summary>If set, overrides <see cref="Latency"/>.</summary>
    public Regions? Regions { get; init; }

    /// <summary>The probability of packet loss; streams retransmit.</summary>
    public double Loss { get; init; }

    /// <summary>The probability that a datagram is duplicated.</summary>
    public double Duplicate { get; init; }

    /// <summary>The probability that a datagram is delayed and overtaken.</summary>
    public double Reorder { get; init; }

    /// <summary>The probability that a datagram is replayed, up to 60 s later.</summary>
    public double Replay { get; init; }

    /// <summary>Bytes per second; 0: without limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>The most datagrams in flight; more are dropped.</summary>
    public int Capacity { get; init; } = 4_096;

    /// <summary>A good local network.</summary>
    public static Link Lan { get; } = new()
    {
        Latency = Latency.Exp(TimeSpan.FromMilliseconds(0.2), TimeSpan.FromMilliseconds(0.5)),
    };

    /// <summary>The internet on a good day.</summary>
    public static Link Wan { get; } = new()
    {
        Latency = Latency.Exp(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(60)),
        Loss = 0.001,
        Duplicate = 0.0005,
        Reorder = 0.01,
        Replay = 0.0001,
        Capacity = 1_024,
    };

    /// <summary>The same with nodes on five continents.</summary>
    public static Link World { get; } = Wan with { Regions = Regions.World };

    /// <summary>The internet on a bad day.</summary>
    public static Link Hostile { get; } = new()
    {
        Latency = Latency.Exp(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(150)),
        Loss = 0.05,
        Duplicate = 0.02,
        Reorder = 0.1,
        Replay = 0.005,
        Capacity = 256,
    };
}
