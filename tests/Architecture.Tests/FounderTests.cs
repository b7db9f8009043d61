using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>A network outlives its founders, so code that needs the members asks the chain, not the genesis.</summary>
public sealed class FounderTests
{
    static readonly string[] MayReadFounders =
    [
        // They create, store or check a genesis.
        "Genesis", "GenesisFile", "GenesisSetup", "HomeKeys",
        // The founders stand in until the chain has been read.
        "AppMembers", "ClockActor", "MembersActor", "NodeSupervisor", "ShardSettings",
        // Proofs of the voters begin with the founders.
        "VoterSet", "VoterTrail",
        // It asks whether the members have changed.
        "TableActor",
        // They only add the founders to other keys, or count them for a report.
        "BackupCreation", "RewardLedger",
        // A founder may tell a new holder its account. Without one, the operator does.
        "HolderNode",
    ];

    [Fact]
    public void Only_listed_types_read_the_members_of_the_genesis() => Assert.Equal(
        string.Join(' ', MayReadFounders.Order()),
        string.Join(' ', Repository.Projects.Except(["TestKit"]).SelectMany(ReadersIn).Distinct().Order()));

    static List<string> ReadersIn(string project)
    {
        using var module = ModuleDefinition.ReadModule(
            Path.Combine(AppContext.BaseDirectory, Repository.AssemblyOf(project) + ".dll"));
        return
        [
            .. from type in module.GetTypes()
               from method in type.Methods
               where method.HasBody
               from call in method.Body.Instructions
               where call.Operand is MethodReference { DeclaringType.Name: "Genesis", Name: "get_MemberKeys" or "Ring" }
               select type.FullName.Split('/')[0].Split('.')[^1],
        ];
    }
}
