using static QuilActors.Sandbox.Tests.ContainerTests;

namespace QuilActors.Sandbox.Tests;

/// <summary>Neither an image nor a running service can make bubblewrap reveal a file that every user may read.
/// </summary>
[Trait("speed", "slow")]
public sealed class ConfinementTests : IClassFixture<TestVolumes>, IDisposable
{
    const string Marker = "marker of the machine", Entered = "entered";

    readonly string _folder = Directory.CreateTempSubdirectory("quil-marker-").FullName;
    readonly TestVolumes _volumes;

    public ConfinementTests(TestVolumes volumes)
    {
        _volumes = volumes;
        volumes.Host.Configure = settings => settings with { LooksForRunc = false };
        File.WriteAllText(MarkerPath, Marker + '\n');
        File.SetUnixFileMode(MarkerPath, ArchiveEntry.Executable);
        File.SetUnixFileMode(_folder, ArchiveEntry.Executable);
    }

    /// <summary>One of these is bubblewrap's descriptor of the outer /proc.</summary>
    static IEnumerable<string> Descriptors => Enumerable.Range(3, 7).Select(number => $"/proc/self/fd/{number}");

    string MarkerPath => $"{_folder}/marker";

    /// <summary>In the outer /proc, it tries the parent folder and each process's root. Process 1 is the broker's.
    /// </summary>
    string Probe => $"echo {Entered}; cat ..{MarkerPath} [0-9]*/root{MarkerPath} 2> /dev/null || :; "
        + "if [ -r 1/stat ]; then echo sees other processes; fi";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ContainerFact]
    public async Task A_null_character_adds_no_option()
    {
        var options = $"\0--ro-bind\0{_folder}\0/srv";
        var users = TestArchive.Tar($"etc/passwd=root:x:0:0::/root{options}:/bin/sh\n");

        await AssertNullRefusedAsync(Spec("cat /srv/marker"), users);
        await AssertNullRefusedAsync(Spec(":", new() { HostName = $"db{options}" }));
    }

    [SandboxFact]
    public Task The_working_directory_of_a_process_leads_to_nothing_of_the_machine() => AssertConfinedAsync(path
        => _volumes.Host.StartAsync(
            TestSandbox.Shell(Probe) with { WorkingDirectory = "/app/work" }, TestArchive.Tar($"work -> {path}")));

    [ContainerFact]
    public Task The_working_directory_of_an_image_with_one_user_leads_to_nothing_of_the_machine()
        => AssertConfinedAsync(path => StartAsync(Spec(Probe) with { Container = null, WorkingDirectory = path }));

    [ContainerFact]
    public Task The_working_directory_of_a_service_leads_to_nothing_of_the_machine()
        => AssertConfinedAsync(path => StartAsync(Spec(Probe) with { WorkingDirectory = path }));

    [ContainerFact]
    public Task A_service_cannot_lead_a_further_command_to_the_machine() => AssertConfinedAsync(async path =>
    {
        var spec = Spec($"cd /; ln -sfn {path} /tmp/work; id -g; sleep 600", new() { User = "0:1001" });
        var service = await StartAsync(spec with { WorkingDirectory = "/tmp/work" }, TestArchive.Tar("tmp/work -> /"));
        await using var running = service.Process;
        await service.ExpectAsync("1001");
        var command = await _volumes.Host.StartAsync(TestSandbox.Shell(Probe) with { Inside = running });
        await command.Exited;
        return command;
    });

    [VolumeFact]
    public async Task A_process_cannot_mount_the_folder_in_which_the_broker_stages_files()
    {
        using var volume = _volumes.Open();
        foreach (var path in (string[])["/.quil", "/.quil/staged"])
        {
            var refusal = await Assert.ThrowsAsync<Refusal>(
                () => _volumes.Host.RunAsync(TestVolumes.Shell(volume, $"ln -s {MarkerPath} {path}/staged", path)));
            Assert.Contains("cannot be a volume", refusal.Message);
            Assert.Contains("/.quil", VolumeFolders.BrokenRule(path, new()));
        }
    }

    static async Task AssertConfinedAsync(Func<string, Task<TestProcess>> startIn)
    {
        List<string> lines = [];
        foreach (var path in Descriptors)
        {
            var app = await startIn(path);
            if ((await app.Exited).IsSuccess)
                lines.AddRange(app.TakeLines().SkipWhile(line => line != Entered));
        }
        Assert.Equal([Entered], lines);
    }

    async Task AssertNullRefusedAsync(ProcessSpec spec, params TestArchive[] layers)
    {
        var refusal = await Assert.ThrowsAsync<Refusal>(async () =>
            Assert.DoesNotContain(Marker, await _volumes.Host.RunAsync(spec, [await TestImage.BusyBox, .. layers])));
        Assert.Contains("null character", refusal.Message);
    }

    async Task<TestProcess> StartAsync(ProcessSpec spec, params TestArchive[] layers)
        => await _volumes.Host.StartAsync(spec, [await TestImage.BusyBox, .. layers]);
}
