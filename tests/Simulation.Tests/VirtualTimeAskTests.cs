using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Akka.Actor;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

/// <summary>Akka.NET's Ask continues on the thread pool. A world runs on until it has, so the same seed gives another
/// history on a busy machine.</summary>
public sealed class VirtualTimeAskTests
{
    [Theory]
    [InlineData(typeof(World))]
    [InlineData(typeof(VirtualTimeAskTests))]
    public void Simulations_do_not_use_the_ask_of_Akka(Type inAssembly)
    {
        using var file = new PEReader(File.OpenRead(inAssembly.Assembly.Location));
        var metadata = file.GetMetadataReader();

        var used = metadata.TypeReferences.Select(type => metadata.GetString(metadata.GetTypeReference(type).Name))
            .ToList();

        Assert.Contains(nameof(IActorRef), used);
        Assert.DoesNotContain(nameof(Futures), used);
    }
}
