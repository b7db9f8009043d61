using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Hocon;
using QuilActors.Host.Settings;

namespace QuilActors.Host.Tests.Settings;

public sealed class MixReaderTests
{
    static MixSettings Load(params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([], [.. sets.Select(set => $"quil.mix.{set}")], _ => null)).Mix;

    [Fact]
    public void The_reference_has_the_defaults_of_the_code() => Assert.Equal(new MixSettings(), Load());

    [Theory]
    [InlineData("off", MixRun.Off)]
    [InlineData("Always", MixRun.Always)]
    void The_ways_to_run_are_read(string text, MixRun run) => Assert.Equal(run, Load($"run={text}").Run);

    [Fact]
    public void The_letters_of_the_largest_batch_fit_into_requests()
        => Assert.InRange(Load("slots=2304").Rules.LetterBytesMax, 0, NetLimits.MessageBytesMax);

    [Theory]
    [InlineData("like 961 or 1024", "slots=1000")]
    [InlineData("64..2304", "slots=4096")]
    [InlineData("on-demand, always, off", "run=on")]
    [InlineData("4 MiB a second", "link-rate=1MiB")]
    public void What_cannot_work_is_refused_with_the_mend(string mend, string set) => Assert.Contains(
        mend, Assert.Single(Assert.Throws<SettingsException>(() => Load(set)).Problems).Message,
        StringComparison.Ordinal);
}
