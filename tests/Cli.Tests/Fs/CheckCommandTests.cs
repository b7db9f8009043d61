using QuilActors.Cli.Fs;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Fs;

public sealed class CheckCommandTests
{
    [Theory]
    [InlineData(DamageState.Repaired, ExitCode.Ok)]
    [InlineData(DamageState.Missing, ExitCode.Integrity)]
    [InlineData(DamageState.Lost, ExitCode.Integrity)]
    public void Damage_is_named_and_fails_the_check_unless_it_was_repaired(object state, int exit)
    {
        using var output = new StringWriter();
        var context = new CliContext(output, TextWriter.Null, _ => null);
        var node = new NodeCheckView("n1", 1, 1, 1, [new("docs", "a", "v7", (DamageState)state, [0])]);
        Assert.Equal(exit, CheckCommand.Report(
            context, new Printer(context, OutputFormat.Table, colors: false), [node, node with { Node = "n2" }]));
        Assert.Matches("n1,n2 +fs://docs/a +v7", output.ToString());
    }
}
