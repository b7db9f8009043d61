using System.Security.Cryptography;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Apps;

public sealed class FileHashesTests : ProjectFolderTest
{
    static readonly Bytes32 One = new(SHA256.HashData("1"u8)), Two = new(SHA256.HashData("2"u8));

    TreeEntry Entry => new("a", $"{Folder}/a");

    [Theory]
    [InlineData(60, true)]
    [InlineData(0, false)]
    [InlineData(-60, false)]
    public void A_hash_is_remembered_only_if_the_next_write_must_change_the_status(int age, bool isRemembered)
    {
        Write("a|1");
        var before = Entry;
        var hashes = new FileHashes { Time = new StoppedClock(before.Info.LastWriteTimeUtc.AddSeconds(age)) };
        Assert.Equal(One, hashes.Of(before));
        CacheFile.Write($"{Folder}/hashes", hashes.Write);

        Write("a|2");

        Assert.Equal(isRemembered ? One : Two, CacheFile.Read($"{Folder}/hashes", FileHashes.Read)!.Of(before));
    }

    [Fact]
    public void An_edit_that_keeps_the_size_and_the_time_is_seen()
    {
        var hashes = new FileHashes { Time = new StoppedClock(DateTime.UtcNow.AddMinutes(1)) };
        Write("a|1");
        File.SetLastWriteTimeUtc(Entry.FullName, DateTime.UnixEpoch);
        Assert.Equal(One, hashes.Of(Entry));
        // The stopped clock only pretends that the file system's tick is over.
        var tick = WriteTimeOf("b");
        while (WriteTimeOf("a|2") == tick)
            continue;
        File.SetLastWriteTimeUtc(Entry.FullName, DateTime.UnixEpoch);

        Assert.Equal(Two, hashes.Of(Entry));

        DateTime WriteTimeOf(string file)
        {
            Write(file);
            return File.GetLastWriteTimeUtc($"{Folder}/{file[0]}");
        }
    }

    [Fact]
    public void A_cache_file_with_any_wrong_bit_or_without_its_end_is_missing()
    {
        CacheFile.Write(Entry.FullName, writer => writer.Write("text"));
        var whole = File.ReadAllBytes(Entry.FullName);
        Assert.Equal("text", Read(whole));
        foreach (var at in Enumerable.Range(0, whole.Length))
        {
            Assert.Null(Read(whole[..at]));
            Assert.Null(Read([.. whole[..at], (byte)(whole[at] ^ 1), .. whole[(at + 1)..]]));
        }

        string? Read(byte[] content)
        {
            Write("a", content);
            return CacheFile.Read(Entry.FullName, reader => reader.ReadString());
        }
    }

    sealed class StoppedClock(DateTime now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
