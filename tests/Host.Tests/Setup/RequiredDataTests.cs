using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Host.Tests.Setup;

public sealed class RequiredDataTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-data").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public async Task Only_a_node_that_ran_alone_in_this_network_needs_its_data_to_start()
    {
        var layout = new DevnetLayout(_home, 1, DevnetLayout.DefaultBasePort);
        DevnetSetup.Prepare(layout);
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([layout.Nodes[0].ConfigFile], [], _ => null));
        var key = RollbackDetector.KeyOf(
            NodeKeys.Read("n1", settings.Node.KeyFile).Seed.Span, GenesisSetup.Read(layout.GenesisFile).Filter);
        var alone = new RollbackDetector(default, key, 1, dialsPeers: false).Marker;
        var file = new StateMarkerFile(settings.Node.KeyFile, null);
        foreach (var marker in new[] { default, alone with { HasPeers = true }, alone })
        {
            RequiredData.CheckFolder(settings);
            await file.WriteAsync(marker);
        }
        var refused = Assert.Throws<SetupException>(() => RequiredData.CheckFolder(settings));
        Assert.Contains(settings.Node.Data, refused.Message, StringComparison.Ordinal);
    }
}
