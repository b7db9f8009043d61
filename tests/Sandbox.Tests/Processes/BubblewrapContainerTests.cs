using System.IO.Pipelines;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class BubblewrapContainerTests : ContainerTests
{
    /// <summary>It outlives Ctrl-C, which therefore must not reach bubblewrap.</summary>
    const string TerminalScript
        = "trap 'echo $TERM $(stty size); exit 7' INT; echo ready >/dev/tty; while :; do sleep .1; done";

    readonly TestSandbox _host;

    public BubblewrapContainerTests(TestVolumes volumes)
        : base(volumes)
    {
        _host = volumes.Host;
        _host.Configure = settings => settings with { LooksForRunc = false };
    }

    [ContainerFact]
    public async Task Another_user_is_refused_with_the_remedy()
    {
        var spec = Spec(":") with { Console = new(Stream.Null, Stream.Null, Stream.Null) { Options = new("web") } };

        var refusal = await Assert.ThrowsAsync<Refusal>(() => _host.StartAsync(spec));

        Assert.Contains(RuncSupport.Remedy, refusal.Message);
    }

    [ContainerFact]
    public async Task A_command_controls_its_terminal_in_a_running_or_a_new_container_and_in_a_plain_image()
    {
        await using var service = await RuncTests.StartAsync(_host, Spec("echo up; sleep 600"));
        var shell = TestSandbox.Shell(TerminalScript);
        ProcessSpec[] specs =
        [
            shell with { Inside = service }, Spec(TerminalScript, new() { Init = ContainerInit.SignalsAll }),
            shell with { MountPoint = ProcessSpec.ImageRoot },
        ];
        foreach (var spec in specs)
            await UseTerminalAsync(_host, spec, await TestImage.BusyBox);
    }

    [SandboxFact]
    public async Task A_process_controls_its_terminal_with_or_without_a_sandbox()
    {
        await using var open = new TestSandbox { Configure = settings => settings with { IsIsolated = false } };
        foreach (var box in (TestSandbox[])[_host, open])
            await UseTerminalAsync(box, TestSandbox.Shell(TerminalScript));
    }

    [SandboxFact]
    public async Task A_strict_process_has_threads_but_no_user_namespaces()
    {
        var spec = TestSandbox.Shell("node -p 1; unshare -U true 2> /dev/null; echo $?");

        Assert.Equal(["1", "0"], await _host.RunAsync(spec));
        Assert.Equal(["1", "1"], await _host.RunAsync(spec with { IsStrict = true }));
    }

    static async Task UseTerminalAsync(TestSandbox box, ProcessSpec spec, params TestArchive[] archives)
    {
        var (input, output) = (new Pipe(), new Pipe());
        using var screen = new StreamReader(output.Reader.AsStream());
        var console = new ProcessConsole(input.Reader.AsStream(), output.Writer.AsStream(), Stream.Null)
        { Options = new(Terminal: new(100, 30)) };
        var command = await box.StartAsync(spec with { Console = console }, archives);
        Assert.Equal("ready", await screen.ReadLineAsync().WaitAsync(Hang.Limit));

        await input.Writer.WriteAsync((byte[])[.. TerminalInput.Encode(new TerminalSize(90, 40)), 3]);

        Assert.EndsWith("xterm 40 90", await screen.ReadLineAsync().WaitAsync(Hang.Limit));
        Assert.Equal(7, (await command.Exited).Code);
    }
}
