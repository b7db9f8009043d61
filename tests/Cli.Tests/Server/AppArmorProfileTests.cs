using QuilActors.Cli.Server;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Server;

public sealed class AppArmorProfileTests
{
    [Theory]
    [InlineData(null, "runuser")]
    [InlineData("apparmor_parser", "rm")]
    [InlineData("runuser", "rm")]
    public async Task The_profile_stays_only_if_a_sandbox_works_with_it(string? failing, string last)
    {
        List<string> programs = [];

        var works = await AppArmorProfile.TryInstallAsync(words =>
        {
            programs.Add(words[0]);
            return words[0] == failing ? throw new CliException(ExitCode.Failed, "ToolFailed", "") : Task.CompletedTask;
        });

        Assert.Equal((failing is null, last), (works, programs[^1]));
    }
}
