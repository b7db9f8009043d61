using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a variable of an app that has not been deployed yet.</summary>
sealed class VariablePart(Cluster cluster) : Part("variables of apps", cluster)
{
    public const string App = "planned";

    public override int Level => ChainLevel.Integrity;

    public override Task WriteAsync(SimNode node, string record) => CallAsync(node, VariableCalls.Change(
        App, new() { Set = new Dictionary<string, VariableSetting> { [VariableOf(record)] = new(record) } }));

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var stored = VariableCalls.Read<VariableValues>(await Cluster.CallAsync(node, VariableCalls.NextSecrets(App)));
        return wanted.Where(record => stored.Values.GetValueOrDefault(VariableOf(record)) == record);
    }

    public override Task DeleteAsync(SimNode node, string record) => DeleteByAsync(node, Removal(record));

    static Call Removal(string record) => VariableCalls.Change(App, new() { Remove = [VariableOf(record)] });

    static string VariableOf(string record) => record.Replace('-', '_');
}
