using QuilActors.Host.Setup;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Host.Tests.Setup;

public sealed class StateMarkerFileTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-marker").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_marker_outlives_the_data_and_belongs_to_one_key()
    {
        var marker = new StateMarker(new RollbackCounter(1, 2, default), HasPeers: true);
        await Open("data").WriteAsync(marker);
        Directory.Delete(At("data"), recursive: true);
        Assert.Equal(marker, Open("data").Marker);
        Assert.Equal(default, new StateMarkerFile(At("other.key"), null).Marker);
    }

    [Fact]
    public async Task Later_markers_replace_the_first_even_if_its_file_was_deleted()
    {
        var file = Open("data");
        for (var counter = 1ul; counter <= 4; counter++)
        {
            if (counter == 3)
                File.Delete(At(StateMarkerFile.MarkerName));
            var marker = new StateMarker(new RollbackCounter(1, counter, default), HasPeers: true);
            await file.WriteAsync(marker);
            Assert.Equal(marker, Open("data").Marker);
        }
    }

    [Fact]
    public void A_renamed_folder_keeps_its_identity_and_a_copy_does_not()
    {
        var identity = Open("data").FolderIdentity;
        Directory.Move(At("data"), At("moved"));
        Directory.CreateDirectory(At("data"));
        File.Copy(At($"moved/{StateMarkerFile.SealName}"), At($"data/{StateMarkerFile.SealName}"));
        Assert.Equal(identity, Open("moved").FolderIdentity);
        Assert.NotEqual(identity, Open("data").FolderIdentity);
    }

    string At(string name) => Path.Combine(_folder, name);

    StateMarkerFile Open(string data) => new(At("node.key"), At(data));
}
