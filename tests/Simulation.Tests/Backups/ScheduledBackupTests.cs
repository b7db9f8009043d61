using System.Text.Json;
using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;
using QuilActors.TestKit;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Backups;

[Trait("speed", "slow")]
public sealed class ScheduledBackupTests : IDisposable
{
    internal static readonly BackupScheduleRequest Daily = new()
    { Target = "https://s3.example/bucket", AccessKeyId = "the-key-id", SecretAccessKey = "the-secret", Keep = 2 };

    RecoveryWorld _sim = null!;

    MemoryBackupStore Store => _sim.Network.Backups;

    BackupStatusView Status => _sim.Storage<BackupStatusView>(new GetBackupStatus());

    string[] Ids => [.. _sim.Storage<ItemList<StoredBackupView>>(new ListBackups()).Items.Select(one => one.Id)];

    string? Warning => ((HouseView)_sim.Member.View!).Feed!.Status!.Health!.Issues
        .SingleOrDefault(issue => issue.Check == HealthModel.Backup)?.Message;

    public void Dispose() => _sim.Dispose();

    [Fact]
    public void A_backup_writes_only_the_changes_and_outlives_the_one_that_it_reuses()
    {
        Start(objects: 100);
        _sim.Serve("sqs", "CreateQueue", new() { ["QueueName"] = "jobs" });
        var full = Schedule();
        Assert.Equal(2, Store.NamesIn("packs/").Length);
        _sim.Put("0", "new");
        var older = Backup();
        Assert.InRange(older.WrittenBytes, 1, full.WrittenBytes / 10);
        _sim.Delete("1");
        Assert.Equal([older.Id, Backup().Id], Ids);
        Assert.DoesNotMatch("the-key-id|the-secret", JsonSerializer.Serialize(Status));

        _sim.KillMembers();
        _sim.RestoreBackup();
        Assert.Equal(("new", null, TextOf(2)), (_sim.Get("0"), _sim.Get("1"), _sim.Get("2")));
        Assert.Contains("jobs", $"{_sim.Serve("sqs", "ListQueues", [])}");
        _sim.Put("later", "written");
        var before = Ids;
        _sim.Run(120);
        Assert.Equal(before, Ids);
        Assert.Contains("quil backup resume", Assert.Single(Status.Problems));
        Schedule(new());
        Assert.Null(Status.IsPaused);
        _sim.KillMembers();
        _sim.RestoreBackup();
        Assert.Equal("written", _sim.Get("later"));
        _sim.KillMembers();
        _sim.RestoreBackup(id: older.Id);
        Assert.Equal(TextOf(1), _sim.Get("1"));
    }

    [Fact]
    public void After_a_rotation_the_owners_words_restore_each_backup_and_the_first_words_do_not_fall_back()
    {
        Start();
        var (first, owner) = (Schedule(), new SimOwner(_sim.Network, _sim.World.Stream("owner")));
        _sim.Put("0", "new");
        _sim.Rotate(owner, isCompromised: true, _sim.Member);
        _sim.Run(6);
        _sim.KillMembers();
        Assert.Equal(RecoveryFault.Conflict, Assert.Throws<RecoveryException>(() => _sim.RestoreBackup()).Fault);
        _sim.RestoreBackup(owner.Phrase);
        Assert.Equal("new", _sim.Get("0"));
        _sim.KillMembers();
        _sim.RestoreBackup(owner.Phrase, first.Id);
        Assert.Equal((TextOf(0), 1u), (_sim.Get("0"), ((HouseView)_sim.Member.View!).Keys!.Current.Epoch));
    }

    [Fact]
    [Trait("wrong-bit", "Backups")]
    public void Damaged_and_missing_packs_are_replaced_and_reported()
    {
        Start();
        var (first, packs) = (Schedule(Daily with { ReadEverySeconds = 0 }), Store.NamesIn("packs/"));
        Store.Files[packs[0]][^1] ^= 1;
        Store.Files.Remove(packs[1]);
        Assert.Equal(2, Backup().DamagedPacks);
        _sim.Run(6);
        Assert.Contains("damaged packs", Warning);
        _sim.KillMembers();
        var refusal = Assert.Throws<RecoveryException>(() => _sim.RestoreBackup(id: first.Id));
        Assert.Equal(RecoveryFault.Damaged, refusal.Fault);
        _sim.RestoreBackup();
        Assert.Equal(TextOf(1), _sim.Get("1"));
    }

    [Fact]
    public void A_failure_is_in_the_health_until_a_retry_succeeds()
    {
        Start();
        Schedule();
        Store.Before = _ => throw new BackupStoreException("the bucket is away");
        Assert.Contains("the bucket is away", _sim.Storage<StorageRefused>(new MakeBackup()).Message);
        _sim.Run(6);
        Assert.Contains("the bucket is away", Warning);
        Store.Before = null;
        _sim.Run(50);
        Assert.Equal((null, 2), (Warning, Ids.Length));
    }

    [Fact]
    public void Another_member_continues_with_the_packs_of_one_that_died()
    {
        Start(members: 3);
        Store.Before = request => request.StartsWith("PUT backups/") ? DelayAsync(1_000) : Task.CompletedTask;
        _sim.Storage<BackupStatusView>(new ScheduleBackups(Daily));
        _sim.Run(8);
        var (writer, packs) = (Status.Running!.Member, Store.NamesIn("packs/"));
        _sim.World.Nodes.Single(node => node.Name == writer).Crash(CrashMode.LoseUnsynced);
        (Store.Before, _sim.Member) = (null, _sim.World.Nodes.First(node => node.IsUp));
        _sim.Run(70);
        Assert.NotNull(Status.Last);
        Assert.Empty(packs.Except(Store.Files.Keys));
        _sim.KillMembers();
        _sim.RestoreBackup();
        Assert.Equal(TextOf(1), _sim.Get("1"));
    }

    [Fact]
    public void A_member_without_a_majority_makes_no_backup_and_reports_it_as_missed()
    {
        Start(members: 2);
        var first = Schedule(Daily with { EverySeconds = 10 });
        _sim.Run(15);
        Assert.NotEqual(first.Id, Status.Last!.Id);
        _sim.World.Nodes[1].Crash(CrashMode.LoseUnsynced);
        var manifests = Store.NamesIn("backups/");
        _sim.Run(80);
        Assert.Equal(manifests, Store.NamesIn("backups/"));
        Assert.Contains("missed", Warning);
    }

    [Fact]
    public void A_slow_backup_has_the_objects_that_are_deleted_meanwhile_and_then_frees_them()
    {
        const int Objects = 18;
        Start(objects: 0);
        var (keys, text) = (Enumerable.Range(0, Objects).Select(one => $"{one}").ToList(), new string('x', 600_000));
        keys.ForEach(key => _sim.Put(key, text));
        Store.Before = request => request.StartsWith("PUT packs/") ? DelayAsync(120) : Task.CompletedTask;
        _sim.Storage<BackupStatusView>(new ScheduleBackups(Daily));
        _sim.Run(8);
        Store.Before = null;
        keys.ForEach(_sim.Delete);
        _sim.Run(140);
        Assert.Equal((0, 0), (Status.Last!.Losses, _sim.Member.Blobs.Count));
        _sim.KillMembers();
        _sim.RestoreBackup();
        Assert.All(keys, key => Assert.Equal(text, _sim.Get(key)));
    }

    [Fact]
    public void A_lost_block_is_reported_and_the_last_complete_backup_stays()
    {
        Start(objects: 0);
        var complete = Schedule(Daily with { Keep = 1 });
        _sim.Put("lost", new string('x', 600_000));
        _sim.Member.Blobs.Damage(_sim.Member.Blobs.Hashes.Single(), _sim.World.Stream("damage"));
        _sim.Member.Crash(CrashMode.KeepJournal);
        _sim.Member.Start();
        _sim.Run(10);
        _sim.Put("intact", "text");
        Assert.Equal(1, Backup().Losses);
        Assert.Equal([complete.Id, Backup().Id], Ids);
        _sim.KillMembers();
        _sim.RestoreBackup();
        Assert.Equal("text", _sim.Get("intact"));
    }

    [Fact]
    public void An_old_and_a_restored_network_keep_their_own_backups_and_a_restore_asks_which()
    {
        Start();
        Schedule(Daily with { Keep = 1 });
        var old = _sim.Member;
        _sim.RestoreBackup();
        (var restored, _sim.Member) = (_sim.Member, old);
        var ofOld = Backup();
        _sim.Member = restored;
        Assert.Equal(new[] { ofOld.Id, Backup().Id }.Order(), Ids.Order());
        Assert.Equal(RecoveryFault.Conflict, Assert.Throws<RecoveryException>(() => _sim.RestoreBackup()).Fault);
    }

    [Fact]
    public void Striped_blocks_are_restored_without_their_holders()
    {
        Start(holders: 4);
        _sim.Run(40);
        Assert.Equal(0, _sim.Member.Blobs.Count);
        Schedule();
        _sim.World.Nodes.ToList().ForEach(node => node.Crash(CrashMode.LoseUnsynced));
        _sim.RestoreBackup();
        Assert.Equal(TextOf(1), _sim.Get("1"));
    }

    [Fact]
    public void A_lower_retention_makes_room_in_a_full_bucket_and_first_reads_what_stays()
    {
        Start();
        Schedule(Daily with { Keep = 3 });
        Backup();
        Backup();
        Store.Before = request => request.StartsWith("PUT") && Store.NamesIn("backups/").Length == 3
            ? throw new BackupStoreException("no room", TargetFault.Full) : Task.CompletedTask;
        Assert.Contains("no room", _sim.Storage<StorageRefused>(new MakeBackup()).Message);
        Assert.Equal(3, Ids.Length);
        Assert.Equal(Schedule(Daily with { Keep = 2 }).Id, Ids[1]);

        Store.Files[Store.NamesIn("packs/")[0]][^1] ^= 1;
        Assert.Equal(0, Backup().DamagedPacks);
        Schedule(new() { Keep = 1 });
        Assert.Equal((1, 1), (Backup().DamagedPacks, Ids.Length));
    }

    [Fact]
    public void A_locked_bucket_gets_a_warning_and_its_old_files_are_deleted_later()
    {
        Start();
        Store.Before = request => request.Split(' ') is ["PUT" or "DELETE", var name] && Store.Files.ContainsKey(name)
            ? throw new BackupStoreException("locked", TargetFault.Refused) : Task.CompletedTask;
        Assert.Contains("locked", Assert.Single(_sim.Storage<BackupStatusView>(new ScheduleBackups(Daily)).Problems));
        Schedule();
        Backup();
        Assert.Empty(Status.Problems);
        Backup();
        Assert.Contains("locked", Assert.Single(Status.Problems));
        Store.Before = null;
        Backup();
        Assert.Equal((0, 2, 0), (Status.Problems.Count, Ids.Length, Store.NamesIn("probe/").Length));
    }

    [Fact]
    public void A_block_that_the_disk_fails_to_read_is_left_out_only_after_two_failed_backups()
    {
        Start(objects: 0);
        Schedule();
        _sim.Put("large", new string('x', 600_000));
        var mend = _sim.Member.Disk.Break(DiskFaultKind.ReadError);
        for (var attempt = 0; attempt < 2; attempt++)
            Assert.Contains("fails to read", _sim.Storage<StorageRefused>(new MakeBackup()).Message);
        Assert.Equal(1, Backup().Losses);
        mend();
        Assert.Equal(0, Backup().Losses);
    }

    static string TextOf(int number) => $"{number}".PadRight(500);

    void Start(int members = 1, int objects = 3, int holders = 0)
    {
        _sim = new(members: members, holders: holders);
        for (var number = 0; number < objects; number++)
            _sim.Put($"{number}", TextOf(number));
    }

    /// <returns>The first backup, which starts by itself.</returns>
    LastBackupView Schedule(BackupScheduleRequest? request = null)
    {
        _sim.Storage<BackupStatusView>(new ScheduleBackups(request ?? Daily));
        _sim.Run(8);
        Assert.Empty(Status.Problems);
        return Assert.IsType<LastBackupView>(Status.Last);
    }

    LastBackupView Backup() => _sim.Storage<BackupStatusView>(new MakeBackup()).Last!;

    Task DelayAsync(int seconds)
    {
        var over = new TaskCompletionSource();
        _sim.World.After(TimeSpan.FromSeconds(seconds), over.SetResult);
        return over.Task;
    }
}
