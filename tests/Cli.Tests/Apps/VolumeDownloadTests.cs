using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Cli.Tests.Apps;

public sealed class VolumeDownloadTests
{
    [Fact]
    public async Task Only_a_marked_member_counts_as_a_lost_file()
    {
        var (tar, saved) = (Archive(), new MemoryStream());

        var lost = await VolumeDownload.SaveAsync(to => to.WriteAsync(tar).AsTask(), saved, "/data/");

        Assert.Equal(["/data/photo"], lost);
        Assert.Equal(tar, saved.ToArray());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_export_that_ends_early_fails(bool breaksConnection)
    {
        var failure = await Assert.ThrowsAsync<CliException>(() => VolumeDownload.SaveAsync(async to =>
        {
            await to.WriteAsync(Archive().AsMemory(0, 100_000));
            if (breaksConnection)
                throw new IOException("the response ended prematurely");
        }, Stream.Null, null));

        Assert.Equal("ExportCutOff", failure.Code);
    }

    /// <summary>Its first file has the name and the content of a marker.</summary>
    static byte[] Archive()
    {
        const int size = 600 * TarHeaders.BlockBytes;
        var (tar, empty) = (new MemoryStream(), InodeAttributes.Of(InodeKind.File, 0));
        TarHeaders.Write(tar, new("other.lost", empty with { Size = size }));
        var end = tar.Length + size;
        TarHeaders.Write(tar, new("other.lost", empty) { Comment = VolumeExport.LostComment + "other" });
        tar.Write(new byte[end - tar.Length]);
        TarHeaders.Write(tar, new("photo.lost", empty) { Comment = VolumeExport.LostComment + "photo" });
        tar.Write(new byte[2 * TarHeaders.BlockBytes]);
        return tar.ToArray();
    }
}
