using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A write, and when it was acknowledged or refused.</summary>
sealed record Written(Part Part, SimNode Node, string Record, TimeSpan At);

/// <summary>Writes to the parts, and requires that each keeps what it has acknowledged.</summary>
sealed class Clients(Cluster cluster)
{
    const int PauseSeconds = 9;

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    readonly List<Written> _written = [], _refused = [];

    TimeSpan Now => cluster.World.Now;

    /// <summary>Gives up records whose last copy the mishap itself has destroyed.</summary>
    public void Excuse(Predicate<Written> isDestroyed) => _written.RemoveAll(isDestroyed);

    public IEnumerable<string> RecordsSince(TimeSpan time)
        => _written.Where(one => one.At > time).Select(static one => one.Record);

    /// <summary>Uses each part through one node after the other, and accepts refusals.</summary>
    public Task UseAsync(IEnumerable<Part> parts, IReadOnlyList<SimNode> nodes, int seconds)
        => Task.WhenAll(parts.Select(async part =>
        {
            for (var (turn, end) = (0, Now + TimeSpan.FromSeconds(seconds)); Now < end; turn++)
            {
                var node = nodes[turn % nodes.Count];
                await Task.WhenAll(cluster.SleepAsync(PauseSeconds), FailureOfAsync(async () =>
                {
                    await WriteAsync(part, node);
                    await ReadAsync(part, node);
                }));
            }
        }));

    /// <summary>Each part must take a write through the first node, and then have all records at every node.</summary>
    public Task RequireAsync(string when, IEnumerable<Part> parts, IReadOnlyList<SimNode> nodes)
        => RequireAllAsync(when,
            parts.Select(async part => await RetryWriteAsync(part, nodes[0]) ?? await FindLossAsync(part, nodes)));

    public Task RequireWritesAsync(string when, IEnumerable<Part> parts, SimNode node)
        => RequireAllAsync(when, parts.Select(part => RetryWriteAsync(part, node)));

    public Task RequireRecordsAsync(string when, IEnumerable<Part> parts, IReadOnlyList<SimNode> nodes)
        => RequireAllAsync(when, parts.Select(part => FindLossAsync(part, nodes)));

    /// <summary>Deletes records, including those that a refused write may have left.</summary>
    public Task DeleteAsync(Predicate<Written> isOld)
    {
        var old = _written.FindAll(isOld).Concat(_refused.FindAll(isOld));
        _written.RemoveAll(isOld);
        _refused.RemoveAll(isOld);
        return Task.WhenAll(old.GroupBy(static one => one.Part, static one => one.Record).Select(async records =>
        {
            foreach (var record in records)
                await InsistAsync($"deleting {record}", () => records.Key.DeleteAsync(cluster.Nodes[^1], record));
        }));
    }

    /// <summary>Repeats a step while it is refused.</summary>
    public async Task InsistAsync(string what, Func<Task> step)
    {
        if (await RetryAsync(what, step) is { } failure)
            throw new MishapFailure(failure);
    }

    public Task UntilAsync(string what, Func<bool> holds)
        => InsistAsync(what, () => holds() ? Task.CompletedTask : throw Part.Failure("it has not happened"));

    static async Task RequireAllAsync(string when, IEnumerable<Task<string?>> steps)
    {
        var failures = await Task.WhenAll(steps);
        if (failures.Any(static failure => failure is not null))
            throw new MishapFailure($"{when}:\n{string.Join('\n', failures.OfType<string>())}");
    }

    Task<string?> RetryWriteAsync(Part part, SimNode node)
        => RetryAsync($"{part.Name}: a write at {node}", () => WriteAsync(part, node));

    async Task<string?> FindLossAsync(Part part, IReadOnlyList<SimNode> nodes)
    {
        string? failure = null;
        foreach (var node in nodes)
            failure ??= await RetryAsync($"{part.Name}: a read at {node}", () => ReadAsync(part, node));
        return failure;
    }

    async Task<string?> RetryAsync(string what, Func<Task> step)
    {
        for (var end = Now + Patience; await FailureOfAsync(step) is { } failure; await cluster.SleepAsync(3))
        {
            if (Now > end)
                return $"{what}: {failure}";
        }
        return null;
    }

    static async Task<string?> FailureOfAsync(Func<Task> step)
    {
        try
        {
            await step();
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }

    async Task WriteAsync(Part part, SimNode node)
    {
        var record = cluster.NewName("r");
        var failure = await FailureOfAsync(() => part.WriteAsync(node, record));
        (failure is null ? _written : _refused).Add(new(part, node, record, Now));
        if (failure is not null)
            throw Part.Failure(failure);
    }

    async Task ReadAsync(Part part, SimNode node)
    {
        var wanted = _written.FindAll(one => one.Part == part && (!part.IsLocal || one.Node == node));
        var found = await part.ReadAsync(node, [.. wanted.Select(static one => one.Record)]);
        if (wanted.ExceptBy(found, static one => one.Record).FirstOrDefault() is { } lost)
            throw Part.Failure($"{lost.Record} is lost, which {lost.Node} acknowledged at {lost.At}");
    }
}

sealed class MishapFailure(string message) : Exception(message);
