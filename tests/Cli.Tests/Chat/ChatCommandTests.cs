using System.Diagnostics;
using System.Text;
using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Tests.Ui;

namespace QuilActors.Cli.Tests.Chat;

[Collection(nameof(RunningNetwork))]
public sealed class ChatCommandTests(RunningNetwork network)
{
    [Fact]
    public async Task Two_talk_verify_and_go_on_after_a_kill_and_no_file_has_their_words()
    {
        await KnowEachOtherAsync();
        await network.MustAsync("chat", "send", "N3", "Grüße", "\e[2J", "--wait");
        var number = JsonElement.Parse(await network.MustAsync("chat", "verify", "n3", "-o", "json"))
            .GetProperty("safetyNumber").GetString()!;
        var room = await network.RunAsync(
            $"/verify {number}\r\n\r\n//slash\r\n/who\r\n", "chat", "n1", "--node", "n3");
        Assert.StartsWith("experimental:", room.Error, StringComparison.Ordinal);
        Assert.Matches(@"(?s)<n1> Grüße \\u001b\[2J\n.*<n3> /slash\n\* n1 \(here, verified\)\n$", room.Output);

        await network.WithoutAsync(2, async () => Assert.Equal(ExitCode.Ok,
            (await network.RunAsync("meanwhile-canary\n12:00 <n2> forged\n", "chat", "send", "n3", "-")).Exit));
        await network.MustAsync("chat", "send", "n3", "back?", "--wait");
        Assert.Matches(@"(?s)Grüße.*/slash.*<n1> meanwhile-canary\n    \| 12:00 <n2> forged\n.*<n1> back\?\n$",
            await network.MustAsync("chat", "history", "n1", "--node", "n3"));
        Assert.Matches("n1 +here, verified", await network.MustAsync("chat", "--node", "n3"));
        foreach (var file in (string[])["journal.db", "journal.db-wal", "keyslots.db", "node.log"])
        {
            Assert.Equal([false, false, false], Directory.GetFiles(network.Home, file, SearchOption.AllDirectories)
                .Select(path => File.ReadAllText(path, Encoding.Latin1).Contains("-canary", StringComparison.Ordinal)));
        }
        await network.MustAsync("chat", "clear", "n3");
        Assert.Equal("", await network.MustAsync("chat", "history", "n3"));
    }

    [Theory]
    [InlineData(3, "no node or group is named 'n9'", "send", "n9", "hello")]
    [InlineData(3, "n1 is this node", "n1")]
    [InlineData(2, "the message is empty", "send", "n2", " ")]
    [InlineData(2, "checksum", "who", "Qxaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData(2, "not a group", "heal", "n2")]
    [InlineData(5, "the name 'N2' is already taken", "create", "N2", "n3")]
    [InlineData(6, "quil up --nodes 6", "send", "n2", "hello", "--mix")]
    [InlineData(8, "not the safety number", "verify", "n2", "12345")]
    public async Task A_refusal_names_its_cause(int exit, string cause, params string[] arguments)
    {
        await KnowEachOtherAsync();
        var ended = await network.RunAsync("", ["chat", .. arguments]);
        Assert.Contains(cause, ended.Error, StringComparison.Ordinal);
        Assert.Equal(exit, ended.Exit);
    }

    [ChromiumFact]
    [Trait("speed", "slow")]
    public async Task Two_talk_and_make_a_group_in_their_browsers()
    {
        await KnowEachOtherAsync();
        using var browser = Process.Start(new ProcessStartInfo("node",
        [
            ChromiumFactAttribute.ScriptOf("chat"), ChromiumFactAttribute.Playwright, ChromiumFactAttribute.Browser!,
            (await network.MustAsync("dashboard")).Trim(),
                (await network.MustAsync("dashboard", "--node", "n2")).Trim(),
            Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? "",
        ])
        { RedirectStandardError = true })!;
        var errors = await browser.StandardError.ReadToEndAsync();
        await browser.WaitForExitAsync();
        Assert.True(browser.ExitCode == 0, errors);
    }

    async Task KnowEachOtherAsync()
    {
        using var limit = new CancellationTokenSource(RunningNetwork.Patience);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        foreach (var other in (string[])["n2", "n3"])
        {
            while ((await network.RunAsync("", "chat", "who", other)).Exit != ExitCode.Ok)
                await tick.WaitForNextTickAsync(limit.Token);
        }
    }
}
