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

    [Fact]
    public async Task A_profile_that_denies_capabilities_below_bubblewrap_is_named()
    {
        Assert.True(await AppArmorProfile.TryInstallAsync(DenyCapabilities));
        var problem = await AppArmorProfile.FindBuildProblemAsync(hasProfile: true, DenyCapabilities);

        Assert.Contains("bwrap-userns-restrict", problem!.Fix);
        Assert.Null(await AppArmorProfile.FindBuildProblemAsync(hasProfile: true, _ => Task.CompletedTask));

        static Task DenyCapabilities(string[] words) => words.SkipWhile(one => one != "bwrap").Contains("mount")
            ? throw new CliException(ExitCode.Failed, "ToolFailed", "") : Task.CompletedTask;
    }
}
