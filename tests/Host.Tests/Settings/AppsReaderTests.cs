using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Tests.Settings;

public sealed class AppsReaderTests
{
    [Fact]
    public void By_default_apps_have_no_outbound_network()
    {
        Assert.Empty(Load().Outbound);
        Assert.Equal(new SlotLimits(), Load().Slots);
    }

    [Fact]
    public void The_operator_can_allow_all_public_addresses()
        => Assert.True(Assert.Single(Load("apps.outbound=[public]").Outbound).Opens("mail.test", 2_525));

    [Fact]
    public void Processes_run_only_if_allowed_and_in_a_sandbox_unless_that_is_off()
    {
        Assert.Null(Load("apps.sandbox=off").Processes);
        Assert.Equal(new(IsIsolated: true, null, null), Load("apps.processes=on").Processes);
        Assert.Equal(new(IsIsolated: false, "/apps", 32 << 20),
            Load("apps.processes=on", "apps.sandbox=off", "apps.cgroup=/apps", "apps.disk=32MiB").Processes);
    }

    [Fact]
    public void The_limits_on_calls_are_read() => Assert.Equal(
        new SlotLimits(8, 3, 1 << 30), Load("apps.calls=8", "apps.calls-per-app=3", "apps.memory=1GiB").Slots);

    [Theory]
    [InlineData("gateway.listen=\"0.0.0.0:8610\"", "127.0.0.1:8616")]
    [InlineData("gateway.listen=\"0.0.0.0:65535\"", null)]
    [InlineData("apps.listen=\"0.0.0.0:80\"", "0.0.0.0:80")]
    [InlineData("admin.listen=\"127.0.0.1:8606\"", null)]
    [InlineData("apps.listen=null", null)]
    public void Settings_without_a_port_for_apps_get_one_on_loopback(string set, string? listen)
        => Assert.Equal(listen, Load(set).Listen?.ToString());

    [Fact]
    public void Apps_publish_only_the_listed_ports_and_by_default_where_they_are_served()
    {
        Assert.Empty(Load().Tcp.Ports);
        var tcp = Load("apps.tcp-ports=[22, 30-31, \"40 - 40\"]", "apps.listen=\"0.0.0.0:80\"").Tcp;
        Assert.Equal([22, 30, 31, 40], Enumerable.Range(0, 50).Where(tcp.Allows));
        Assert.Equal("0.0.0.0", $"{tcp.Address}");
        Assert.Equal("127.0.0.2", $"{Load("apps.tcp-address=\"127.0.0.2\"").Tcp.Address}");
    }

    [Fact]
    public void The_domain_may_be_written_as_in_a_DNS_zone()
        => Assert.Equal("apps.example", Load("apps.domain=\"*.Apps.Example.\"").Domain);

    [Fact]
    public void Builds_take_their_limits_and_a_mirror() => Assert.True(
        Load("builds.memory=1GiB", "builds.time=1h", "builds.registry-mirror=\"https://mirror.test\"").Builds
            is { IsEnabled: true, MemoryBytes: 1 << 30, Time.TotalHours: 1, Mirror.Scheme: "https" });

    [Theory]
    [InlineData("apps.disk=1MiB", "16 MiB")]
    [InlineData("builds.memory=1MiB", "256 MiB")]
    [InlineData("builds.registry-mirror=mirror", "must be an origin")]
    [InlineData("apps.tcp-ports=[\"9-8\"]", "a port or a range")]
    [InlineData("apps.tcp-address=2222", "without a port")]
    [InlineData("apps.listen=8606", "an address with a port")]
    [InlineData("apps.domain=\"https://apps.example\"", "such as apps.example")]
    [InlineData("apps.outbound=[api.example]", "'api.example' must be an origin such as")]
    public void An_invalid_value_names_the_rule(string set, string rule) => Assert.Contains(
        rule, Assert.Single(Assert.Throws<SettingsException>(() => Load(set)).Problems).Message,
        StringComparison.Ordinal);

    static AppsSettings Load(params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([], sets.Select(set => "quil." + set), _ => null)).Apps;
}
