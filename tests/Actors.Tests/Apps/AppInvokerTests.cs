using System.Diagnostics.Metrics;
using System.Text;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Tests.Apps;

public sealed class AppInvokerTests : VirtualTest
{
    static readonly GuestResult Ok = new(CallOutcome.Ok);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly InvokeApp Request = new(App(hasReceipts: false), default);

    readonly ScriptedGuest _guest = new();
    readonly AppPorts _ports;
    readonly AppActivity _activity;
    readonly AppInvoker _invoker;

    public AppInvokerTests()
    {
        _ports = new AppPorts(_guest, _guest, null!) { Slots = new SlotLimits(Calls: 1) };
        _ports.Directory.Set(Request.App);
        _activity = new AppActivity(Sys, _ports);
        _invoker = new AppInvoker(Sys, _guest, _activity, new(TestActor, _guest, new(default, new byte[32])),
            new(TestActor, _ports.Objects, new("n1", new byte[32], default), default), count => new byte[count]);
    }

    [Fact]
    public void A_call_waits_five_seconds_for_a_slot_and_other_pools_stay_free()
    {
        var slot = Await(() => _invoker.ReserveAsync(Request.App, SlotPool.Handlers))!;
        var refused = Start(Request);
        Assert.True(Invoke(Request with { Pool = SlotPool.Actors }).IsOk);
        Assert.True(Invoke(Request with { Pool = SlotPool.Jobs }).IsOk);
        Assert.True(Invoke(Request with { Slot = slot }).IsOk);
        Run(4 * Second);
        Assert.False(refused.IsCompleted);
        var admitted = Start(Request);
        Assert.Equal(CallOutcome.TooManyRequests, Await(() => refused).Outcome);
        Assert.Contains("quil.apps.calls", AppLog());
        Do(slot.Dispose);
        Assert.True(Await(() => admitted).IsOk);
    }

    [Fact]
    public void Reservations_leave_most_of_the_queue_to_requests_and_to_other_apps()
    {
        var slots = _activity.Slots(SlotPool.Handlers);
        foreach (var (app, waiting) in ((string, int)[])[("a", 32), ("b", 64), ("c", 64)])
        {
            for (var i = 0; i < 100; i++)
                Do(() => _ = slots.ReserveAsync(app, 1));
            Assert.Equal(waiting, slots.Waiting);
        }
    }

    [Fact]
    public void An_early_output_is_returned_while_the_call_keeps_its_slot()
    {
        _guest.Run = async (call, host) =>
        {
            host.OnEarlyOutput(default);
            var woken = await host.AskAsync(Text("""{"op":"sleep","ms":3000}"""), default);
            return Ok with { Log = $"slept {(woken.Time - call.StartedAt) / 1000} s" };
        };
        Assert.True(Invoke(Request with { AllowsEarlyOutput = true }).IsOk);
        Assert.Equal((1, ""), (_activity.Usage()[0].Running, AppLog()));
        Run(4 * Second);
        Assert.Equal(0, _activity.Usage()[0].Running);
        Assert.StartsWith("slept 3 s", AppLog());
    }

    [Theory]
    [InlineData("not JSON", 1, Refusal.Invalid)]
    [InlineData("""{"op":"sleep","ms":-1}""", 1, Refusal.Invalid)]
    [InlineData("""{"op":"read","bytes":6291457}""", 1, "TooLarge")]
    [InlineData("""{"op":"read","bytes":1}""", 1_000, null)]
    [InlineData("""{"op":"read","bytes":1}""", 1_001, "TooManyCalls")]
    public void A_host_call_that_is_invalid_or_over_a_limit_gets_an_error(string request, int times, string? code)
    {
        _guest.Run = async (_, host) =>
        {
            for (var i = 1; i < times; i++)
                await host.AskAsync(Text(request), default);
            return Ok with { Output = (await host.AskAsync(Text(request), default)).Message };
        };
        Assert.Equal(code, Invoke(Request).Output.ParseHead().Object("error").Text("code"));
    }

    [Fact]
    public void A_failing_runner_or_a_rejected_output_is_a_result_and_frees_the_slot()
    {
        var rejected = Invoke(Request with { CheckOutput = _ => throw Input.Wrong("status", "a number") });
        Assert.Equal((CallOutcome.BadAnswer, "status must be a number"), (rejected.Outcome, rejected.Detail));
        _guest.Run = (_, _) => throw new IOException();
        Assert.Equal(CallOutcome.Unavailable, Invoke(Request).Outcome);
        Assert.Equal((0, 2L), (_activity.Usage()[0].Running, _activity.Usage()[0].Failures));
    }

    [Theory]
    [InlineData(500, "Ok", false, "Http500", 500)]
    [InlineData(404, "Ok", false, "Ok", 404)]
    [InlineData(200, "TimedOut", false, "TimedOut", 504)]
    [InlineData(200, "TimedOut", true, "TimedOut", 200)]
    public void The_log_and_the_counters_have_the_status_that_the_client_got(
        int given, string outcome, bool isEarly, string counted, int status)
    {
        _guest.Run = (_, host) =>
        {
            host.OnEarlyOutput(default);
            return Task.FromResult(new GuestResult(Enum.Parse<CallOutcome>(outcome)));
        };
        Invoke(Request with { StatusOf = _ => given, AllowsEarlyOutput = isEarly });
        Assert.Matches($": {counted} in .*, status {status}", AppLog());
        Assert.Equal([counted], _activity.Usage()[0].Outcomes.Keys);
        Assert.Equal([("shop", status, 1L)], _activity.Responses());
    }

    [Fact]
    public void A_response_without_a_call_is_counted_and_logged_if_the_node_failed()
    {
        _activity.Record(new(Request.App, "GET /a", 404, "NotFound"));
        _activity.Record(new(Request.App, "GET /b", 503, "Unavailable"));
        Assert.Equal(("GET /b: Unavailable, status 503", 1L), (AppLog(), _activity.Usage()[0].Failures));
        Assert.Equal([404, 503], _activity.Responses().Select(one => one.Status));
    }

    [Fact]
    public void No_output_is_returned_without_its_receipt()
    {
        _guest.Run = (call, host) =>
        {
            host.OnEarlyOutput(Text("output"));
            return Task.FromResult(Ok with { Output = Text("output"), Log = $"fresh: {call.IsFresh}" });
        };
        var call = Start(new(App(hasReceipts: true), default) { AllowsEarlyOutput = true });
        Expect<SetBucket>();
        var result = Await(() => call);
        Assert.Equal((CallOutcome.Unavailable, 0), (result.Outcome, result.Output.Bytes.Length));
        Assert.Matches("fresh: True\n.*receipt was not stored", AppLog());
    }

    [Fact]
    public void Only_repeated_losses_of_the_runner_are_a_health_problem()
    {
        Assert.Null(ProblemAfter(CallOutcome.Trap, 10, Second));
        Assert.Null(ProblemAfter(CallOutcome.RunnerLost, 10, TimeSpan.Zero));
        Assert.Contains("3 times", ProblemAfter(CallOutcome.RunnerLost, 2, 2 * Second));
        Assert.NotNull(ProblemAfter(CallOutcome.Ok, 1, Second));
        Assert.Null(ProblemAfter(CallOutcome.Ok, 1, 30 * Second));
    }

    [Fact]
    public void The_log_of_a_removed_app_is_dropped_and_that_of_a_new_one_is_kept()
    {
        Invoke(Request);
        Assert.NotEmpty(LogAfterPruning(newestSerial: 0));
        Assert.Empty(LogAfterPruning(newestSerial: 1));

        string LogAfterPruning(long newestSerial)
        {
            _ports.Directory.Remove("shop");
            _activity.Prune(newestSerial);
            _ports.Directory.Set(Request.App);
            return AppLog();
        }
    }

    [Fact]
    public void Metrics_count_the_calls_of_an_app_by_outcome()
    {
        using var meter = new Meter("apps");
        using var listener = new MeterListener();
        List<string> series = [];
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => series.Add($"{tags[0].Value} {tags[1].Value} {value}"));
        listener.Start();
        AppMetrics.Register(meter, _activity, () => { });
        Invoke(Request);
        ProblemAfter(CallOutcome.Trap, 2, Second);
        listener.RecordObservableInstruments();
        Assert.Equal(["shop Ok 1", "shop Trap 2"], series);
    }

    static GuestMessage Text(string text) => new(Encoding.UTF8.GetBytes(text));

    static DeployedApp App(bool hasReceipts) => new()
    {
        Serial = 1,
        Version = 1,
        Manifest = new() { Name = "shop", HasReceipts = hasReceipts },
        User = IAppObjects.Root,
    };

    string? ProblemAfter(CallOutcome outcome, int calls, TimeSpan interval)
    {
        _guest.Run = (_, _) => Task.FromResult(new GuestResult(outcome));
        for (var i = 0; i < calls; i++)
        {
            Run(interval);
            Invoke(Request);
        }
        return _activity.RunnerProblem;
    }

    Task<AppCallResult> Start(InvokeApp request)
        => Await<Task<AppCallResult>>(() => Task.FromResult(_invoker.InvokeAsync(request)));

    AppCallResult Invoke(InvokeApp request) => Await(() => _invoker.InvokeAsync(request));

    string AppLog() => string.Join('\n', _activity.ReadLog(new(new("shop"), null)).Entries
        .SelectMany(entry => entry.Lines("n1")).Select(line => line.Text));

    sealed class ScriptedGuest : IGuestRunner, IAppBindings
    {
        public Func<GuestCall, IGuestHost, Task<GuestResult>> Run { get; set; } = (_, _) => Task.FromResult(Ok);

        public Task<GuestResult> RunAsync(GuestCall call, IGuestHost host) => Run(call, host);

        public Task<LoadedProgram> LoadAsync(
            AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
            => Task.FromResult(new LoadedProgram(default, default, null));

        public Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
            => Task.FromResult(source);

        public Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel)
            => Task.FromResult(GuestMessage.Of([], new byte[call.Head.RequiredNumber("bytes", 0, int.MaxValue)]));
    }
}
