using System.Text;
using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;

namespace QuilActors.TestKit.Sim;

/// <summary>Why a run failed; the values are the exit codes of <c>quil sim</c>.</summary>
public enum SimFailureKind
{
    /// <summary>A safety invariant was violated.</summary>
    AlwaysBroken = 20,

    /// <summary>A liveness condition was not met in time.</summary>
    EventuallyMissed = 21,

    /// <summary>Something waits and no event is left.</summary>
    Deadlock = 22,

    /// <summary>The same seed produced different traces.</summary>
    NotDeterministic = 23,

    /// <summary>Something that must happen in a campaign never did.</summary>
    NeverHit = 24,

    /// <summary>An exception outside of a supervised actor.</summary>
    ProductException = 25,

    /// <summary>The run exceeded its event limit or another bound.</summary>
    LimitReached = 26,
}

/// <summary>A failed simulation run, with what is needed to reproduce it. Test runners print only the message, so
/// its further lines have the seed, the nodes and the faults.</summary>
public sealed class SimFailureException : Exception
{
    internal const string RealTimeHint = "Task.Delay, Task.Run, threads and real I/O do not run in virtual time; use "
        + "IWithTimers, or Context.System.Delay(span) from the namespace QuilActors.Actors.";

    const int NodesMax = 20, FaultsMax = 30, WaitingMax = 5;

    internal SimFailureException(
        World world, SimFailureKind kind, string invariant, string what, Exception? cause = null)
        : base(string.Join('\n', (string[])[$"{invariant}: {what}", .. StateOf(world), .. FaultsOf(world),
            $"The exception's {nameof(Report)} also has the last events and log lines."]), cause)
    {
        (Kind, Invariant, What) = (kind, invariant, what);
        (Seed, Event, Time) = (world.Seed, world.Events, world.Now);
        Actions = [.. world.ActionsSoFar];
        Report = Describe(world);
    }

    /// <summary>What kind.</summary>
    public SimFailureKind Kind { get; }

    /// <summary>The name of what broke.</summary>
    public string Invariant { get; }

    /// <summary>What is wrong.</summary>
    public string What { get; }

    /// <summary>The seed of the run.</summary>
    public ulong Seed { get; }

    /// <summary>The number of the event at which it was detected.</summary>
    public long Event { get; }

    /// <summary>When, in virtual time.</summary>
    public TimeSpan Time { get; }

    /// <summary>The faults up to then.</summary>
    public IReadOnlyList<FaultAction> Actions { get; }

    /// <summary>The full human-readable report.</summary>
    public string Report { get; }

    string Describe(World world)
    {
        var text = new StringBuilder();
        text.AppendLine($"{Kind}: {Invariant}: {What}");
        foreach (var line in StateOf(world).Concat(world.Explain?.Invoke() ?? []).Concat(FaultsOf(world)))
            text.AppendLine(line);
        text.AppendLine("last events:");
        foreach (var record in world.Trace.Newest(20))
            text.AppendLine($"  {record}");
        foreach (var line in world.LogLines)
            text.AppendLine($"  {line}");
        text.AppendLine("last lines of the logs:");
        foreach (var line in world.ToldLines)
            text.AppendLine($"  {line}");
        if (InnerException is { } cause)
            text.AppendLine(cause.ToString());
        if (world.ForeignStack is { } stack)
            text.AppendLine($"the call from another thread:\n{stack}");
        if (world.ReplayCommand is { } command)
            text.AppendLine($"again: {command}");
        return text.ToString();
    }

    static IEnumerable<string> StateOf(World world)
    {
        yield return $"seed {world.Seed}, event {world.Events}, at {world.Now}, trace {world.Trace.Hash:x16}"
            + (world.GenesisLevel is { } level ? $", started at level {level}" : "");
        foreach (var node in world.Nodes.Where(node => node.State != SimNodeState.Up).Take(NodesMax))
            yield return $"  {node.Name} is {node.State}";
        foreach (var node in world.Nodes.Take(NodesMax))
        {
            if (ChainOf(world, node) is { } chain)
                yield return $"  {node.Name}: {chain}";
        }
        foreach (var barrier in world.Barriers.Where(barrier => !barrier.IsOpen))
            yield return $"  '{barrier.Name}' waits for {string.Join(", ", barrier.Missing)}";
        if (world.Nodes.SelectMany(FindWaiting).Take(WaitingMax).ToArray() is [_, ..] waiting)
            yield return $"  an async handler has not ended in {string.Join(", ", waiting)}. {RealTimeHint}";
    }

    static string? ChainOf(World world, SimNode node)
    {
        var described = world.Describe?.Invoke(node);
        if (world.Progress is not { } progress || !world.Options.Observes || node.IsHolder)
            return described;
        var (head, final) = progress(node);
        return $"{described ?? $"head {head}"}, final {final}";
    }

    /// <summary>The user's actors that an async handler has suspended. Those of the product wait in virtual time.
    /// </summary>
    static IEnumerable<string> FindWaiting(SimNode node) => node.System is not { } system ? [] :
        from queue in InspectedActors.Of(system).Queues
        where queue is { Suspensions: 0, Cell: { Mailbox: { } mailbox } cell } && CellAccess.IsSuspended(mailbox)
            && CellAccess.ActorOf(cell) is { } actor && IsOfUser(queue.Path, actor)
        select $"{node.Name}{queue.Path}";

    static bool IsOfUser(string path, ActorBase actor) => path.StartsWith("/user/", StringComparison.Ordinal)
        && actor.GetType().Assembly != typeof(Inspector).Assembly;

    static IEnumerable<string> FaultsOf(World world) => world.ActionsSoFar.TakeLast(FaultsMax)
        .Select(static action => $"  {action}").Prepend($"faults so far: {world.ActionsSoFar.Count}");
}
