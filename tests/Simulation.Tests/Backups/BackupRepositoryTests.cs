using System.Security.Cryptography;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Backups;

/// <summary>The rules of a target, without nodes.</summary>
public sealed class BackupRepositoryTests : IDisposable
{
    static readonly KeyRing Keys = KeyRing.Of(new byte[32]);
    static readonly BackupSchedule KeepOne = new(new("/backups"), 3_600, 1, 0, 0);

    readonly MemoryBackupStore _store = new();
    readonly List<string> _owned = [];
    BackupRunId? _committed;

    public void Dispose() => _store.Dispose();

    /// <summary>Three writers without a lease stall and fail at any request.</summary>
    [Fact]
    public Task The_last_committed_backup_or_a_newer_one_is_whole_after_every_request() => Task.Run(async () =>
    {
        var (random, waiting) = (new Random(1), new List<TaskCompletionSource>());
        var (writers, seen) = (new List<Task>(), new HashSet<BackupRunId>());
        var observer = RepositoryIn(new() { Files = _store.Files });
        _store.Before = _ =>
        {
            waiting.Add(new());
            return waiting[^1].Task;
        };
        for (var step = 0; step < Tier.Count(fast: 3_000, all: 10_000, soak: 500_000); step++)
        {
            writers.RemoveAll(one => one.IsCompletedSuccessfully
                || one.Exception?.InnerException is BackupStoreException or StorageUnavailableException);
            Assert.All(writers, one => Assert.Null(one.Exception));
            if (writers.Count < 3)
                writers.Add(random.Next(4) == 0 ? MakeRoomAsync() : BackUpAsync([random.Next(3), random.Next(3)]));
            var next = waiting[random.Next(15) == 0 ? random.Next(waiting.Count) : ^1];
            waiting.Remove(next);
            if (random.Next(100) == 0) next.SetException(new BackupStoreException("failed"));
            else next.SetResult();
            if (_committed is null)
                continue;
            seen.Add(_committed);
            var manifest = Assert.IsType<PackManifest>((await observer.ReadAsync(_committed)).Manifest);
            Assert.Empty(manifest.Packs.Select(pack => pack.Name).Except(_store.Files.Keys));
        }
        Assert.InRange(seen.Count, 20, int.MaxValue);
    });

    [Fact]
    public async Task Many_small_items_take_few_requests()
    {
        var requests = 0;
        _store.Before = _ => Task.FromResult(requests++);
        await BackUpAsync(Enumerable.Range(0, 100_000));
        await BackUpAsync(Enumerable.Range(1_000, 100_000));
        Assert.InRange(requests, 1, 60);
        Assert.Equal(3, _store.NamesIn("packs/").Length);
    }

    [Fact]
    public async Task Retention_frees_packs_but_spares_the_backups_of_a_copy_even_if_they_are_unreadable()
    {
        await BackUpAsync([1]);
        var foreign = _committed!;
        _owned.Clear();
        _store.Files[foreign.Manifest][^1] ^= 1;
        await BackUpAsync([2]);
        await BackUpAsync([3]);
        Assert.Equal([foreign.Manifest, _committed!.Manifest, _committed.Claim, foreign.Pack(0), _committed.Pack(0)],
            _store.Files.Keys);
    }

    [Theory]
    [InlineData(new[] { 9_000, 9_001, 1 }, 0, 0, new[] { 0, 1 })]
    [InlineData(new[] { 1, 2, 2, 3, 3 }, 2, 0, new[] { 0, 1, 3 })]
    [InlineData(new[] { 1, 6, 7, 9_000 }, 0, 3, new[] { 0 })]
    public void Retention_counts_backups_whatever_their_dates(int[] days, int daily, int weekly, int[] expired)
    {
        var backups = days.Select((day, at) => ListedBackup.Of(new("", (ulong)at, ""), ManifestOf([], day)));
        Assert.Equal(expired, BackupSelection.Expired(
            [.. backups], KeepOne with { KeepDaily = daily, KeepWeekly = weekly }).Select(run => (int)run.Number));
    }

    [Fact]
    public void Compaction_takes_a_share_of_a_large_backup()
    {
        var packs = Enumerable.Range(0, 3_000)
            .Select(at => new PackEntry($"{at}", true, 8 << 20, 8, (ulong)at) { UsedBytes = 3 << 20 }).ToList();
        Assert.Equal(2_850, PackReuse.WorthReusing(packs).Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    [InlineData(240)]
    public void A_pack_is_read_once_in_each_period_whatever_the_interval(int hours)
    {
        var times = Enumerable.Range(1_000, (60 * 24 / hours) + 1)
            .Select(at => new Instant(at * hours * TimeSpan.TicksPerHour)).ToList();
        var moments = Enumerable.Range(0, 20).Select(pack => Assert.Single(times.Zip(times.Skip(1)),
            pair => PackReuse.IsDueForReading($"{pack}", pair.First, pair.Second, KeepOne.ReadEvery)));
        Assert.InRange(moments.Distinct().Count(), 4, 20);
    }

    [Theory]
    [InlineData("packs/")]
    [InlineData("backups/")]
    public async Task A_file_that_cannot_be_read_is_neither_damaged_nor_skipped_nor_reused(string folder)
    {
        await BackUpAsync([1]);
        Fail($" {_store.NamesIn(folder)[0]}", TargetFault.Failed, "GET", "RANGE");
        var failure = await Assert.ThrowsAsync<RecoveryException>(() => VerifyAsync(BlockSkipping.Damaged));
        Assert.Equal(RecoveryFault.Unavailable, failure.Fault);
        Assert.Contains("the provider's reason", failure.Message);
        if (folder == "packs/")
            Assert.Equal(1, await VerifyAsync(BlockSkipping.Unreadable));

        var packs = await BackUpAsync([1]);
        Assert.Equal((0, failure.Message), (packs.DamagedPacks, packs.ReadError));
        Assert.Equal(0, await VerifyAsync());
        Assert.Equal(folder == "packs/" ? 1 : 2, _store.NamesIn("backups/").Length);
    }

    [Fact]
    public async Task A_download_that_is_cut_short_is_not_damage_but_a_short_pack_is()
    {
        await BackUpAsync([1]);
        var (name, whole) = _store.Files.Last();
        _store.Before = request => Task.FromResult(_store.Files[name] = request == $"GET {name}" ? whole[..9] : whole);
        Assert.Equal(RecoveryFault.Unavailable, await FaultAsync());
        (_store.Before, _store.Files[name]) = (null, whole[..9]);
        Assert.Equal(RecoveryFault.Damaged, await FaultAsync());

        async Task<RecoveryFault> FaultAsync()
            => (await Assert.ThrowsAsync<RecoveryException>(() => VerifyAsync())).Fault;
    }

    [Fact]
    public async Task Room_is_made_only_after_the_backup_that_stays_was_read_and_is_intact()
    {
        Fail(" backups/", TargetFault.Refused, "DELETE");
        await BackUpAsync([1]);
        await BackUpAsync([2]);
        var (names, pack) = (_store.NamesIn(""), _committed!.Pack(0));
        Assert.Equal(2, _store.NamesIn("packs/").Length);
        Fail($" {pack}", TargetFault.Failed, "GET");
        Assert.Contains("could not be read", await MakeRoomAsync());
        Fail("", TargetFault.Full, "PUT");
        _store.Files[pack][^1] ^= 1;
        Assert.Contains("damaged", await MakeRoomAsync());
        Assert.Equal(names, _store.Files.Keys);
        _store.Files[pack][^1] ^= 1;
        Assert.Null(await MakeRoomAsync());
        Assert.Equal([_committed.Manifest, _committed.Claim, pack], _store.Files.Keys);
    }

    [Fact]
    public async Task The_head_of_a_pack_lists_its_items_under_its_own_name_only()
    {
        await BackUpAsync([1, 2]);
        var repository = RepositoryIn(_store);
        var pack = Assert.Single((await repository.ReadAsync(_committed!)).Manifest!.Packs);
        var head = await _store.GetAsync(pack.Name, BackupCipher.HeadBytesOf(pack));
        Assert.Equal([1, 2], repository.Cipher.DecryptContents(pack.Name, head)!.Items.Select(one => (int)one.Digest));
        Assert.Null(repository.Cipher.DecryptContents(_committed!.Pack(1), head));
    }

    [Fact]
    public void A_backup_is_due_after_the_clock_was_set_back()
    {
        const long Then = 1L << 40;
        var plan = new BackupPlan(
            KeepOne, new() { Since = Then, Started = Then, Renewed = Then, Last = new("", 0, 0, 0, 0, 0, 0) });
        Assert.False(plan.IsDue(Then + 1, 0, "n1"));
        Assert.True(plan.IsDue(Then - TimeSpan.MillisecondsPerDay, 0, "n1"));
    }

    static BackupRepository RepositoryIn(MemoryBackupStore store) => new(store, Keys, "0123abcd");

    static PackManifest ManifestOf(List<PackEntry> packs, int day = 0) => new(new()
    {
        Point = new(0, new Instant(day * TimeSpan.TicksPerDay), 0, 0, 0, 0, 0),
        GenesisJson = "",
        Epoch = 0,
        RootAccessKey = default,
        TableTerm = 0,
    }, packs, 0, 0);

    BackupPruner NewPruner() => new(RepositoryIn(_store), new(KeepOne, new() { Owned = [.. _owned] }));

    void Fail(string name, TargetFault fault, params string[] methods) => _store.Before = request
        => methods.Any(method => request.StartsWith(method + name, StringComparison.Ordinal))
            ? throw new BackupStoreException("the provider's reason", fault) : Task.CompletedTask;

    async Task<string?> MakeRoomAsync()
    {
        var pruner = NewPruner();
        await pruner.MakeRoomAsync();
        return pruner.Problem;
    }

    /// <returns>The number of skipped blocks.</returns>
    async Task<long> VerifyAsync(BlockSkipping skips = BlockSkipping.None)
    {
        var backup = await new RepositoryReader(_store, new byte[32]).OpenAsync(null);
        backup.Skips = skips;
        await backup.VerifyAsync();
        return backup.View.Losses;
    }

    async Task<PackWriter> BackUpAsync(IEnumerable<int> items)
    {
        var (repository, nonce) = (RepositoryIn(_store), RandomNumberGenerator.GetHexString(16, lowercase: true));
        var run = await repository.ClaimAsync(nonce, []);
        var packs = new PackWriter(repository, run, RandomNumberGenerator.GetBytes);
        await packs.LoadAsync(0, default, KeepOne.ReadEvery);
        foreach (var item in items.Where(item => !packs.TryReuse((UInt128)item, sizeof(int))))
            await packs.AddAsync(new((UInt128)item, BitConverter.GetBytes(item)), isBlock: true);
        var manifest = ManifestOf(await packs.EndAsync());
        _owned.Add(nonce);
        await repository.CommitAsync(
            run, repository.Cipher.EncryptManifest(run, manifest, RandomNumberGenerator.GetBytes));
        _committed = run;
        await NewPruner().PruneAsync(run);
        return packs;
    }
}
