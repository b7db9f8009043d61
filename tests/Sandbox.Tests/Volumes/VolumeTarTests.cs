using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

public sealed class VolumeTarTests(TestVolumes volumes) : IClassFixture<TestVolumes>
{
    [VolumeFact, Trait("speed", "slow")]
    public async Task Archives_of_GNU_tar_come_back_unchanged()
    {
        using var volume = volumes.Open();
        using var copy = volumes.Files.OpenTemporary();
        await volumes.RunAsync(volume, """
            mkdir /data/in; cd /data/in; long=$(printf '%0200d\377' 0); mkdir -m 700 $long empty; mkfifo pipe
            seq 99999 > $long/$long; ln $long/$long hard; ln -s $long/$long soft; truncate -s 1M sparse
            find . -exec touch -h -d 1960-01-01 {} +; tar -cf ../gnu .; tar --format=pax -czf ../pax .
            """);
        foreach (var format in (string[])["gnu", "pax"])
        {
            MemoryStream archive = new(), exported = new();
            Assert.True(await volume.TryReadFileAsync($"data/{format}", archive));
            await Assert.ThrowsAsync<Refusal>(() => copy.ImportAsync("a/b", new MemoryStream(archive.ToArray()[1..])));
            await copy.ImportAsync("a/b", new MemoryStream(archive.ToArray()));
            await copy.ExportAsync("", exported);
            await volume.WriteFileAsync("data/out", new MemoryStream(exported.ToArray()));

            Assert.Empty(await volumes.RunAsync(volume, """
                cd /tmp; tar --warning=no-timestamp -xf /data/out; tar -df /data/gnu -C a/b
                list() { find $1 -printf '%P %M %T@ %l\n' | sort; }; test "$(list a/b)" = "$(list /data/in)"
                """));
        }
        Assert.False(await volume.TryReadFileAsync("data/in/soft", Stream.Null));
    }

    [VolumeFact, Trait("speed", "slow")]
    public async Task User_attributes_outlast_a_replay_and_an_archive_and_changes_clear_set_id_bits()
    {
        using var volume = volumes.Open();
        using var copy = volumes.Open();
        Assert.Equal(["755", "755", "755", "755", "6755", "EEXIST", "ENODATA"], await volumes.RunAsync(volume, """
            cd /data; touch f
            for change in 'echo >>' 'truncate -s 9' 'fallocate -l 99' 'chown 1000' touch; do
                chmod 6755 f; eval "$change f"; stat -c %a f
            done
            python3 -c 'import errno, os
            os.setxattr("f", "user.a=%", b"\0\n\xff" * 99); os.setxattr("f", "user.b", b"")
            for flag in os.XATTR_CREATE, os.XATTR_REPLACE:
                try: os.setxattr("f", "user.b", b"1", flag)
                except OSError as error: print(errno.errorcode[error.errno])
                if flag == os.XATTR_CREATE: os.removexattr("f", "user.b")'
            """));
        await TestVolumes.RestoreAsync(copy, await TestVolumes.RoundAsync(volume));
        var (imported, exported) = (new MemoryVolume(), new MemoryStream());
        Import(imported, await File.ReadAllBytesAsync(await copy.SaveArchiveAsync()));
        new VolumeExport(imported.Tree, "data/data", () => true).Write(exported);
        await volume.WriteFileAsync("data/out", new MemoryStream(exported.ToArray()));

        Assert.Equal(["['user.a=%'] True"], await volumes.RunAsync(volume, """
            cd /data; rm f; tar --xattrs -xmf out
            python3 -c 'import os; print(os.listxattr("f"), os.getxattr("f", "user.a=%") == b"\0\n\xff" * 99)'
            """));
    }

    [Theory]
    [InlineData("leaves its folder", "../outside=1")]
    [InlineData("not a folder", "link -> ..", "link/file=1")]
    [InlineData("no earlier file", "folder/", "link => folder")]
    [InlineData("both a folder", "name/", "name=1")]
    public void An_invalid_member_is_refused(string cause, params string[] entries)
        => Assert.Contains(cause, Assert.Throws<Refusal>(() => Import(new(), TestArchive.Tar(entries).Bytes)).Message);

    [Fact]
    public void An_archive_that_is_cut_anywhere_is_refused()
    {
        var tar = TestArchive.Tar("a=1", "b=2").Bytes;
        for (var length = 0; length <= tar.Length - (2 * TarHeaders.BlockBytes); length += TarHeaders.BlockBytes / 2)
            Assert.Contains("cut off", Assert.Throws<Refusal>(() => Import(new(), tar[..length])).Message);
    }

    [Fact]
    public void An_import_replaces_only_its_folder()
    {
        var volume = new MemoryVolume();
        volume.AddFile("other");
        Import(volume, TestArchive.Tar("old/file=1").Bytes);
        Import(volume, TestArchive.Tar("new=2").Bytes);

        Assert.Equal(["data", "new", "other"], volume.Tree.Walk(volume.Store.Root).Select(one => one.Name));
    }

    static void Import(MemoryVolume volume, byte[] tar)
        => new VolumeTar(volume.Tree, "data").Import(new MemoryStream(tar), isCompressed: false);
}
