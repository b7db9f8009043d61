using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Base class of the tests that read the Compose project in the subfolder <c>shop</c>.</summary>
public abstract class ComposeTest : ProjectFolderTest
{
    protected Dictionary<string, string> Exported { get; } = [];

    protected string Shop => Path.Combine(Folder, "shop");

    private protected ComposeFlags Flags { get; set; } = new() { Web = "none" };

    /// <summary>A file with the one service <c>app</c>, whose further keys begin in line 4.</summary>
    protected static string App(params string[] lines)
        => $"services:\n  app:\n    image: shop\n{string.Concat(lines.Select(line => $"    {line}\n"))}";

    protected string Refused(string yaml) => Assert.Throws<CliException>(() => Plan(yaml)).Message;

    private protected DeployPlan Plan(string? yaml = null, DeployFlags? flags = null)
    {
        if (yaml is not null)
            Write($"shop/compose.yaml|{yaml}");
        return DeployPlan.Load(Shop, flags ?? new(), Flags, Exported.GetValueOrDefault)!;
    }

    private protected AppStack Stack(string? yaml = null) => Plan(yaml).Project.Manifest.Process!.Stack!;

    private protected StackService Service(params string[] lines) => Stack(App(lines)).Find("app")!;
}
