using System.CommandLine;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Apps;

public sealed class MarketJobOptionsTests
{
    [Theory]
    [InlineData("--on market --budget 2", "workers are strangers")]
    [InlineData("--on market --reveal", "needs a --budget")]
    [InlineData("--on market --reveal --budget 2 --check 1", "is not a share")]
    [InlineData("--on cloud", "is not a place")]
    [InlineData("--reveal", "needs --on market")]
    [InlineData("--on members --copies 2", "needs --on market")]
    public void An_option_that_is_missing_or_would_be_ignored_is_refused(string line, string message)
        => Assert.Contains(message, Assert.Throws<CliException>(() => Parse(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("0", 0)]
    [InlineData("0.05", 0.05)]
    [InlineData("100%", 1)]
    public void A_share_is_a_percentage_or_a_fraction(string text, double rate)
        => Assert.Equal(new(true, 8_000_000_000, null, rate), Parse($"--on Market --reveal --budget 1 --check {text}"));

    [Fact]
    public void The_route_also_needs_the_consent_to_reveal()
        => Assert.Throws<AdminException>(() => MarketJobs.SpecOf(new(Reveal: false, 1)));

    static JobMarketRequest? Parse(string line)
    {
        var (options, command) = (new MarketJobOptions(), new Command("run"));
        Array.ForEach(options.Options, command.Add);
        return options.RequestOf(command.Parse(line));
    }
}
