using QuilActors.Cli.Tests.Reference;
using QuilActors.Sandbox.Volumes;
using QuilActors.Tests.Shared;
using static QuilActors.Sandbox.Tests.TestVolumes;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class VolumeMountTests(TestVolumes volumes) : IClassFixture<TestVolumes>
{
    const string Bulk = "head -c 9000000 /dev/urandom > /data/bulk";

    TestSandbox Host => volumes.Host;

    [VolumeFact]
    public async Task Random_calls_agree_on_a_volume_the_disk_and_restores_of_concurrent_snapshots()
    {
        var script = File.ReadAllText(Checkout.PathOf("tests/Sandbox.Tests/Volumes/random_files.py"));
        using VolumeFile volume = volumes.Open(), restored = volumes.Open();
        await volume.AttachAsync();
        var (log, snapshots) = (new List<byte[]>(), new List<(int From, List<byte[]> Chunks)>());
        var run = RunScriptAsync(volume, $"{Tier.Count(fast: 2_000, all: 2_000, soak: 20_000)}");
        while (!run.IsCompleted)
        {
            if (log.Sum(chunk => chunk.Length) > 1_000_000L << snapshots.Count)
                snapshots.Add((log.Count, await ReadAllAsync(volume.ReadSnapshot())));
            log.AddRange(await RoundAsync(volume));
        }
        var digest = await run;
        log.AddRange(await RoundAsync(volume));

        Assert.NotEmpty(snapshots);
        foreach (var (from, chunks) in snapshots.Append((0, [])))
        {
            await RestoreAsync(restored, [.. chunks, .. log[from..]]);
            Assert.Equal(volume.State, restored.State);
            Assert.Equal(digest, await RunScriptAsync(restored));
        }

        Task<List<string>> RunScriptAsync(VolumeFile on, params string[] steps)
            => Host.RunAsync(Shell(on, "") with { Command = ["python3", "-c", script, .. steps] });
    }

    [VolumeFact]
    public async Task Absent_content_is_fetched_and_a_lost_object_fails_only_its_file()
    {
        const string Change = "cd /data; echo x >> bulk; truncate -s 5000001 bulk; fallocate -p -o 9 -l 1500000 bulk";
        using VolumeFile volume = volumes.Open(), restored = volumes.Open();
        await volumes.RunAsync(volume, "echo text > /data/lost");
        await volume.Extents.IndexAsync("lost", 1, Assert.Single(await RoundAsync(volume)));
        await volumes.RunAsync(volume, Bulk);
        var snapshot = await volume.Extents.BeginSnapshotAsync();
        var data = await ReadAllAsync(snapshot.Read(SnapshotPart.Data, ""));
        restored.Extents.Source = key => key == "lost" ? throw DatabaseException.Missing(key)
            : Task.FromResult<ReadOnlyMemory<byte>>(data[Convert.ToInt32(key, 16)]);

        await RestoreAsync(restored, await ReadAllAsync(snapshot.Read(SnapshotPart.Manifest, "")));

        Assert.Equal(0, restored.Extents.Usage.CachedBytes + restored.Extents.Usage.DirtyBytes);
        Assert.Contains("Input/output error", (await volumes.RunAsync(restored, "! cat /data/lost 2>&1"))[0]);
        foreach (var script in (string[])[$"{Change}; sha1sum bulk", "echo new > /data/lost; cat /data/lost"])
            Assert.Equal(await volumes.RunAsync(volume, script), await volumes.RunAsync(restored, script));
    }

    [VolumeFact]
    public async Task A_path_starts_with_the_shipped_files_and_later_hides_them()
    {
        using var volume = volumes.Open();
        var first = TestArchive.Tar("site/up/.same=1", "site/up/changed=2", "site/up/out -> /etc/shadow");
        var second = TestArchive.Tar("site/up/.same=1", "site/up/changed=3", "site/up/new=4", "site/beside=5");
        const string write = "echo 6 > /srv/x/own; cat site/up/changed /srv/x/own; readlink site/up/out";
        Assert.Equal(["26", "/etc/shadow"], await Host.RunAsync(Shell(volume, write, "/app/site/up", "/srv/x"), first));

        IReadOnlyList<string> hidden = [];
        var wider = Shell(volume, "cat site/up/changed site/beside /srv/x/own", "/app/site", "/srv", "/app/empty");
        wider = wider with { Volume = wider.Volume! with { OnHidden = paths => hidden = paths } };

        Assert.Equal(["256"], await Host.RunAsync(wider, second));
        Assert.Equal(["/app/site/up/changed", "/app/site/up/new"], hidden);
    }

    [VolumeFact]
    public async Task A_folder_of_an_image_is_kept_and_mounted_again_by_the_next_broker()
    {
        await Tool.RunAsync("sh", "-ec", $"""
            mkdir -p {Host.Folder}/image/var/db; cd {Host.Folder}/image; echo shipped > var/db/file
            cp --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') .; tar cf ../image.tar .
            """);
        using var volume = volumes.Open();
        var image = new TestArchive(File.ReadAllBytes($"{Host.Folder}/image.tar"));
        var spec = Shell(volume, "cd /var/db; read old < file; echo $old; echo kept > file", "/var/db", "/data");
        spec = spec with { MountPoint = ProcessSpec.ImageRoot };
        Assert.Equal(["shipped"], await Host.RunAsync(spec, image));

        var running = await Host.StartAsync(Shell(volume, "sleep 1000"));
        System.Diagnostics.Process.GetProcessById(Host.Sandbox.BrokerId!.Value).Kill();
        await running.Exited;

        Assert.Equal(["kept"], await Host.RunAsync(spec, image));
    }

    [VolumeFact]
    public async Task No_mount_follows_a_link_or_covers_the_system()
    {
        using var volume = volumes.Open();
        await volumes.RunAsync(volume, $"ln -s {Host.Folder} /data/out; test ! -e /data/later");
        var app = TestArchive.Tar($"link -> {Host.Folder}", "dangling -> /none", "file=1");
        foreach (var path in "/data/out /data/out/x /app/link/x /app/dangling /app/file /app /usr/x /a/../b".Split(' '))
        {
            var refusal = await Assert.ThrowsAsync<Refusal>(() => Host.StartAsync(Shell(volume, ":", path), app));
            Assert.Equal(Refusal.Invalid, refusal.Code);
        }
        await Host.RunAsync(Shell(volume, "touch /data/later/file", "/data/later"));
    }

    [VolumeFact]
    public async Task A_full_volume_gives_ENOSPC_until_something_is_deleted()
    {
        using var volume = volumes.Open();
        volume.BytesMax = 1 << 20;
        var tooLarge = TestArchive.Tar("kept/a=1", $"kept/b={new string('x', 1 << 20)}");
        await Assert.ThrowsAsync<Refusal>(() => Host.StartAsync(Shell(volume, ":", "/app/kept"), tooLarge));
        Assert.Empty(await RoundAsync(volume));

        // The space is free once the kernel forgets the inode, and later requests can overtake that message.
        var said = await volumes.RunAsync(volume, "cd /data; cat /dev/zero > a || rm a; "
            + "for i in $(seq 1000); do [ $(($(stat -f -c '%a * %S' .))) -lt 999999 ] || break; done; "
            + "head -c 999999 /dev/zero > b");

        Assert.Contains("No space left", Assert.Single(said));
    }

    [VolumeFact]
    public async Task Sandboxes_and_the_nodes_programs_share_files_and_locks()
    {
        using var volume = volumes.Open();
        await volume.WriteFileAsync("data/db", new MemoryStream("old\n"u8.ToArray()));
        var holder = await Host.StartAsync(Shell(volume, "flock /data/db sh -c 'cat /data/db; sleep 1000'"));
        await holder.ExpectAsync("old");
        var (prefix, root) = await volume.AccessAsync();
        await Tool.RunAsync(new(prefix[0], [.. prefix.Skip(1), "cp", $"{root}/data/db", $"{root}/data/copy"]));

        Assert.Equal(["app"], await volumes.RunAsync(volume, "flock -n /data/db true || stat -c %U /data/copy"));
        await holder.Process.DisposeAsync();
        await volume.WriteFileAsync("data/db", new MemoryStream("new\n"u8.ToArray()));
        Assert.Equal(["new"], await volumes.RunAsync(volume, "cat /data/db"));
    }

    [VolumeFact]
    public async Task Changes_while_detached_come_as_one_batch_of_several_chunks()
    {
        using VolumeFile volume = volumes.Open(), restored = volumes.Open();
        var hash = await volumes.RunAsync(volume, $"{Bulk}; cksum /data/bulk");
        var batch = await RoundAsync(volume);
        await RestoreAsync(restored, batch);

        Assert.Equal(3, batch.Count);
        Assert.Equal(hash, await volumes.RunAsync(restored, "cksum /data/bulk"));
    }

    [VolumeFact]
    public async Task A_writer_that_waits_for_a_round_can_be_killed()
    {
        using var volume = volumes.Open();
        var writer = await StartWaitingWriterAsync(volume);
        writer.Process.Kill();
        await writer.Exited;

        Assert.Single(await RoundAsync(volume));
        Assert.InRange(volume.State.Bytes, RoundWindow.BytesMin / 2, 2 * RoundWindow.BytesMin);
    }

    [VolumeFact]
    public async Task A_killed_helper_fails_writers_and_rounds_and_leaves_no_mount()
    {
        using var volume = volumes.Open();
        var writer = await StartWaitingWriterAsync(volume);
        var (root, mounts) = ((await volume.AccessAsync()).Root, $"/proc/{Host.Sandbox.BrokerId}/mounts");
        Assert.Contains(root, File.ReadAllText(mounts));
        Assert.DoesNotContain(root, File.ReadAllText("/proc/self/mounts"));

        System.Diagnostics.Process.GetProcessById(await volume.ProcessIdAsync()).Kill();

        Assert.False((await writer.Exited).IsSuccess);
        await Assert.ThrowsAsync<DatabaseException>(() => RoundAsync(volume));
        await volume.Ended.WaitAsync(Hang.Limit);
        Assert.DoesNotContain(root, File.ReadAllText(mounts));
    }

    [VolumeFact]
    public Task A_frozen_helper_fails_a_round_a_replay_or_seeding_and_is_killed() => Task.WhenAll(
        FreezeAsync(VolumeVerb.FirstChanges), FreezeAsync(VolumeVerb.Replay), FreezeAsync(VolumeVerb.Seed));

    async Task FreezeAsync(VolumeVerb verb)
    {
        using var helper = new HelperClient($"{Host.Folder}/{verb}", isLogged: true, Task.CompletedTask, () => 0)
        {
            RoundWaitMax = TimeSpan.FromMilliseconds(50),
        };
        await Tool.RunAsync("sh", "-c", $"kill -STOP {await helper.ProcessIdAsync()}");

        var failure = await Assert.ThrowsAsync<DatabaseException>(() => helper.CallAsync(verb).WaitAsync(Hang.Limit));

        Assert.Contains("did not answer", failure.Message);
        await helper.Ended.WaitAsync(Hang.Limit);
    }

    [VolumeFact]
    public async Task A_failed_local_write_fails_every_later_round()
    {
        using var volume = volumes.Open();
        await volumes.RunAsync(volume, "echo 1 > /data/first");
        FileTree.Delete($"{volume.Folder}/content");

        Assert.False((await (await Host.StartAsync(Shell(volume, "echo 2 > /data/second"))).Exited).IsSuccess);
        Assert.Contains("No such", (await Assert.ThrowsAsync<DatabaseException>(() => RoundAsync(volume))).Message);
    }

    [VolumeFact]
    public async Task A_saved_copy_outlasts_its_helper_and_a_damaged_log_until_its_app_is_removed()
    {
        const long serial = 1_000;
        var stopped = volumes.Files.Open(serial);
        await volumes.RunAsync(stopped, "echo kept > /data/file");
        await RoundAsync(stopped);
        Assert.True(await stopped.TrySaveAsync(new(1, new(1, 1, stopped.State.ToImage()))));

        var damaged = await Assert.ThrowsAsync<DatabaseException>(
            () => stopped.ReplayAsync(writer => writer.WriteAsync(default, new byte[9])));
        Assert.Equal(DatabaseFault.Damaged, damaged.Fault);

        var next = volumes.Files.Open(serial);
        Assert.True(await next.TryReuseAsync(stopped.State.ToImage()));
        Assert.Equal(["kept"], await volumes.RunAsync(next, "cat /data/file"));
        next.KeepCopy(isLastCopy: true);
        await volumes.Files.DeleteAsync(one => one == serial);
        Assert.True(Directory.Exists(next.Folder));
        next.KeepCopy(isLastCopy: false);
        await volumes.Files.DeleteAsync(one => one == serial);
        Assert.False(Directory.Exists(next.Folder));
    }

    [VolumeFact]
    public async Task A_node_without_a_sandbox_names_the_remedy()
    {
        await using var plain = new TestSandbox { Configure = settings => settings with { IsIsolated = false } };
        await using var files = new VolumeFiles(plain.Folder, plain.Sandbox.MountAsync, () => 0);

        Assert.Contains("quil.apps.sandbox", await files.FindProblemAsync(default));
        Assert.Null(await volumes.Files.FindProblemAsync(default));
    }

    async Task<TestProcess> StartWaitingWriterAsync(VolumeFile volume)
    {
        var wanted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        volume.OnRoundWanted = () => wanted.TrySetResult();
        await volume.AttachAsync();
        var writer = await Host.StartAsync(Shell(volume, Bulk));
        await wanted.Task.WaitAsync(Hang.Limit);
        return writer;
    }
}
