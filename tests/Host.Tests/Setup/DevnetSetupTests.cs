using System.Net;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Tests.Setup;

public sealed class DevnetSetupTests : IDisposable
{
    const UnixFileMode Open = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    readonly DevnetLayout _layout = new(
        Directory.CreateTempSubdirectory("quil-test-").FullName, 2, DevnetLayout.DefaultBasePort);

    public void Dispose() => Directory.Delete(_layout.Home, recursive: true);

    IEnumerable<string> Folders()
        => Directory.EnumerateDirectories(_layout.Home, "*", SearchOption.AllDirectories).Prepend(_layout.Home);

    [Fact]
    public void Other_users_cannot_enter_a_network_whether_it_is_new_or_was_open()
    {
        File.SetUnixFileMode(_layout.Home, Open);
        DevnetSetup.Prepare(_layout);
        Assert.DoesNotContain(Folders(), OwnerOnly.IsOpen);
        foreach (var folder in Folders())
            File.SetUnixFileMode(folder, Open);
        DevnetSetup.Prepare(_layout);
        Assert.DoesNotContain(Folders(), OwnerOnly.IsOpen);
    }

    [Fact]
    public void On_one_host_every_node_and_machine_has_its_own_port_for_apps()
    {
        var layout = new DevnetLayout(_layout.Home, 4, _layout.BasePort);
        DevnetSetup.Prepare(layout, machines: 4);
        var all = DevnetSetup.ConfigFiles(layout, machines: 4)
            .Select(file => SettingsLoader.Read(SettingsLoader.LoadTree([file], [], _ => null))).ToList();
        Assert.Equal([8606, 8706, 8806, 8906, 8616, 8626, 8637], all.Select(one => one.Apps.Listen!.Port));
        Assert.Empty(all.Select(one => one.Apps.Listen).Intersect(all.Select(one => one.P2p.Listen)));
    }

    [Theory]
    [InlineData("10.0.0.1,10.0.0.2", "0.0.0.0", "/ip4/10.0.0.2/tcp/")]
    [InlineData("fd00::1,fd00::2", "::", "/ip6/fd00::2/tcp/")]
    public void Nodes_on_machines_of_their_own_listen_on_all_interfaces(string hosts, string listen, string peer)
    {
        DevnetSetup.Prepare(_layout, [.. hosts.Split(',').Select(IPAddress.Parse)]);
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([_layout.Nodes[0].ConfigFile], [], _ => null));
        Assert.Equal(IPAddress.Parse(listen), settings.P2p.Listen.Address);
        Assert.Equal(new IPEndPoint(IPAddress.Parse(listen), 8606), settings.Apps.Listen);
        var bootstrap = Assert.Single(settings.P2p.Bootstrap);
        Assert.StartsWith(peer, bootstrap, StringComparison.Ordinal);
        Assert.True(Multiaddr.TryParse(bootstrap, out _));
    }

    [Fact]
    public void A_home_with_other_things_in_it_keeps_its_rights()
    {
        File.SetUnixFileMode(_layout.Home, Open);
        File.WriteAllText(Path.Combine(_layout.Home, "notes.txt"), "");
        DevnetSetup.Prepare(_layout);
        Assert.Equal([_layout.Home], Folders().Where(OwnerOnly.IsOpen));
    }

    [Fact]
    public void Machines_of_one_node_have_certificates_of_one_authority_and_settings_of_their_own()
    {
        DevnetSetup.Prepare(_layout, machines: 3);
        var files = DevnetSetup.ConfigFiles(_layout, 3).ToArray();
        Assert.Equal(["m1", "m2", "m3", "n2"], files.Select(file => Path.GetFileName(Path.GetDirectoryName(file))));
        var settings = files.Select(
            file => SettingsLoader.Read(SettingsLoader.LoadTree([file], [], _ => null))).ToArray();
        Assert.Equal(["m1", "m2", "m3", null], settings.Select(one => one.Cluster?.Name));
        Assert.Equal(3, settings.Take(3).Select(one => one.Node.Data).Distinct().Count());
        Assert.Equal(_layout.Nodes[0].KeyFile, settings[2].Node.KeyFile);
        Assert.Equal(JournalStoreSetting.Postgres, settings[0].Journal.Store);
        Assert.Equal(MachineDiscovery.Database, settings[0].Cluster!.Discovery);
        Assert.Equal(settings.Take(3).Select(one => $"/ip4/127.0.0.1/tcp/{one.P2p.Listen.Port}"),
            settings[3].P2p.Bootstrap.Select(peer => peer.Split("/p2p/")[0]));
        Assert.Single(settings[0].P2p.Bootstrap);

        using var first = ClusterCertificate.Read(settings[0].Cluster!.Certificate);
        DevnetSetup.Prepare(_layout, machines: 4);
        using var same = ClusterCertificate.Read(settings[0].Cluster!.Certificate);
        using var added = ClusterCertificate.Read(Path.Combine(_layout.Nodes[0].Folder, "m4", "machine.key"));
        Assert.Equal(first.Own, same.Own);
        Assert.True(first.IsOurs(added.Own));
    }

    [Fact]
    public void Machines_with_hosts_of_their_own_share_ports_and_come_first()
    {
        DevnetSetup.Prepare(_layout, [.. "10.0.0.1,10.0.0.2,10.0.0.9".Split(',').Select(IPAddress.Parse)], 2);
        var settings = DevnetSetup.ConfigFiles(_layout, 2).Select(
            file => SettingsLoader.Read(SettingsLoader.LoadTree([file], [], _ => null))).ToArray();
        Assert.Equal(["10.0.0.1", "10.0.0.2"], settings.Take(2).Select(one => one.Cluster!.Host));
        Assert.Equal(settings[0].P2p.Listen, settings[1].P2p.Listen);
        Assert.StartsWith("/ip4/10.0.0.9/tcp/", Assert.Single(settings[1].P2p.Bootstrap), StringComparison.Ordinal);
        Assert.Equal(2, settings[2].P2p.Bootstrap.Count);
    }
}
