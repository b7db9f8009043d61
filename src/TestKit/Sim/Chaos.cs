namespace QuilActors.TestKit.Sim;

/// <summary>The scheduling strategy for simultaneous events. No mode reorders a mailbox, an ordered stream or timers
/// with equal deadlines.</summary>
/// <param name="Mode">How the next one is chosen.</param>
/// <param name="ChangePoints">For <see cref="ChaosMode.Pct"/>: how often a priority changes in a run.</param>
public readonly record struct Chaos(ChaosMode Mode, int ChangePoints = 3)
{
    /// <summary>In the order of scheduling.</summary>
    public static Chaos Fifo => new(ChaosMode.Fifo);

    /// <summary>In random order, from the stream <c>sched</c>.</summary>
    public static Chaos Random => new(ChaosMode.Random);

    /// <summary>Probabilistic concurrency testing (PCT): random actor priorities with d change points. Finds bugs that
    /// need d ordered steps.</summary>
    public static Chaos Pct(int changePoints = 3) => new(ChaosMode.Pct, changePoints);

    /// <summary>fifo, random or pct.</summary>
    public override string ToString() => Mode.ToString().ToLowerInvariant();
}

/// <summary>How <see cref="Chaos"/> chooses.</summary>
public enum ChaosMode
{
    /// <summary>First in, first out.</summary>
    Fifo,

    /// <summary>Uniformly at random.</summary>
    Random,

    /// <summary>The highest priority.</summary>
    Pct,
}
