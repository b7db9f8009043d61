using QuilActors.Cli.Tests.Reference;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>The scripts that check the web APIs against standards and other runtimes.</summary>
static class Conformance
{
    public static string Folder => Checkout.PathOf("tests/Sandbox.Tests/JavaScript/Conformance");

    public static string Read(string name) => File.ReadAllText(Path.Combine(Folder, name));
}
