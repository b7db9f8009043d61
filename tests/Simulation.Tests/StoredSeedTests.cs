using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Scenarios of the folder <c>seeds</c>: what once failed, shrunk, and what is rare by chance.</summary>
public sealed class StoredSeedTests
{
    static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "seeds");

    public static TheoryData<string> Files
        => [.. Directory.GetFiles(Folder, "*.conf").Select(file => Path.GetFileName(file)).Order()];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_stored_seed_holds(string file)
    {
        var catalog = new SimCatalog();
        var result = ScenarioRun.Execute(ScenarioReader.File(Path.Combine(Folder, file), catalog), catalog);
        Assert.True(result.Failure is null, result.Failure?.Report);
    }
}
