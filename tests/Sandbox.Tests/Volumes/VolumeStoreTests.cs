using QuilActors.Sandbox.Volumes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class VolumeStoreTests
{
    const int Block = VolumeState.BlockBytes;

    readonly MemoryVolume _volume = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, Tier.Count(fast: 5, all: 20, soak: 1_000))];

    FileOperations Files => _volume.Files;

    VolumeStore Store => _volume.Store;

    [Theory, MemberData(nameof(Seeds))]
    public void A_snapshot_taken_during_changes_is_exact_with_the_log_of_that_time(int seed)
    {
        var (random, follower, restored) = (new Random(seed), new MemoryVolume(), new MemoryVolume());
        for (var step = 0; step < 150; step++)
        {
            _volume.ChangeRandomly(random);
            var (records, state) = _volume.TakeBatch();
            follower.Store.Replay(records);
            Assert.Equal(state, follower.Store.Settle());
        }
        var snapshot = new RecordWriter();
        foreach (var _ in VolumeSnapshot.Steps(Store, snapshot).SelectMany(_ => Enumerable.Range(0, 3)))
            _volume.ChangeRandomly(random);

        restored.Store.Replay(snapshot.Written);
        Assert.NotEqual(Store.Settle(), restored.Store.Settle());
        restored.Store.Replay(_volume.TakeBatch().Records);

        Assert.Equal((Store.Settle(), Store.LastId), (restored.Store.Settle(), restored.Store.LastId));
        Assert.Equal(MemoryVolume.Describe(_volume.Tree), MemoryVolume.Describe(restored.Tree));
        Assert.Equal(Store.Inodes.Count, restored.Store.Inodes.Count);
        Assert.Equal(_volume.Blocks.Keys.Order(), restored.Blocks.Keys.Order());
    }

    [Fact]
    public void Only_the_bytes_that_differ_are_logged()
    {
        var (file, page) = (_volume.AddFile("table"), Filled(2 * Block, 7));
        Files.Write(file, 0, page);
        var before = _volume.TakeBatch().State;
        page[5_000]++;
        Files.Write(file, 0, page);

        var (records, after) = _volume.TakeBatch();
        Assert.InRange(records.Length, 1, 64);
        Assert.NotEqual(before, after);
    }

    [Theory, InlineData(0), InlineData(1)]
    public void A_full_volume_refuses_growth_but_not_overwrites_holes_or_deletions(byte filler)
    {
        Files.Quota = new(4 * Block, Files: 2);
        var (large, other) = (_volume.AddFile("large"), _volume.AddFile("other"));
        Assert.Equal(FileError.None, Files.Write(large, 0, Filled(4 * Block, filler)));
        Assert.Equal(FileError.None, Files.Truncate(other, 1L << 40));
        _volume.TakeBatch();

        Assert.Equal(FileError.NoSpace, Files.Write(large, 4 * Block, [filler]));
        Assert.Equal(FileError.NoSpace, Files.Write(other, 0, [1]));
        Assert.Equal(FileError.NoSpace, Files.Allocate(other, 0, 1));
        Assert.Equal(FileError.NoSpace, Files.Link(Store.Root, "third", other));
        Assert.Empty(_volume.TakeBatch().Records);

        Assert.Equal(FileError.None, Files.Write(large, 0, Filled(4 * Block, 9)));
        Assert.Equal(FileError.None, Files.Remove(Store.Root, "large"));
        Assert.Equal(FileError.None, Files.Write(other, 0, [1]));
    }

    [Fact]
    public void A_full_disk_refuses_new_blocks_only()
    {
        var file = _volume.AddFile("file");
        Files.Write(file, 0, [1]);
        Files.Quota = Files.Quota with { DiskBytes = -1 };

        Assert.Equal((FileError.None, FileError.NoSpace), (Files.Write(file, 1, [2]), Files.Write(file, Block, [2])));
    }

    [Fact]
    public void A_deleted_open_file_is_not_logged_and_counts_until_it_is_forgotten()
    {
        var file = _volume.AddFile("scratch");
        file.Lookups = 1;
        Files.Remove(Store.Root, "scratch");
        var state = _volume.TakeBatch().State;
        Files.Write(file, 0, [1]);

        Assert.Equal((state, 0, (1, 1)), (Store.Settle(), Store.Log!.Bytes, Store.Used));
        Store.Forget(file, 1);
        Assert.Equal((state, (0, 0), 0), (Store.Settle(), Store.Used, _volume.Blocks.Count));
    }

    [Fact]
    public void A_listing_continues_after_its_entries_were_deleted()
    {
        for (var name = 0; name < 50; name++)
            _volume.AddFile($"{name}");
        var all = Store.Root.Entries!.ToArray();
        Array.ForEach(all[..20], entry => Files.Remove(Store.Root, entry.Name));

        Assert.Equal(all[20..], Store.Root.Entries.After(all[19].Cookie));
    }

    [Fact]
    public void A_snapshot_of_damaged_content_fails()
    {
        var file = _volume.AddFile("file");
        Files.Write(file, 0, [1]);
        _volume.Blocks[file.Id][0][0]++;

        Assert.Throws<WrongBytesException>(() => VolumeSnapshot.Steps(Store, new()).Count());
    }

    [Theory]
    [InlineData("0902"), InlineData("0501"), InlineData("0500"), InlineData("06020101"), InlineData("0102000105")]
    [InlineData("010200FFFFFF7F"), InlineData("03010205"), InlineData("02FFFFFFFFFFFFFFFFFFFFFF")]
    [InlineData("07020101"), InlineData("07020401000161")]
    public void Malformed_records_are_refused(string hex)
        => Assert.Throws<InvalidDataException>(() => Store.Replay(Convert.FromHexString(hex)));

    /// <summary>The golden sample of the format: it has each kind of record.</summary>
    [Fact]
    public void A_stored_chunk_keeps_its_records_and_checksum()
    {
        const string chunk = "AYM8AACAqqqq6p9ZRFTsYHY56Plq5qZmYOAGZgBmerGbADiAXc9+O5of3AMO8SVFpkgJNsYcU0K6lWKvfvpR"
            + "InfozrofZczDVcspcucQJ1Gqrcv2VprN+1aU2NyTmUTI0zwN70ymBBj/H1ZUAdC2hGl8b+oOd4fX/phLHQ==";
        var file = _volume.AddFile("caf\u00e9");
        Files.Write(file, Block, "stored bytes"u8);
        Files.Truncate(file, Block + 6);
        Files.Create(Store.Root, "link", InodeAttributes.Of(InodeKind.Link, 0) with { Target = "target" });
        _volume.AddFile("gone");
        Files.Remove(Store.Root, "gone");
        var (restored, written) = (new MemoryVolume(), _volume.TakeBatch().Records);

        var records = new RecordChunk().Decode(Convert.FromBase64String(chunk)).ToArray();
        restored.Store.Replay(records);

        Assert.Equal(records, written);
        Assert.Equal(new(Block, 2, 0x6E91645603E5CCE0), restored.Store.Settle());
    }

    /// <summary>The golden sample of the record that the second version added.</summary>
    [Fact]
    public void Extended_attributes_keep_their_record_and_checksum()
    {
        const string record = "07020B" + "060002" + "757365722E61" + "00FF";
        var (file, restored) = (_volume.AddFile("file"), new MemoryVolume());
        restored.Store.Replay(_volume.TakeBatch().Records);
        Files.SetExtended(file, "user.a", "\0\u00ff");
        Assert.StartsWith(record, Convert.ToHexString(_volume.TakeBatch().Records));
        restored.Store.Replay(Convert.FromHexString(record));
        Assert.Equal(new(0, 1, 0xACB7106ED126534E), restored.Store.Settle());
    }

    [Fact]
    public void Extended_attributes_are_bounded()
    {
        var file = _volume.AddFile("file");
        _volume.TakeBatch();
        Assert.Equal(FileError.NotSupported, Files.SetExtended(file, "security.capability", ""));
        Assert.Equal(FileError.NoSpace, Files.SetExtended(file, "user.a", new('x', 1 << 16)));
        Files.Quota = Files.Quota with { Files = 2 };
        Assert.Equal(FileError.NoSpace, Files.SetExtended(file, "user.a", new('x', 600)));
        Assert.Empty(_volume.TakeBatch().Records);
    }

    static byte[] Filled(int length, byte value) => [.. Enumerable.Repeat(value, length)];
}
