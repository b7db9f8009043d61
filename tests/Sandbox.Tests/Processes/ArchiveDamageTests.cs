namespace QuilActors.Sandbox.Tests;

/// <summary>A bit flips in the unpacked files of real sandboxes.</summary>
[Trait("speed", "slow")]
[Trait("wrong-bit", "Unpacked files")]
public sealed class ArchiveDamageTests(TestVolumes volumes) : IClassFixture<TestVolumes>
{
    TestSandbox Host => volumes.Host;

    [VolumeFact]
    public async Task A_wrong_bit_is_not_copied_into_a_new_folder_of_a_volume()
    {
        using var volume = volumes.Open();
        var archive = TestArchive.Tar("uploads/plain=intact");
        var spec = TestVolumes.Shell(volume, "cat uploads/plain", "/app/uploads");

        await AssertRefusedOnceAsync("plain", () => Host.RunAsync(TestSandbox.Shell(":"), archive),
            () => Host.RunAsync(spec, archive));
    }

    [ContainerFact]
    public async Task A_wrong_bit_is_not_copied_into_the_volume_of_a_service()
    {
        using var volume = volumes.Open();
        TestArchive[] layers = [await TestImage.BusyBox, TestArchive.Tar("real/seeded=intact", "state -> real")];
        var mount = new ServiceMount(MountKind.Volume, "/state") { Source = "state" };

        await AssertRefusedOnceAsync("seeded", () => Host.RunAsync(ContainerTests.Spec(":"), layers),
            () => Host.RunAsync(ContainerTests.Spec("cat /state/seeded", new() { Mounts = [mount] }, volume), layers));
    }

    [ContainerFact]
    public async Task A_wrong_bit_is_not_copied_into_a_writable_bind()
    {
        using var volume = volumes.Open();
        var archive = TestArchive.Tar("content/bound=intact");
        var bind = new ServiceMount(MountKind.Bind, "/site") { Source = "project/site", Archive = archive.File };
        var spec = ContainerTests.Spec("cat /site/bound", new() { Mounts = [bind], Binds = new(1) }, volume);

        await AssertRefusedOnceAsync("bound", UnpackAsync, async () =>
        {
            await UnpackAsync();
            return await Host.RunAsync(spec, await TestImage.BusyBox);
        });

        Task UnpackAsync() => Host.Sandbox.UnpackAsync(archive.File, archive, default);
    }

    [ContainerFact]
    public async Task A_wrong_bit_is_not_copied_into_a_new_database()
    {
        TestArchive[] layers = [await TestImage.BusyBox, TestArchive.Tar("data/app.db=intact")];
        var spec = TestSandbox.Shell("cat /data/app.db") with { MountPoint = ProcessSpec.ImageRoot };
        var data = Directory.CreateDirectory($"{Host.Folder}/database").FullName;

        await AssertRefusedOnceAsync("app.db", () => Host.RunAsync(spec, layers),
            () => Host.RunAsync(spec with { DataFolder = data, SeedsData = true }, layers));
    }

    [VolumeFact]
    public async Task The_source_of_a_build_is_verified()
    {
        var archive = TestArchive.Tar("source=intact");
        await Host.Sandbox.UnpackAsync(archive.File, archive, default);
        FlipLastBit(Find(Host, "source"));

        await Host.Sandbox.VerifyAsync(archive.File, default);

        Assert.Equal(["intact"], await Host.RunAsync(TestSandbox.Shell("cat source"), archive));
    }

    [VolumeFact]
    public async Task An_app_that_keeps_failing_gets_new_files()
    {
        var (archive, spec) = (TestArchive.Tar("program=exit 0"), TestSandbox.Shell(". ./program"));
        await Host.RunAsync(spec, archive);
        FlipLastBit(Find(Host, "program"));

        foreach (var code in (int[])[1, 1, 0])
            Assert.Equal(code, (await (await Host.StartAsync(spec, archive)).Exited).Code);
    }

    [ContainerFact]
    public async Task A_container_that_runs_from_a_wrong_bit_is_restarted_with_new_files()
    {
        var clock = new ArchiveCacheTests.Clock();
        await using var host = new TestSandbox { Time = clock };
        var app = await host.StartAsync(ContainerTests.Spec("sleep 1000"), await TestImage.BusyBox);
        TestArchive[] layers = [await TestImage.BusyBox, TestArchive.Tar("served=intact")];
        var damaged = await host.StartAsync(ContainerTests.Spec("sleep 1000"), layers);
        FlipLastBit(Find(host, "served"));

        clock.Now += CheckSchedule.RestMin;

        Assert.Equal(ExitCause.SandboxLost, (await damaged.Exited).Cause);
        Assert.Equal(["intact"], await host.RunAsync(ContainerTests.Spec("cat /served"), layers));
        Assert.Equal((1, false), (host.DiskFaults.Found.Count, app.Process.Exited.IsCompleted));
    }

    internal static void FlipLastBit(string path)
    {
        var content = File.ReadAllBytes(path);
        content[^1] ^= 1;
        File.WriteAllBytes(path, content);
    }

    static string Find(TestSandbox host, string name) => Directory.GetFiles($"{host.Folder}/processes/archives", name,
        new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })[0];

    async Task AssertRefusedOnceAsync(string name, Func<Task> unpack, Func<Task<List<string>>> run)
    {
        await unpack();
        var before = Host.DiskFaults.Found.Count;
        FlipLastBit(Find(Host, name));

        Assert.Equal(Refusal.Unavailable, (await Assert.ThrowsAsync<Refusal>(run)).Code);

        Assert.Equal("intact", (await run())[^1]);
        Assert.Equal(before + 1, Host.DiskFaults.Found.Count);
    }
}
