using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class PushAdviceTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(null, "with --web a:80,")]
    [InlineData("Push:shop", "with -o web=a:80,")]
    [InlineData("Form:shop", "with a:80 in the field Web service,")]
    [InlineData("Repository:shop", "with `quil app source shop --flag web=a:80`,")]
    public void Advice_names_a_flag_as_its_caller_can_pass_it(string? caller, string advice)
    {
        File.WriteAllText(
            Path.Join(_folder.FullName, "compose.yaml"), "services: { a: { image: a, ports: ['80', '81'] } }");
        var flags = new DeployFlags("shop") { Advice = FlagAdvice.Parse(caller) };

        var refused = Assert.Throws<CliException>(() => DeployPlan.Load(_folder.FullName, flags, new(), _ => null));

        Assert.Contains(advice, refused.Message);
    }
}
