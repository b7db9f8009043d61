using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Setup;

public sealed class FullDiskTests : IDisposable
{
    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    /// <summary>A network starts again on a disk without room, so that something can be deleted.</summary>
    [Fact]
    public void Files_that_do_not_change_are_not_written_again()
    {
        var layout = new DevnetLayout(_home, 2, 20_000);
        DevnetSetup.Prepare(layout);
        var longAgo = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var files = Directory.GetFiles(_home, "*", SearchOption.AllDirectories);
        foreach (var file in files)
            File.SetLastWriteTimeUtc(file, longAgo);
        DevnetSetup.Prepare(layout);
        Assert.Equal(files.Order(), Directory.GetFiles(_home, "*", SearchOption.AllDirectories).Order());
        Assert.All(files, file => Assert.Equal(longAgo, File.GetLastWriteTimeUtc(file)));
        DevnetSetup.Prepare(new DevnetLayout(_home, 2, 20_100));
        Assert.NotEqual(longAgo, File.GetLastWriteTimeUtc(layout.Nodes[0].ConfigFile));
    }

    [FullDeviceFact]
    public void A_log_that_takes_no_line_stops_nobody()
    {
        using var device = new FileStream("/dev/full", FileMode.Open, FileAccess.Write, FileShare.Write, 0);
        using var full = new StreamWriter(device) { AutoFlush = true };
        var log = new NodeLog(full);
        for (var i = 0; i < 3; i++)
            log.Info("nobody reads this");
        Assert.Throws<IOException>(() => full.WriteLine("but a write fails"));
    }
}
