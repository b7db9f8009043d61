using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Encryption;

public sealed class EncryptedFileTests : IDisposable
{
    static readonly StorageKey Key = new(new byte[32]);
    static readonly byte[] Content = [.. Enumerable.Range(0, 200_000).Select(static i => (byte)(i % 251))];

    readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_stored_row_decrypts_only_with_its_key_and_manifest()
    {
        var stored = Convert.FromHexString(
            "000102030405060708090a0b0c0d0e0f1011121314151617ff6ea3541446326727638b2691538d14eb6baaff");
        var (manifest, payload) = new RowCipher(Key, IsOn: false).Decrypt("encrypted.1:S", stored);
        Assert.Equal(("S", "name"), (manifest, System.Text.Encoding.UTF8.GetString(payload)));
        Assert.Same(stored, new RowCipher(Key, IsOn: true).Decrypt("encrypted.1:I", stored).Payload);
        Assert.Same(stored, new RowCipher(new(Content), IsOn: true).Decrypt("encrypted.1:S", stored).Payload);
    }

    [Fact]
    public void Each_LSM_file_has_its_own_keystream_and_reads_at_any_offset_after_a_restart()
    {
        using var directory = new LsmDirectory(_folder.Path, () => Assert.Fail("damaged"), Key);
        var outputs = new[] { directory.Create(), directory.Create() };
        foreach (var output in outputs)
        {
            output.Append(Content.AsSpan(..77));
            Assert.Equal(77, output.Append(Content.AsSpan(77..)));
            output.Complete();
        }
        var paths = Directory.GetFiles(_folder.Path);
        AssertHidden(File.ReadAllBytes(paths[0]), File.ReadAllBytes(paths[1]));
        var (reopened, part) = (new SortedRunFile(directory, 1, paths[0], FileMode.Open), new byte[70_000]);
        reopened.Read(12_345, part);
        Assert.Equal(Content[12_345..82_345], part);
        Assert.Equal(Content.Length, reopened.Length);
        GC.KeepAlive(outputs);
    }

    [Fact]
    public void A_scratch_slot_that_is_used_again_gets_another_keystream()
    {
        using var disk = File.OpenHandle(Path.Combine(_folder.Path, "pages"), FileMode.CreateNew, FileAccess.ReadWrite);
        var file = new ScratchFile(_folder.Path) { Create = _ => disk, Cipher = FileCipher.Ephemeral() };
        AssertHidden(WriteAndFree(), WriteAndFree());

        byte[] WriteAndFree()
        {
            var (handle, bytes) = (file.TryWrite(Content.AsSpan(..300))!.Value, new byte[300]);
            file.Read(handle, bytes);
            Assert.Equal(Content[..300], bytes);
            file.Free(handle);
            RandomAccess.Read(disk, bytes, 0);
            return bytes;
        }
    }

    [Fact]
    public void A_temporary_file_reads_from_any_position_and_is_never_overwritten()
    {
        using var file = new TemporaryFile(_folder.Path);
        file.Write(Content, 0, 99);
        file.Write(Content.AsSpan(99..));
        file.Position = 13;
        Assert.Throws<NotSupportedException>(() => file.WriteByte(0));
        using var read = new MemoryStream();
        file.CopyTo(read);
        Assert.Equal(Content[13..], read.ToArray());
    }

    static void AssertHidden(byte[] first, byte[] second)
    {
        Assert.Equal(-1, first.AsSpan().IndexOf(Content.AsSpan(..16)));
        Assert.NotEqual(first[^16..], second[^16..]);
    }
}
