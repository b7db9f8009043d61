using QuilActors.Protocols.Files;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

/// <summary>What small writes and small files cost in dirty bytes, fetches and disk space.</summary>
public sealed class SmallWriteTests : IDisposable
{
    const int Block = VolumeState.BlockBytes, Songs = 8, SongBytes = 3 << 19;

    readonly string _folder = Directory.CreateTempSubdirectory("quil-volume-").FullName;
    readonly StoredVolume _volume = new();

    public void Dispose() => FileTree.Delete(_folder);

    [Fact]
    public void Tags_make_only_their_blocks_dirty_and_their_replay_fetches_nothing()
    {
        var songs = AddSongs(Songs, SongBytes);
        Tag(_volume.Primary, songs);
        _volume.Commit();

        var restored = _volume.Restore();

        Assert.Empty(_volume.Fetched);
        Assert.Equal(3 * Songs * Block, restored.Store.LocalBytes);
        Assert.Equal(3 * Songs * Block, _volume.Store.LocalBytes - (_volume.Store.Extents.PresentBlocks * Block));
        Assert.Equal(MemoryVolume.Describe(_volume.Primary.Tree), MemoryVolume.Describe(restored.Tree));
    }

    [Fact]
    public void A_log_without_cuts_fetches_what_it_changes_and_makes_only_those_blocks_dirty()
    {
        var songs = AddSongs(Songs, SongBytes);
        var tagged = _volume.CommitWithoutCuts(volume => Tag(volume, songs));

        var restored = _volume.Restore();

        Assert.NotEmpty(_volume.Fetched);
        Assert.Equal(3 * Songs * Block, restored.Store.LocalBytes);
        Assert.Equal(MemoryVolume.Describe(tagged.Tree), MemoryVolume.Describe(restored.Tree));
    }

    [Fact]
    public void Writes_all_over_a_file_leave_a_bounded_number_of_extents()
    {
        var (file, most) = (_volume.Add("table", Extent.BytesMax), 0);
        _volume.Snapshot();
        for (var offset = 0; offset < Extent.BytesMax; offset += 2 * Block)
        {
            _volume.Primary.Files.Write(file, offset, "row"u8);
            most = Math.Max(most, file.Extents!.Count);
        }

        Assert.Equal(ContentEditor.NeighboursMax, most);
    }

    [Fact]
    public void A_change_in_each_page_of_a_table_logs_few_whole_pages()
    {
        var file = _volume.Add("table", Extent.BytesMax);
        _volume.Snapshot();
        var stored = _volume.Objects.Values.Sum(static one => one.Length);
        for (var offset = 0; offset < Extent.BytesMax; offset += 2 * Block)
            _volume.Primary.Files.Write(file, offset + Block - 1, "row"u8);
        _volume.Commit();

        var logged = _volume.Objects.Values.Sum(static one => one.Length) - stored;

        Assert.InRange(logged, ContentEditor.EditedBytesMax, Extent.BytesMax / 6);
        Assert.Equal(MemoryVolume.Describe(_volume.Primary.Tree), MemoryVolume.Describe(_volume.Restore().Tree));
    }

    [LinuxFact]
    public void The_parts_of_an_extent_that_is_cut_during_a_dissolution_are_dissolved_too()
    {
        var (first, second) = (_volume.Add("first", 8 * Block).Id, _volume.Add("second", 8 * Block).Id);
        _volume.Snapshot();
        var (key, chunk) = _volume.Objects.First();
        var copy = new LocalCopy(_folder, isLogged: false) { Fetch = _volume.Fetch };
        _volume.Replay(records => copy.Replay(records));
        foreach (var extent in copy.Store.Extents.Objects[key].Extents.ToList())
            copy.Store.Extents.TryFill(extent, _volume.Fetch(key));
        var (later, server) = (copy.Store.Find(second)!.Extents![0], new ExtentServer(copy, new(), new()));
        // The first extent is found damaged, which gives this test its turn between two steps.
        copy.Store.Find(first)!.Extents![0].HasSums = false;
        File.WriteAllBytes($"{_folder}/content/00/{first}", [1]);
        copy.Store.Blocks.OnFault = () => copy.Files.Write(later.Inode, 3 * Block, "a write of the app"u8);

        server.Answer(new(ExtentVerb.Apply, key) { Action = ExtentAction.Dissolve }, chunk);

        Assert.StartsWith("a write", System.Text.Encoding.Latin1.GetString(
            new VolumeTree(copy.Files).Read(later.Inode).First().Span[(3 * Block)..]));
        Assert.Empty(copy.Store.Extents.Objects);
    }

    /// <summary>The golden sample of the record that the third version added.</summary>
    [Fact]
    public void A_cut_keeps_its_record()
    {
        const string record = "0A02" + "020303AC02" + "010105";
        var (writer, cut) = (new RecordWriter(), new CutRecord(2 * Block, 3 * Block, new(3, 300), Block, new(1, 5)));

        writer.Cut(2, cut);

        Assert.Equal(record, Convert.ToHexString(writer.Written));
        Assert.Equal(cut, new RecordReader(Convert.FromHexString(record).AsSpan(2)).Cut());
        Assert.Throws<InvalidDataException>(() => _volume.Store.Replay(Convert.FromHexString("0A02020303AC02030105")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_miss_of_a_small_file_fetches_at_most_one_mebibyte(bool isIndexed)
    {
        int[] sizes = [20_000, 3 << 20, 400_000, 100, 20_000, ChunkCutter.SmallBytes - Block, 60_000];
        for (var file = 0; file < 5 * sizes.Length; file++)
            _volume.Add($"{file}", sizes[file % sizes.Length]);
        _volume.Snapshot(isIndexed);
        var copy = _volume.Restore();

        foreach (var file in copy.Store.Inodes.Where(static one => one.Attributes.Size <= ChunkCutter.SmallBytes))
        {
            _volume.Fetched.Clear();
            copy.Tree.CopyTo(file, Stream.Null);
            Assert.InRange(_volume.Fetched.Distinct().Sum(key => _volume.Objects[key].Length), 0, 1 << 20);
        }
        Assert.Contains(_volume.Objects.Values, static one => one.Length > 2 << 20);
    }

    [Fact]
    public void A_large_object_with_small_files_is_stored_again()
    {
        var (thumbnails, photos) = (new ExtentObject("thumbnails", 1), new ExtentObject("photos", 1));
        for (var file = 0; file < 8; file++)
        {
            var (size, source) = file % 2 == 0 ? (400_000, thumbnails) : (800_000, photos);
            var inode = _volume.Add($"{file}", size);
            var length = (int)BlockEditor.BlocksOf(inode.Attributes.Size) * Block;
            _volume.Store.Extents.AddPresent(new(inode, 0, length, inode.Content, source));
            source.Bytes = (0, source.Bytes.Records + length);
        }

        var chosen = new ObjectSelector(_volume.Store.Extents, new(_folder)).Choose(ObjectChoice.Sparse, 1 << 30, []);

        Assert.Equal([thumbnails], chosen);
    }

    [LinuxFact]
    public void A_short_log_that_makes_many_blocks_dirty_does_not_take_the_journals_reserve()
    {
        const long total = 1L << 30, room = 20 << 20;
        var (file, floor) = (_volume.Add("sparse", 0), DiskPolicy.ReserveOf(DiskUse.ExistingData, total));
        for (var offset = 0L; offset < 2 * room; offset += Block)
            _volume.Primary.Files.Write(file, offset, [1]);
        _volume.Commit();
        LocalCopy copy = null!;
        copy = new(_folder, isLogged: false) { DiskOf = _ => (floor + room - copy.Store.LocalBytes, total) };

        var refusal = Assert.Throws<Refusal>(() => _volume.Replay(records => copy.Replay(records)));

        Assert.Equal(Refusal.DiskFull, refusal.Code);
        Assert.InRange(copy.Store.LocalBytes, room / 2, room);
    }

    [LinuxFact]
    public void A_replay_gives_up_what_it_has_cached_before_it_runs_out_of_room()
    {
        const long total = 1L << 30, room = 12 << 20;
        var songs = AddSongs(6, RecordChunk.FullBytes);
        var tagged = _volume.CommitWithoutCuts(volume =>
        {
            for (var offset = 0; offset < 3 * Block; offset += Block)
                songs.ForEach(song => volume.Files.Write(volume.Store.Find(song)!, (2 << 20) + offset, "tag"u8));
        });
        var (free, most) = (DiskPolicy.ReserveOf(DiskUse.NewData, total) + room, 0L);
        LocalCopy copy = null!;
        copy = new(_folder, isLogged: false) { Fetch = _volume.Fetch, DiskOf = Measure };

        _volume.Replay(records => copy.Replay(records));

        Assert.Equal(tagged.Store.Settle(), copy.Settle());
        Assert.InRange(most, room, room + RecordChunk.BytesMax);

        (long, long) Measure(string folder)
        {
            most = Math.Max(most, copy.Store.LocalBytes);
            return (free - copy.Store.LocalBytes, total);
        }
    }

    static void Tag(MemoryVolume volume, List<long> songs)
    {
        foreach (var song in songs.Select(id => volume.Store.Find(id)!))
        {
            volume.Files.Write(song, 10, "Artist=Somebody"u8);
            volume.Files.Write(song, 700_000, "Album=Something"u8);
            volume.Files.Truncate(song, SongBytes - 10_000);
        }
    }

    /// <returns>Their inodes, which a snapshot has made extents.</returns>
    List<long> AddSongs(int count, int bytes)
    {
        var songs = Enumerable.Range(0, count).Select(song => _volume.Add($"{song}", bytes).Id).ToList();
        _volume.Snapshot();
        return songs;
    }
}
