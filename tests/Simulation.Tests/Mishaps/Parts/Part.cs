using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>A row of the table: a stateful part, seen as a set of records. Its methods throw a
/// <see cref="Refusal"/> while it does not work.</summary>
/// <param name="name">As in the manual.</param>
abstract class Part(string name, Cluster cluster)
{
    public string Name => name;

    /// <summary>A record is stored only by the node that accepted it.</summary>
    public virtual bool IsLocal => false;

    /// <summary>A restore from a backup or from holders brings its records back.</summary>
    public virtual bool IsRestored => !IsLocal;

    /// <summary>Its records end by themselves, after two weeks or later.</summary>
    public virtual bool Expires => false;

    /// <summary>A write may need each of three members.</summary>
    public virtual bool NeedsAll => false;

    /// <summary>The level from which it takes writes.</summary>
    public virtual int Level => ChainLevel.Initial;

    protected Cluster Cluster => cluster;

    public static Refusal Failure(object? answer) => new(Refusal.Unavailable, $"{answer ?? "no answer"}");

    public static T Expect<T>(object? answer) => answer is T expected ? expected : throw Failure(answer);

    public virtual Task SetUpAsync(SimNode node) => Task.CompletedTask;

    public abstract Task WriteAsync(SimNode node, string record);

    /// <returns>At least those of the wanted records that exist.</returns>
    public abstract Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted);

    /// <summary>Frees the space of a record, which may not exist.</summary>
    public virtual Task DeleteAsync(SimNode node, string record) => Task.CompletedTask;

    protected static async Task<IEnumerable<string>> WhereAsync(string[] records, Func<string, Task<bool>> exists)
    {
        var found = await Task.WhenAll(records.Select(exists));
        return records.Where((_, index) => found[index]);
    }

    protected async Task<JsonObject> CallAsync(SimNode node, Call call) => (await cluster.CallAsync(node, call)).Open();

    /// <summary>Makes a call that is refused if there is nothing to delete.</summary>
    protected async Task DeleteByAsync(SimNode node, Call call)
    {
        if (await cluster.CallAsync(node, call) is { Code: Refusal.Unavailable } answer)
            throw Failure(answer.Message);
    }
}
