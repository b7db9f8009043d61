using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class FunctionInstanceTests : IFunctionHost, IDisposable
{
    readonly List<OneSecondProcess> _started = [];
    readonly AppNetwork _net;

    public FunctionInstanceTests()
    {
        _net = new(nodes: 1, apps: new() { Functions = this, Slots = new(Calls: 6, CallsPerApp: 3) });
        Deploy("f");
    }

    /// <summary>How many processes were started, and how many of them still run.</summary>
    (int, int) Counts => (_started.Count, _started.Count(one => !one.Exited.IsCompleted));

    [Fact]
    public void Concurrent_calls_get_their_own_instances_which_stop_after_five_idle_minutes()
    {
        Invoke("f", calls: 6);
        _net.Run(290);
        Invoke("f");
        Assert.Equal((3, 3), Counts);

        _net.Run(20);

        Assert.Equal((3, 1), Counts);
    }

    [Fact]
    public void A_deploy_lets_a_call_finish_and_then_replaces_its_instance()
    {
        Task<AppCallResult?>? call = null;
        _net.World.After(TimeSpan.Zero, () => call = SimApps.InvokeAsync(_net.Os(), "f", null));
        _net.Run(0.2);

        Deploy("f");

        Assert.Equal((true, (1, 0)), (_net.Await(() => call!)!.IsOk, Counts));
    }

    [Fact]
    public void Idle_instances_make_room_for_those_of_other_functions()
    {
        Deploy("g");
        Invoke("f", calls: 3);

        Invoke("g", calls: 2);

        Assert.Equal((5, 3), Counts);
    }

    [Fact]
    public void A_process_ends_with_its_actor_and_with_its_app()
    {
        Invoke("f");
        _net.World.After(TimeSpan.Zero, () => _net.World.Nodes[0].System!
            .ActorSelection("/user/os/apps/f/app-functions/v1-1").Tell(PoisonPill.Instance));
        _net.Run(1);
        Invoke("f");
        Assert.Equal((2, 1), Counts);

        _net.Call(AppCalls.Remove("f", withData: false)).Open();
        _net.Run(1);

        Assert.Equal((2, 0), Counts);
    }

    public void Dispose() => _net.Dispose();

    Task IFunctionHost.PrepareAsync(AppManifest manifest, byte[] zip, CancellationToken cancel)
        => throw new NotSupportedException();

    Task<GuestResult?> IFunctionHost.ProbeAsync(AppManifest manifest, CancellationToken cancel)
        => throw new NotSupportedException();

    Task<IFunctionProcess> IFunctionHost.StartAsync(
        AppManifest manifest, IReadOnlyDictionary<string, string> environment, Action<string> log,
        CancellationToken cancel)
    {
        _started.Add(new(_net.World));
        return Task.FromResult<IFunctionProcess>(_started[^1]);
    }

    void Deploy(string name) => _net.Deploy(new()
    {
        Name = name,
        Main = "main.py",
        Function = new("python3.12", "main.run", "none", "", new("", "", 0)) { Engine = FunctionEngine.Python },
    }, _ => throw new NotSupportedException());

    void Invoke(string name, int calls = 1)
    {
        var results = _net.Await(
            () => Task.WhenAll(Enumerable.Range(0, calls).Select(_ => SimApps.InvokeAsync(_net.Os(), name, null))));
        Assert.All(results, result => Assert.True(result!.IsOk, result.Detail));
        _net.Run(1);
    }

    sealed class OneSecondProcess(World world) : IFunctionProcess
    {
        static readonly ProcessExit Killed = new(ExitCause.Stopped, 137, "was killed");

        readonly TaskCompletionSource<ProcessExit> _exit = new();

        public Task<ProcessExit> Exited => _exit.Task;

        public SandboxUsage Usage => new();

        public Task<GuestResult?> InitializeAsync() => Task.FromResult<GuestResult?>(null);

        public async Task<GuestResult?> InvokeAsync(FunctionCall call, ReadOnlyMemory<byte> payload, TimeSpan limit)
        {
            await Actors.Asking.Delay(world.Nodes[0].System!, TimeSpan.FromSeconds(1));
            return Exited.IsCompleted ? FunctionResults.OfExit(Killed) : FunctionResults.OfResponse([]);
        }

        public ValueTask DisposeAsync()
        {
            _exit.SetResult(Killed);
            return default;
        }
    }
}
