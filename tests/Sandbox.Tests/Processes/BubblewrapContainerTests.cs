namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class BubblewrapContainerTests : ContainerTests
{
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

    [SandboxFact]
    public async Task A_strict_process_has_threads_but_no_user_namespaces()
    {
        var spec = TestSandbox.Shell("node -p 1; unshare -U true 2> /dev/null; echo $?");

        Assert.Equal(["1", "0"], await _host.RunAsync(spec));
        Assert.Equal(["1", "1"], await _host.RunAsync(spec with { IsStrict = true }));
    }
}
