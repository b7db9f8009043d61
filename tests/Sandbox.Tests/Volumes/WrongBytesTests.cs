using QuilActors.Sandbox.Volumes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

/// <summary>A disk that returns other bytes than were written.</summary>
public sealed class WrongBytesTests : IDisposable
{
    const int Block = VolumeState.BlockBytes;

    readonly string _folder = Directory.CreateTempSubdirectory("quil-volume-").FullName;
    readonly StoredVolume _volume = new();
    int _faults;

    public WrongBytesTests() => _volume.Store.Blocks.OnFault = () => _faults++;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, Tier.Count(fast: 4, all: 12, soak: 300))];

    MemoryVolume Primary => _volume.Primary;

    public void Dispose() => FileTree.Delete(_folder);

    [Theory, InlineData(false), InlineData(true)]
    [Trait("wrong-bit", "Volume's content")]
    public void A_write_beside_a_flipped_bit_leaves_a_log_that_can_be_replayed(bool isStored)
    {
        var file = _volume.Add("table", 5 * Block);
        _volume.Commit(indexes: isStored);
        Primary.Blocks[file.Id][2 * Block][808] ^= 1;

        Assert.Equal(FileError.None, Primary.Files.Write(file, (2 * Block) + 8, "a new row"u8));
        _volume.Commit();

        var restored = _volume.Restore();
        Assert.Equal((_volume.Store.Settle(), 1), (restored.Store.Settle(), _faults));
        Assert.Equal(MemoryVolume.Describe(restored.Tree), MemoryVolume.Describe(Primary.Tree));
        Assert.Equal(0, _volume.Store.Extents.Unrepaired);
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Flipped_bits_and_lost_writes_change_no_file(int seed)
    {
        var (random, model) = (new Random(seed), new MemoryVolume());
        _volume.Store.Extents.ShouldCache = _ => random.Next(2) == 0;
        var (own, same) = (new Random(seed), new Random(seed));
        for (var step = 0; step < 200; step++)
        {
            Primary.ChangeRandomly(own);
            model.ChangeRandomly(same);
            _volume.Commit(indexes: random.Next(2) == 0);
            if (Primary.Blocks.Values.Where(one => one.Count > 0).MinBy(_ => random.Next()) is not { } file)
                continue;
            var (offset, block) = file.ElementAt(random.Next(file.Count));
            if (step % 4 == 0)
                block[random.Next(Block)] ^= 16;
            else if (step % 4 == 1)
                file.Remove(offset);
        }

        Assert.Equal(MemoryVolume.Describe(model.Tree), MemoryVolume.Describe(Primary.Tree));
        Assert.Equal(model.Store.Settle(), _volume.Restore().Store.Settle());
        Assert.NotEqual(0, _faults);
    }

    [Fact]
    public void A_snapshot_finds_all_damaged_blocks_and_is_refused_until_they_are_rebuilt()
    {
        Inode[] files = [_volume.Add("first", Block), _volume.Add("second", 9 * Block)];
        Array.ForEach(files, file => Primary.Blocks[file.Id][0][0] ^= 1);

        Assert.Throws<Refusal>(() => _volume.Snapshot(indexes: false));
        Assert.Equal(2, _volume.Store.Extents.Unrepaired);

        var repaired = MemoryVolume.Describe(Primary.Tree);
        _volume.Snapshot(indexes: false);
        Assert.Equal(repaired, MemoryVolume.Describe(_volume.Restore().Tree));
    }

    [Fact]
    public void A_damaged_block_that_no_log_has_fails_only_its_own_file()
    {
        var (scratch, other) = (_volume.Add("scratch", Block), _volume.Add("other", Block));
        scratch.Lookups = 1;
        Primary.Tree.DeleteIfPresent(["scratch"]);
        Primary.Files.Write(scratch, 0, [1, 2, 3]);
        _volume.Commit();
        Primary.Blocks[scratch.Id][0][9] ^= 1;

        Assert.Throws<UnreadableExtentException>(() => Primary.Tree.CopyTo(scratch, Stream.Null));
        Assert.Equal(FileError.None, Primary.Files.Write(other, 0, [1]));
        _volume.Snapshot();
        Assert.Equal(_volume.Store.Settle(), _volume.Restore().Store.Settle());
    }

    [Fact]
    public void A_replay_does_not_build_on_a_damaged_block()
    {
        var file = _volume.Add("table", Block);
        _volume.Commit();
        var standby = _volume.Restore();
        standby.Blocks[file.Id][0][100] ^= 1;
        Primary.Files.Write(file, 0, [1, 2, 3]);

        var refusal = Assert.Throws<Refusal>(() => standby.Store.Replay(Primary.TakeBatch().Records));

        Assert.Equal(IVolumeExtents.WrongBytes, refusal.Code);
    }

    [Fact]
    public void Spilled_records_with_a_flipped_bit_do_not_reach_the_log()
    {
        var spill = new MemoryStream();
        var (queue, data) = (new RecordQueue(() => spill), _volume.RandomBytes(Extent.BytesMax));
        while (queue.SpilledBytes == 0)
            queue.Next().Bytes(2, 0, VolumeSnapshot.Zeros, data);
        spill.GetBuffer()[1_000] ^= 1;

        Assert.Throws<WrongBytesException>(() =>
        {
            while (queue.Bytes > 0)
                queue.DequeueCut();
        });
    }

    [LinuxFact]
    [Trait("wrong-bit", "Volume's checkpoint")]
    public void No_flipped_bit_in_a_checkpoint_changes_what_is_loaded()
    {
        var (saved, files) = Save();
        var (path, refused) = ($"{_folder}/checkpoint", 0);
        var intact = File.ReadAllBytes(path);
        for (var bit = 0; bit < 8 * intact.Length; bit += Tier.Count(fast: 13, all: 3, soak: 1))
        {
            byte[] damaged = [.. intact];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(path, damaged);
            var copy = Open();
            if (!copy.TryReuse(saved.Position.Image))
            {
                refused++;
                continue;
            }
            Assert.Equal(files, MemoryVolume.Describe(new(copy.Files)));
            copy.Content.CloseAll();
            Assert.Equal(saved, new CheckpointFile(_folder).Load(new(new MemoryVolume()), static _ => true));
        }
        Assert.NotEqual(0, refused);
    }

    [LinuxFact]
    public void A_saved_copy_with_a_damaged_dirty_block_is_not_used()
    {
        Save();
        File.WriteAllBytes($"{_folder}/content/00/{Primary.Tree.Find(["dirty"])!.Id}", _volume.RandomBytes(Block));
        var copy = Open();

        Assert.Equal((null, 1), (copy.Resume(), copy.Usage.DiskFaults));
    }

    [LinuxFact]
    [Trait("wrong-bit", "Volume's replaced content")]
    public void Replaced_content_with_a_flipped_bit_does_not_stand_in_for_an_object()
    {
        var (copy, content) = (Open(), _volume.RandomBytes(Block));
        var tree = new VolumeTree(copy.Files);
        tree.ReplaceFile(["file"], new MemoryStream(content));
        copy.Settle();
        var file = tree.Find(["file"])!;
        var lost = new Extent(file, 0, Block, file.Content, new("lost", 1));
        copy.SetAside.Protect();
        copy.Clear();
        Assert.True(copy.SetAside.TryRead(lost, new byte[Block]));

        content[808] ^= 1;
        File.WriteAllBytes($"{_folder}/replaced/0/00/{file.Id}", content);

        Assert.False(copy.SetAside.TryRead(lost, new byte[Block]));
    }

    [LinuxFact]
    public void A_copy_that_was_ahead_of_its_checkpoint_checks_its_cache_after_the_replay()
    {
        var (photo, table) = (_volume.Add("photo", Block), _volume.Add("table", Block));
        _volume.Snapshot();
        var standby = Open();
        _volume.Replay(records => standby.Replay(records));
        var cached = standby.Store.Find(photo.Id)!.Extents![0];
        standby.Store.Extents.TryFill(cached, _volume.Fetch(cached.Source.Key));
        Assert.True(standby.TrySave(new(7, new(1, 2, standby.Settle().ToImage())) { Base = new(1, true, 1) }));
        Primary.Files.Write(table, 0, [1, 2, 3]);
        var batch = Primary.TakeBatch();
        standby.Replay(batch.Records);
        File.WriteAllBytes($"{_folder}/content/00/{photo.Id}", _volume.RandomBytes(Block));

        Assert.NotNull((standby = Open()).Resume());
        standby.Replay(batch.Records);

        Assert.Equal(MemoryVolume.Describe(Primary.Tree), MemoryVolume.Describe(new(standby.Files)));
        Assert.Equal((batch.State, 1), (standby.Settle(), standby.Usage.DiskFaults));
    }

    [Fact]
    public void Block_sums_find_the_next_block_with_data()
    {
        var (random, sums, model) = (new Random(1), new BlockSums(), new SortedDictionary<long, ulong>());
        for (var step = 0; step < 3_000; step++)
        {
            var (offset, from) = (Pick(), Pick());
            sums[offset] = model[offset] = (ulong)random.Next(3);
            var next = model.Where(one => one.Key >= from && one.Value != 0).Min(one => (long?)one.Key);
            Assert.Equal(next, sums.Next(from));
            Assert.Equal(model.GetValueOrDefault(from), sums[from]);
        }

        long Pick() => (((long)random.Next(5) << (6 * random.Next(4))) + random.Next(3)) * Block;
    }

    LocalCopy Open() => new(_folder, isLogged: false) { Fetch = _volume.Fetch };

    (VolumeCheckpoint, string[] Files) Save()
    {
        _volume.Add("first", Block);
        _volume.Commit(indexes: true);
        _volume.Add("second", Block);
        _volume.Snapshot();
        _volume.Add("dirty", Block);
        _volume.Commit();
        var copy = Open();
        _volume.Replay(records => copy.Replay(records));
        var checkpoint = new VolumeCheckpoint(7, new(1, 2, copy.Settle().ToImage())) { Base = new(1, true, 1) };
        Assert.True(copy.TrySave(checkpoint));
        return (checkpoint, MemoryVolume.Describe(Primary.Tree));
    }
}
