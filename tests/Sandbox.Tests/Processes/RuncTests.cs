using System.Text;
using static QuilActors.Sandbox.Tests.ContainerTests;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class RuncTests(TestSandbox box) : IClassFixture<TestSandbox>
{
    const string Waiting = "echo up; sleep 600";

    [RuncFact]
    public async Task A_container_has_masked_paths_and_a_writable_dev_and_inherits_nothing()
    {
        var spec = Spec("touch /dev/log; stat -c %t:%T /proc/keys; grep -c ' /proc/sys proc ro' /proc/mounts; "
            + "grep -cE 'Cap(Inh|Amb):.0{16}' /proc/self/status; ls /proc/1/fd; grep -ao HOME=/root /proc/1/environ",
            new() { Init = ContainerInit.Reaper });

        Assert.Equal(["1:3", "1", "2", "0", "1", "2", "HOME=/root"], await box.RunAsync(spec, await TestImage.BusyBox));
    }

    [RuncFact]
    public async Task A_set_user_id_program_works_only_if_it_is_allowed()
    {
        TestArchive[] layers = [await TestImage.BusyBox, await TestImage.SetUserIdAsync()];
        foreach (var (isAllowed, id) in new[] { (true, "0"), (false, "33") })
        {
            var spec = Spec("/usr/bin/id -u", new() { User = "web", AllowsNewPrivileges = isAllowed });
            Assert.Equal([id], await box.RunAsync(spec, layers));
        }
    }

    [RuncFact]
    public async Task A_command_gets_another_user_and_a_terminal_in_a_running_or_a_new_container()
    {
        const string script = "read word; echo $word $(id -u) $HOME $(busybox stty size) > /dev/tty; cat; exit 7";
        await using var service = await StartAsync(box, Spec(Waiting));
        var fresh = Spec(script, new() { Init = ContainerInit.SignalsAll });
        foreach (var spec in (ProcessSpec[])[TestSandbox.Shell(script) with { Inside = service }, fresh])
        {
            using MemoryStream input = new([.. "hi\r"u8]), output = new();
            var console = new ProcessConsole(input, output, Stream.Null) { Options = new("web", new(100, 30)) };

            var exit = await (await box.StartAsync(spec with { Console = console }, await TestImage.BusyBox)).Exited;

            Assert.Equal(("hi\r\nhi 33 /srv 30 100\r\n", 7), (Encoding.UTF8.GetString(output.ToArray()), exit.Code));
        }
    }

    [RuncFact]
    public async Task A_terminal_takes_a_new_size_from_its_input()
    {
        using MemoryStream input = new([.. TerminalInput.Encode(new TerminalSize(511, 40)), 13]), output = new();
        var console = new ProcessConsole(input, output, Stream.Null) { Options = new(Terminal: new(100, 30)) };

        await box.RunAsync(Spec("read _; busybox stty size") with { Console = console }, await TestImage.BusyBox);

        Assert.Equal("\r\n40 511\r\n", Encoding.UTF8.GetString(output.ToArray()));
        var decoder = new TerminalInput(_ => Assert.Fail("keys are no size"));
        Assert.Equal([255, 0, 7], TerminalInput.Encode([255, 0, 7]).SelectMany(one => decoder.Decode([one])));
    }

    [RuncFact]
    public async Task The_capabilities_of_an_images_file_work_only_if_they_are_allowed()
    {
        TestArchive[] layers = [await TestImage.BusyBox, TestImage.WithCapabilities()];
        Assert.Contains("cap:1:ep", Encoding.Latin1.GetString(layers[1].Bytes, 0, 1_024));
        foreach (var (isAllowed, bits) in new[] { (true, 1), (false, 0) })
        {
            var spec = Spec("stat -c %Y /capable; /capable/grep CapEff /proc/self/status",
                new() { User = "web", AllowsNewPrivileges = isAllowed });
            Assert.Equal(["86400", $"CapEff:\t{bits:x16}"], await box.RunAsync(spec, layers));
        }
    }

    [RuncFact]
    public async Task The_files_of_a_token_add_no_group_to_a_user_with_a_fixed_one()
    {
        var spec = Spec("id -G", new() { User = "999:999", TrustsUserNames = false });
        Assert.Equal(["999"], await box.RunAsync(spec, await TestImage.BusyBox, TestArchive.Tar("etc/group=999:x:0:")));
    }

    [RuncFact]
    public async Task Neither_a_strict_container_nor_a_function_creates_a_namespace()
    {
        var spec = Spec("unshare sh -c :; unshare -U id 2> /dev/null || echo refused") with { IsStrict = true };
        Assert.Equal(["refused"], await box.RunAsync(spec, await TestImage.BusyBox));
        Assert.Equal(["refused"], await box.RunAsync(new([], spec.Command) { FiltersCalls = true }));
        var refused = SystemCallFilter.ForRunc(isStrict: false)["syscalls"]!.AsArray();
        Assert.All(refused, rule => Assert.DoesNotContain($"{rule!["names"]![0]}", AllowedCalls.Names));
    }

    [RuncFact]
    public async Task A_missing_program_is_named_and_no_descriptor_is_a_working_directory()
    {
        var app = await box.StartAsync(Spec("") with { Command = ["absent"] }, await TestImage.BusyBox);
        Assert.True(await app.Exited is { Cause: ExitCause.Exited, Code: 1 });
        Assert.Contains("absent", Assert.Single(app.TakeLines()));
        foreach (var number in Enumerable.Range(3, 7))
        {
            var spec = Spec(":") with { WorkingDirectory = $"/proc/self/fd/{number}" };
            Assert.False((await (await box.StartAsync(spec, await TestImage.BusyBox)).Exited).IsSuccess);
        }
    }

    [RuncFact]
    public async Task A_container_joins_and_sees_only_the_cgroup_that_the_node_chose()
    {
        // An ordinary folder stands in for the kernel's.
        await using var own = new TestSandbox();
        own.Configure = settings => settings with { Cgroup = own.Folder };
        await File.WriteAllTextAsync($"{own.Folder}/cgroup.controllers", "cpu memory pids\n");
        var spec = Spec("cd /sys/fs/cgroup; grep -qx 0 cgroup.procs; grep -qx 1056 pids.max; "
            + $"grep -qx '150000 100000' cpu.max; {Waiting}");
        spec = spec with { Limits = new() { Processors = 1.5 } };

        await using var service = await StartAsync(own, spec with { IsStrict = true });

        Assert.Equal(["in"], await own.RunAsync(TestSandbox.Shell("echo in") with { Inside = service }));
        var ours = await File.ReadAllTextAsync("/proc/self/cgroup");
        Assert.All(ProcessTable.Read().Of(own.Sandbox.BrokerId!.Value),
            one => Assert.Equal(ours, File.ReadAllText($"/proc/{one.Id}/cgroup")));
    }

    [RuncFact]
    public async Task A_container_ends_with_the_broker()
    {
        await using var own = new TestSandbox();
        // The end of a console is reported only when no process holds it.
        var spec = Spec(Waiting) with { Console = new(Stream.Null, Stream.Null, Stream.Null) };
        var app = await own.StartAsync(spec, await TestImage.BusyBox);

        using var broker = System.Diagnostics.Process.GetProcessById(own.Sandbox.BrokerId!.Value);
        broker.Kill();

        Assert.Equal(ExitCause.SandboxLost, (await app.Exited).Cause);
    }

    [RuncFact]
    public async Task If_runc_fails_the_container_starts_with_bubblewrap_and_says_so()
    {
        await using var own = new TestSandbox();
        File.CreateSymbolicLink($"{own.Folder}/runc", "/bin/false");
        own.Configure = settings => settings with { SearchPath = $"{own.Folder}:{settings.SearchPath}" };

        var lines = await own.RunAsync(Spec("echo up"), await TestImage.BusyBox);

        Assert.Matches("^runc does not work.*bubblewrap.*\nup$", string.Join('\n', lines));
    }

    internal static async Task<ISandboxedProcess> StartAsync(TestSandbox host, ProcessSpec spec)
    {
        var service = await host.StartAsync(spec, await TestImage.BusyBox);
        await service.ExpectAsync("up");
        return service.Process;
    }
}
