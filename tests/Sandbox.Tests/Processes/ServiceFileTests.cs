using System.Text;

namespace QuilActors.Sandbox.Tests;

/// <summary>What becomes of a container's files at its next start.</summary>
[Trait("speed", "slow")]
public sealed class ServiceFileTests(TestVolumes volumes) : IClassFixture<TestVolumes>
{
    const string List = "find . -type f | sort | while read f; do echo \"+${f#./}=$(cat $f)\"; done";

    [ContainerFact]
    public async Task A_bind_loses_what_the_project_lacks_and_the_earlier_version_undoes_only_that()
    {
        using var volume = volumes.Open();
        string[] first = ["old=1", "edited=1", "gone=1", "kind=1", "dir/a=1", "setup=1", "data/db=1"];
        await DeployAsync(volume, new(1), "for f in edited gone own; do echo app > $f; done; printf 2 > same; rm setup",
            first);

        Assert.Equal("data/db=1 dir=2 edited=2 kind/a=2 new=late own=app same=2 setup=2", await DeployAsync(
            volume, new(2, "/site/data/"), "echo late > new",
            "new=2", "edited=2", "kind/a=2", "dir=2", "setup=2", "same=2"));
        Assert.Equal("app\n".Length, await volume.SizeOfAsync(".quil/replaced/project/site/gone"));

        Assert.Equal("data/db=1 dir/a=1 edited=app gone=app kind=1 old=1 own=app same=2",
            await DeployAsync(volume, new(1), ":", first));
        Assert.Equal("late\n".Length, await volume.SizeOfAsync(".quil/replaced/project/site/new"));
    }

    [ContainerFact]
    public async Task A_missing_folder_keeps_the_apps_changes_and_no_link_of_the_app_is_followed()
    {
        using var volume = volumes.Open();
        await DeployAsync(volume, new(1, ""), "echo app > db; mv in own; ln -s own in", "db=1", "conf=1", "in/a=1");
        Assert.Equal("conf=1 db=app own/a=1", await DeployAsync(volume, new(2, ""), ":", "db=1", "conf=1", "in/b=2"));
        Assert.Equal("db=app own/a=1", await DeployAsync(volume, new(3, ""), ":"));
        Assert.Equal(1, await volume.SizeOfAsync(".quil/replaced/project/site/conf"));
    }

    [ContainerFact]
    public async Task The_record_of_the_fifth_release_and_that_of_an_interrupted_update_are_continued()
    {
        const string one = "6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b";
        const string record = $$"""
            { "project/site/stale": { "Hash": "{{one}}", "Mode": 420 },
              "project/site/db": { "Hash": "00", "Mode": 420 },
              "project/site/half": { "Hash": "", "Mode": 0, "Source": "project/site", "Since": 2,
                "Pending": { "DeployedAt": 2, "From": "", "To": "{{one}}", "Found": "", "Left": "{{one}}" } } }
            """;
        using var volume = volumes.Open();
        await volume.WriteFileAsync(".quil/shipped.json", new MemoryStream(Encoding.UTF8.GetBytes(record)));
        foreach (var name in (string[])["stale", "db", "half"])
            await volume.WriteFileAsync($"project/site/{name}", new MemoryStream([.. "1"u8]));

        Assert.Equal("a=1 db=1 stale=1", await DeployAsync(volume, new(1), ":", "a=1"));
        Assert.Equal("a=3 db=1", await DeployAsync(volume, new(3, ""), ":", "a=3"));
    }

    [ContainerFact]
    public async Task Files_outside_volumes_pass_to_the_next_start_until_they_are_discarded()
    {
        var kept = new KeptFiles();
        await RunAsync(Keeping("echo installed > /config; rm /srv/page"));
        await Assert.ThrowsAsync<Refusal>(
            () => RunAsync(Keeping(":") with { Container = new() { Mounts = [new(MountKind.Tmpfs, "/config")] } }));
        var last = await volumes.Host.StartAsync(Keeping("cat /config; ls /srv"), await TestImage.BusyBox);
        await last.Exited;
        Assert.Equal(["installed"], last.TakeLines());

        var folder = kept.Folder;
        Assert.True(Directory.Exists(folder));
        kept.Discard();
        await ((SandboxedProcess)last.Process).Removed;
        Assert.False(Directory.Exists(folder));

        ProcessSpec Keeping(string script) => ContainerTests.Spec(script) with { KeptFiles = kept };
    }

    [ContainerFact]
    public async Task The_files_from_before_a_restart_count_towards_the_disk_limit()
    {
        var spec = ContainerTests.Spec("busybox head -c 700000 /dev/zero >> /log; exit 3");
        spec = spec with { KeptFiles = new(), Limits = new(DiskBytes: 1 << 20) };
        foreach (var cause in (ExitCause[])[ExitCause.Exited, ExitCause.DiskLimit])
            Assert.Equal(cause, (await (await volumes.Host.StartAsync(spec, await TestImage.BusyBox)).Exited).Cause);
    }

    [ContainerFact]
    public async Task A_file_whose_name_is_not_utf8_counts_too()
    {
        var spec = ContainerTests.Spec(@"busybox head -c 1500000 /dev/urandom > /$(printf '\377'); exit 3");
        spec = spec with { Limits = new(DiskBytes: 1 << 20) };
        var app = await volumes.Host.StartAsync(spec, await TestImage.BusyBox);
        Assert.Equal(ExitCause.DiskLimit, (await app.Exited).Cause);
    }

    [ContainerFact]
    public async Task An_image_with_a_database_has_its_home_and_its_data_files_which_replace_nothing()
    {
        var shipped = TestArchive.Tar("data/app.db=seed", "data/app.db-wal=log", "data/in/words=a");
        var spec = TestSandbox.Shell($"echo $HOME; cd /data; {List}; echo stored > app.db; rm -f app.db-wal") with
        {
            MountPoint = ProcessSpec.ImageRoot,
            DataFolder = Directory.CreateDirectory($"{volumes.Host.Folder}/seeded").FullName,
            SeedsData = true,
            HomeOf = "0",
        };
        Assert.Equal(["/root", "+app.db=seed", "+app.db-wal=log", "+in/words=a"],
            await volumes.Host.RunAsync(spec, await TestImage.BusyBox, shipped));
        Assert.Equal(["/root", "+app.db=stored", "+in/words=a"],
            await volumes.Host.RunAsync(spec, await TestImage.BusyBox, shipped));
    }

    /// <returns>The bind's files after the script.</returns>
    async Task<string> DeployAsync(IVolumeFile volume, BindVersion version, string script, params string[] files)
    {
        var archive = files is [] ? null : TestArchive.Tar([.. files.Select(file => $"content/{file}")]);
        if (archive is not null)
            await volumes.Host.Sandbox.UnpackAsync(archive.File, archive, default);
        var bind = new ServiceMount(MountKind.Bind, "/site") { Source = "project/site", Archive = archive?.File };
        var lines = await RunAsync(
            ContainerTests.Spec($"cd /site; {script}; {List}", new() { Mounts = [bind], Binds = version }, volume));
        return string.Join(' ', lines.Where(line => line[0] == '+').Select(line => line[1..]));
    }

    async Task<List<string>> RunAsync(ProcessSpec spec) => await volumes.Host.RunAsync(spec, await TestImage.BusyBox);
}
