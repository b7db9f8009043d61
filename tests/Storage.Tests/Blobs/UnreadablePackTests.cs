using System.Security.Cryptography;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Blobs;

namespace QuilActors.Storage.Tests.Blobs;

public sealed class UnreadablePackTests : IDisposable
{
    readonly string _root = Directory.CreateTempSubdirectory("quil-packs-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Compaction_deletes_only_a_pack_that_it_has_read(bool fails, int left)
    {
        var disk = fails ? new BlobDisk { ReadPack = static (_, _, _) => throw new IOException("bad sector") } : null;
        using var packs = new BlobPacks(_root, static _ => null, TimeProvider.System, disk);
        byte[] data = [1, 2, 3];
        var hash = new Bytes32(SHA256.HashData(data));
        Assert.Null(await packs.PutAsync(hash, data));
        packs.Delete(hash);
        await packs.CompactAsync();
        Assert.Equal((left, fails), (Directory.GetFiles(_root, "*.pack").Length, packs.HasUnreadFiles));
    }
}
