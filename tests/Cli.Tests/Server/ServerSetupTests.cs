using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using QuilActors.Cli.Doctor;
using QuilActors.Cli.Server;
using QuilActors.Cli.Shell;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Server;

/// <summary>The parts of a setup that leave the machine alone. The drill <c>three-servers</c> runs the whole.</summary>
public sealed class ServerSetupTests : IDisposable
{
    static readonly ServerSettings Settings = new(
        "shop.example", "ops@shop.example", new("https://ca.example/dir"), null, ["quil.apps.calls=32"]);

    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData("*.a.example", "192.0.2.1", "Ok")]
    [InlineData("*.a.example", "", "Fault")]
    [InlineData("*.a.example", "192.0.2.1 2001:db8::1", "Fault")]
    [InlineData("*.a.example", "127.0.1.1", "Fault")]
    [InlineData("a.example", "127.0.1.1", "Warning")]
    public void Every_address_of_a_name_must_lead_here(string name, string found, string health)
    {
        var addresses = found.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse);
        Assert.Equal(health, $"{Preflight.Dns(name, [.. addresses], [IPAddress.Parse("192.0.2.1")]).Health}");
    }

    [Theory]
    [InlineData(19, "Ok", "agrees")]
    [InlineData(-10, "Warning", "10.0s ahead of")]
    [InlineData(140, "Fault", "2m 0s behind")]
    public void A_slow_response_is_no_wrong_clock(int theirSeconds, string health, string text)
    {
        var sent = DateTimeOffset.UnixEpoch;
        var finding = Preflight.Clock("the CA", sent, sent.AddSeconds(theirSeconds), sent.AddSeconds(20));
        Assert.Equal(health, $"{finding.Health}");
        Assert.Contains(text, finding.Found);
    }

    [Fact]
    public void A_taken_port_is_named()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var taken = (IPEndPoint)other.LocalEndpoint;
        Assert.EndsWith($"port {taken.Port}", MachineProbe.Ports([taken]).Found);
    }

    [Theory]
    [InlineData("""{"newOrder":"x","meta":{"termsOfService":"terms"}}""", "terms", "Ok")]
    [InlineData("""{"newOrder":"x","meta":{"externalAccountRequired":true}}""", null, "Fault")]
    [InlineData("<html>", null, "Fault")]
    [InlineData("[]", null, "Fault")]
    public void The_directory_gives_the_terms(string directory, string? terms, string health)
    {
        var probe = CaProbe.Of("ca.example", directory, Finding.Good("clock", ""));
        Assert.Equal((terms, health), (probe.Terms, $"{probe.Findings[^1].Health}"));
    }

    [Theory]
    [InlineData("https://Apps.Example/", "apps.example")]
    [InlineData("*.apps.example.", "apps.example")]
    [InlineData("bücher.example", "xn--bcher-kva.example")]
    public async Task A_domain_works_however_it_is_typed(string typed, string domain)
        => Assert.Equal(domain, (await ReadAsync("--domain", typed)).Domain);

    [Theory]
    [InlineData("--domain", "192.0.2.1")]
    [InlineData("--domain", "localhost")]
    [InlineData("--domain", "a.example:443")]
    [InlineData("--email", "ops")]
    [InlineData("--acme-directory", "http://ca.example/dir")]
    public async Task A_wrong_value_is_named(string option, string value)
        => Assert.Contains(value, (await Assert.ThrowsAsync<CliException>(() => ReadAsync(option, value))).Message);

    [Fact]
    public async Task A_repetition_keeps_what_it_leaves_out()
    {
        Assert.Equal(Settings.ToJson(), (await ReadAsync()).ToJson());
        Assert.Equal(["quil.apps.calls=8"], (await ReadAsync("--set", "quil.apps.calls=8")).Sets);
        Assert.Equal(["a={b=1}", "a={c=2}"],
            (await ReadAsync("--set", "quil.apps.calls=", "--set", "a={b=1}", "--set", "a={c=2}")).Sets);
    }

    [Fact]
    public async Task A_named_value_is_shared_even_if_this_server_has_it_already()
    {
        var settings = await ReadAsync(
            "--email", Settings.Email, "--set", "quil.apps.calls=32", "--set", "quil.apps.sandbox=off");
        Assert.Equal(["quil.acme.email", "quil.apps.calls"], settings.Unsent!);
    }

    [Fact]
    public void A_setting_that_drops_the_domains_certificate_is_a_fault()
    {
        var settings = Settings with { Sets = ["quil.acme.names=[s3.example]"] };
        var node = SettingsLoader.Read(SettingsLoader.LoadLayers([ServerHome.LayerOf(settings)]));
        Assert.StartsWith("quil.acme.names", Assert.Single(Preflight.Overrides(settings, node)).Found);
    }

    [Fact]
    public void The_first_format_of_the_settings_is_read() => Assert.Equal(Settings.ToJson(), ServerSettings.Parse("""
        {"domain":"shop.example","email":"ops@shop.example","acmeDirectory":"https://ca.example/dir",
         "acmeRoots":null,"sets":["quil.apps.calls=32"]}
        """u8, "the sample").ToJson());

    [Fact]
    public void Every_server_has_the_same_ports_and_keeps_its_address()
    {
        var layout = ServerHome.LayoutOf(_home, "n3");
        DevnetSetup.WriteConfig(layout.Nodes[^1], [], null, layout);
        ServerHome.Configure(_home, "n3", Settings, [IPAddress.Parse("192.0.2.3")]);
        ServerHome.Configure(_home, "n3", Settings, []);
        DevnetSetup.WriteConfig(layout.Nodes[^1], [], null, layout);

        var node = SettingsLoader.Read(SettingsLoader.LoadTree([layout.Nodes[^1].ConfigFile], [], _ => null));

        Assert.Equal([80, 443, 8336, 8603, 8605, 8608],
            MachineProbe.ListenersOf(node).Where(one => !IPAddress.IsLoopback(one.Address)).Select(one => one.Port));
        Assert.Equal("/ip4/192.0.2.3/tcp/8336", $"{Assert.Single(node.P2p.Announce)}");
        Assert.Equal(Settings.Domain, node.Apps.Domain);
        Assert.True(ServerHome.IsConfigured(_home, "n3", Settings, []));
        Assert.False(ServerHome.IsConfigured(_home, "n3", Settings with { Sets = [] }, []));
    }

    [Theory]
    [InlineData("y", true, null)]
    [InlineData("", true, "Declined")]
    [InlineData("y", false, "Usage")]
    public async Task A_plan_needs_the_agreement_of_a_person(string typed, bool isInteractive, string? code)
    {
        using var error = new StringWriter();
        var context = new CliContext(TextWriter.Null, error, _ => null)
        { Input = new StringReader(typed), IsInteractive = isInteractive };

        var refusal = await Record.ExceptionAsync(
            () => new ServerSetup(context).ConfirmAsync(new RootCommand().Parse(""), ["accept the terms"], default));

        Assert.Equal(code, ((CliException?)refusal)?.Code);
        Assert.Contains("accept the terms", error.ToString());
    }

    [Fact]
    public async Task A_local_network_does_not_overwrite_a_server()
    {
        await File.WriteAllBytesAsync(Path.Combine(_home, ServerSettings.FileName), Settings.ToJson());
        var context = new CliContext(TextWriter.Null, TextWriter.Null, _ => null);
        Assert.Equal(ExitCode.Conflict, await CommandTree.RunAsync(context, ["init", "--home", _home]));
    }

    [Theory]
    [InlineData(true, "", "quil.apps.outbound=[\"public\"]"), InlineData(false, "", null)]
    [InlineData(true, " --set quil.apps.outbound=[]", "quil.apps.outbound=[]")]
    public async Task Only_a_new_network_lets_apps_reach_public_addresses(bool isNew, string more, string? set)
    {
        var settings = await ReadAsync(null, isNew, $"--domain a.test --email a@a.test{more}".Split(' '));
        Assert.Equal(set, settings.Sets.SingleOrDefault());
        Assert.Equal(isNew, settings.Unsent!.Contains("quil.apps.outbound"));
    }

    static Task<ServerSettings> ReadAsync(params string[] arguments) => ReadAsync(Settings, false, arguments);

    static Task<ServerSettings> ReadAsync(ServerSettings? stored, bool isNewNetwork, string[] arguments)
    {
        var options = new SettingsOptions();
        var verb = Verb.Plain("init", "", (_, _) => Task.FromResult(0), options.All);
        return options.ReadAsync(verb.Parse(arguments), stored, isNewNetwork, default);
    }
}
