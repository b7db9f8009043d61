using System.IO.Compression;
using QuilActors.Protocols.Files;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

public sealed class ArchiveCacheTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-archives-").FullName;
    readonly Clock _clock = new();
    readonly DiskFaults _faults = new();

    ArchiveCache Cache => field ??= Open();

    public void Dispose() => FileTree.Delete(_folder);

    [LinuxFact]
    public async Task Links_and_permissions_are_kept_but_not_the_set_user_bit_or_a_zero_time()
    {
        var root = await UnpackAsync(TestArchive.Tar("./", "./bin/a=1", "b => bin/a", "db -> /data/app.db").Gzip());
        Assert.Equal("1", File.ReadAllText($"{root}/b"));
        Assert.Equal("/data/app.db", new FileInfo($"{root}/db").LinkTarget);
        Assert.Equal(ArchiveEntry.Executable, File.GetUnixFileMode($"{root}/bin/a"));
        Assert.NotEqual(DateTime.UnixEpoch, File.GetLastWriteTimeUtc($"{root}/bin/a"));
    }

    [LinuxFact]
    public async Task An_archive_is_discarded_at_once_unless_it_is_in_use()
    {
        var root = await UnpackAsync(TestArchive.Tar("a=1"));
        using (Cache.Use(Path.GetFileName(root)))
            Assert.False(Cache.Discard(Path.GetFileName(root)));

        Assert.True(Cache.Discard(Path.GetFileName(root)));
        Assert.False(Directory.Exists(root));
    }

    [LinuxFact]
    public async Task A_zip_has_links_and_backslashes_and_its_files_can_run()
    {
        var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            zip.CreateEntry(@"bin\start").ExternalAttributes = (int)UnixFileMode.UserRead << 16;
            var link = zip.CreateEntry("bootstrap");
            link.ExternalAttributes = 0xA1FF << 16;
            using var target = link.Open();
            target.Write("bin/start"u8);
        }
        var root = await UnpackAsync(new(bytes.ToArray()));
        Assert.Equal("bin/start", new FileInfo($"{root}/bootstrap").LinkTarget);
        Assert.Equal(ArchiveEntry.Executable, File.GetUnixFileMode($"{root}/bin/start"));
    }

    [LinuxFact]
    public async Task An_invalid_archive_is_refused_and_writes_nothing()
    {
        var outside = $"{_folder}/outside";
        File.WriteAllText(outside, "kept");
        TestArchive[] invalid =
        [
            TestArchive.Tar("../../../../outside=x"),
            TestArchive.Tar($"up -> {_folder}", "up/outside=x"),
            TestArchive.Tar($"up -> {_folder}/new", "up/"),
            TestArchive.Tar("up/", $"up -> {_folder}", "up/outside=x"),
            TestArchive.Tar($"up -> {_folder}", "stolen => up/outside"),
            TestArchive.Tar($". -> {_folder}"),
            new(TestArchive.Tar("cut=" + new string('x', 2_000)).Bytes[..1_000]),
            new([.. "no archive"u8]),
        ];
        foreach (var archive in invalid)
        {
            var refusal = await Assert.ThrowsAsync<Refusal>(() => UnpackAsync(archive));
            Assert.True(refusal.Code == IProcessSandbox.InvalidArchive, refusal.Message);
        }
        Assert.Equal([outside], Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
        await UnpackAsync(TestArchive.Tar($"replaced -> {outside}", "replaced=x"));
        Assert.Equal("kept", File.ReadAllText(outside));
    }

    [LinuxFact]
    public async Task An_archive_is_read_once_until_the_machine_restarts()
    {
        var archive = TestArchive.Tar("a=1");
        var roots = await Task.WhenAll(UnpackAsync(archive), UnpackAsync(archive));
        await Open().UnpackAsync(archive.File, archive, default);
        Assert.Equal(1, archive.Reads);

        Directory.Move(Path.GetDirectoryName(roots[0])!, $"{_folder}/cache/earlier-boot");
        await Open().UnpackAsync(archive.File, archive, default);
        Assert.Equal(2, archive.Reads);
        Assert.Single(Directory.GetDirectories($"{_folder}/cache"));
    }

    [LinuxFact]
    public async Task Only_unused_archives_are_evicted()
    {
        TestArchive used = TestArchive.Tar("a=1"), unused = TestArchive.Tar("a=2"), large = TestArchive.Tar("a=3");
        string[] roots = [await UnpackAsync(used), await UnpackAsync(unused)];
        using var running = Cache.Use(used.Hash);
        _clock.Now += ArchiveCache.IdleMax;
        roots = [.. roots, await UnpackAsync(large)];
        using (var sparse = File.OpenWrite($"{roots[2]}/a"))
            sparse.SetLength(ArchiveCache.IdleBytesMax + 1);
        Cache.Evict();
        Assert.Equal([true, false, true], roots.Select(Directory.Exists));

        _clock.Now += ArchiveCache.IdleMin;
        Cache.Evict();
        Assert.Equal([true, false, false], roots.Select(Directory.Exists));
    }

    [LinuxFact]
    public async Task An_app_is_unpacked_into_the_reserve_and_displaces_unused_archives()
    {
        using var cache = new ArchiveCache($"{_folder}/cache", owner: null, _clock)
        {
            DiskOf = folder => ((1 << 20) - FileTree.Size(folder), 1L << 40),
        };
        var text = new string('x', 400_000);
        TestArchive first = TestArchive.Tar($"a={text}").Gzip(), second = TestArchive.Tar($"b={text}").Gzip();
        await cache.UnpackAsync(first.File, first, default);
        var refusal = await Assert.ThrowsAsync<Refusal>(() => cache.UnpackAsync(second.File, second, default));
        Assert.Equal(IProcessSandbox.NoSpace, refusal.Code);

        _clock.Now += ArchiveCache.IdleMinWhenFull;
        await cache.UnpackAsync(second.File, second, default);
        Assert.False(Directory.Exists(cache.PathOf(first.Hash)));
    }

    [LinuxFact]
    public async Task Unused_archives_give_way_unless_they_are_kept()
    {
        TestArchive[] all = [.. "abcd".Select(static name => TestArchive.Tar($"{name}=1"))];
        foreach (var archive in all)
        {
            await UnpackAsync(archive);
            _clock.Now += TimeSpan.FromSeconds(1);
        }
        using var used = Cache.Use(all[0].Hash);
        var size = FileTree.Size(Cache.PathOf(all[0].Hash));
        Assert.Equal(2 * size, Cache.Shrink(1, [all[1].Hash]));

        _clock.Now += ArchiveCache.IdleMinWhenFull;
        Assert.Equal(size, Cache.Shrink(1, [all[1].Hash]));
        Assert.Equal([true, true, false, true], all.Select(one => Directory.Exists(Cache.PathOf(one.Hash))));
    }

    [LinuxFact]
    public async Task Only_the_disk_limits_a_tar_archive_and_a_large_one_leaves_room()
    {
        var (header, free) = (new MemoryStream(), 5_500L << 20);
        TarHeaders.Write(header, new("model", InodeAttributes.Of(InodeKind.File, 0) with { Size = 5L << 30 }));
        var cut = new TestArchive(header.ToArray()).Gzip();
        using var cache = new ArchiveCache($"{_folder}/cache", owner: null, _clock) { DiskOf = _ => (free, 1L << 40) };
        Task<Refusal> RefusalAsync() => Assert.ThrowsAsync<Refusal>(() => cache.UnpackAsync(cut.File, cut, default));

        Assert.Equal(IProcessSandbox.NoSpace, (await RefusalAsync()).Code);
        free *= 2;
        Assert.Contains("stated length", (await RefusalAsync()).Message);
    }

    [LinuxFact]
    public async Task No_archive_can_have_the_name_of_an_unpacked_image()
    {
        var image = TestArchive.Tar("secret=1");
        var named = image.File with { Sha256 = ArchiveCache.KeyOf(image.Hash, ArchiveUse.Image) };
        Directory.CreateDirectory(Cache.PathOf(named.Sha256));

        var refusal = await Assert.ThrowsAsync<Refusal>(() => Cache.UnpackAsync(named, image, default));

        Assert.Equal(IProcessSandbox.InvalidArchive, refusal.Code);
    }

    [LinuxFact]
    [Trait("wrong-bit", "Unpacked files")]
    public async Task The_scrub_finds_each_kind_of_damage_at_a_limited_rate_and_the_archive_is_unpacked_again()
    {
        var large = new string('x', (int)CheckSchedule.StepBytes);
        var archive = TestArchive.Tar("a=old", "b => a", "a=new", "empty=", $"large={large}!", "link -> a");
        var root = await UnpackAsync(archive);
        Action[] mishaps =
        [
            () => ArchiveDamageTests.FlipLastBit($"{root}/large"),
            () => ArchiveDamageTests.FlipLastBit($"{root}/b"),
            () => File.AppendAllText($"{root}/empty", "1"),
            () => File.Delete($"{root}/a"),
            () => File.Move(File.CreateSymbolicLink($"{_folder}/link", "b").FullName, $"{root}/link", overwrite: true),
            () => ArchiveDamageTests.FlipLastBit(root + TreeSums.Suffix),
        ];
        File.WriteAllText($"{_folder}/b", "");
        using var running = Cache.Use(archive.Hash);
        foreach (var (count, mishap) in mishaps.Index())
        {
            await PassAsync();
            Assert.Equal((count, count + 1), (_faults.Found.Count, archive.Reads));
            mishap();
            await PassAsync(isFirstSliceIntact: count == 0);
            Assert.False(Directory.Exists(root));
            await UnpackAsync(archive);
        }

        async Task PassAsync(bool isFirstSliceIntact = false)
        {
            _clock.Now += TimeSpan.FromHours(1);
            await Cache.ScrubAsync();
            Assert.True(Directory.Exists(root) || !isFirstSliceIntact);
            await Cache.ScrubAsync();
        }
    }

    [LinuxFact]
    public async Task An_archive_without_checksums_is_unpacked_again()
    {
        var archive = TestArchive.Tar("a=1");
        File.Delete(await UnpackAsync(archive) + TreeSums.Suffix);

        await Open().UnpackAsync(archive.File, archive, default);

        Assert.Equal(2, archive.Reads);
    }

    [LinuxFact]
    public async Task A_wrong_bit_in_the_download_is_not_unpacked()
    {
        var archive = TestArchive.Tar($"a={new string('x', 2 << 20)}");

        var refusal = await Assert.ThrowsAsync<Refusal>(
            () => Cache.UnpackAsync(archive.File, new DamagingSource(archive, _folder), default));

        Assert.Equal((Refusal.Unavailable, 1), (refusal.Code, _faults.Found.Count));
    }

    ArchiveCache Open() => new($"{_folder}/cache", owner: null, _clock) { DiskFaults = _faults };

    async Task<string> UnpackAsync(TestArchive archive)
    {
        await Cache.UnpackAsync(archive.File, archive, default);
        return Cache.PathOf(archive.Hash);
    }

    sealed class DamagingSource(TestArchive archive, string folder) : IAppArchives
    {
        public async Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
        {
            await archive.ReadAsync(file, read, cancel);
            var stored = Directory.GetFiles(folder, "archive", SearchOption.AllDirectories)[0];
            SystemTool.Run([.. AppProcess.Shell("""printf y | dd of="$0" bs=1 seek=5000 conv=notrunc"""), stored]);
        }
    }

    internal sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
