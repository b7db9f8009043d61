using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Tests.Shared;

namespace QuilActors.Bench.Apps;

/// <summary>The sandbox on the calling thread, without a node or a socket.</summary>
sealed class SandboxRows(string folder, Action<string> note)
{
    const int Rounds = 9, InstancesPerRound = 10, CallsPerRound = 500;

    static readonly GuestMessage Request = new(Encoding.UTF8.GetBytes(
        $$"""{"kind":"http","method":"GET","url":"http://bench.localhost{{HttpRows.Route}}","headers":[]}"""));

    readonly CodeCache _cache = new(RunnerClient.CacheFolder(Path.Combine(folder, "code")), note);

    public static List<BenchResult> Run(string folder, Action<string> note)
    {
        note("instances, calls and metering");
        var rows = new SandboxRows(folder, note);
        using var engine = new WasmEngine(EngineOptions.Deterministic);
        return [.. rows.Instances(engine), .. rows.Calls(engine), .. rows.Training(engine)];
    }

    BenchResult[] Instances(WasmEngine engine)
    {
        var hono = LoadHono(engine);
        var (count, nodeBytes) = (0, 0.0);
        // Each memory limit needs its own instance, which then stays in the pool.
        double StartInstances() => Time(InstancesPerRound, () => Call(hono, extraMemory: ++count << 16));
        double StartNodeJs()
        {
            var usage = JsonNode.Parse(NpmPackages.Run("node", $"first-request.mjs {HttpRows.Route}", folder))!;
            nodeBytes = (double)usage["bytes"]!;
            return (double)usage["microseconds"]!;
        }
        var times = Interleaved.Rates(Rounds, StartInstances, StartNodeJs);
        var before = ResidentBytes();
        for (var round = 0; round < Rounds; round++)
            StartInstances();
        var bytes = (ResidentBytes() - before) / (Rounds * InstancesPerRound);
        BenchResult start = new("nodejs-start", times[1], "us"), memory = new("nodejs-memory", nodeBytes / 1024, "KiB");
        return
        [
            start, new BenchResult("cold-start", times[0], "us").To(start).AtMost(0.1),
            memory, new BenchResult("instance-memory", bytes / 1024, "KiB").To(memory).AtMost(0.05),
        ];
    }

    BenchResult[] Calls(WasmEngine engine)
    {
        using var bareEngine = new WasmEngine(EngineOptions.None);
        var (metered, bare) = (LoadHono(engine), LoadHono(bareEngine));
        var times = Interleaved.Rates(
            Rounds, () => Time(CallsPerRound, () => Call(bare)), () => Time(CallsPerRound, () => Call(metered)),
            () => Time(CallsPerRound, () => Call(metered, isFresh: true)));
        var unmetered = new BenchResult("unmetered-call", times[0], "us");
        var warm = new BenchResult("metered-call", times[1], "us").To(unmetered).AtMost(2);
        return [unmetered, warm, new BenchResult("fresh-call", times[2], "us").To(warm).AtMost(2.5)];
    }

    BenchResult[] Training(WasmEngine canonicalEngine)
    {
        if (!TryCompileTraining())
            return [];
        using var engine = new WasmEngine(EngineOptions.Metering);
        var source = Source("train.wasm");
        WasiProgram fast = new(engine, _cache, source), canonical = new(canonicalEngine, _cache, source);
        var times = Interleaved.Rates(
            Rounds,
            () => double.Parse(NpmPackages.Run(Path.Combine(folder, "train"), ""), CultureInfo.InvariantCulture),
            () => Time(1, () => Call(fast)), () => Time(1, () => Call(canonical)));
        var native = new BenchResult("train-native", times[0], "us");
        return
        [
            native, new BenchResult("train-wasi", times[1], "us").To(native).AtMost(3),
            new BenchResult("train-canonical-nans", times[2], "us").To(native).AtMost(6),
        ];
    }

    bool TryCompileTraining()
    {
        try
        {
            NpmPackages.Run("clang", "-O2 train.c -lm -o train", folder);
            NpmPackages.Run("clang", "--target=wasm32-wasi -O2 -msimd128 -s train.c -o train.wasm", folder);
            return true;
        }
        catch (InvalidOperationException failure)
        {
            note($"skipping the training rows, which need the compiler of samples/apps/c: {failure.Message}");
            return false;
        }
    }

    ScriptProgram LoadHono(WasmEngine engine)
        => new(new(engine, _cache, isFirstRuntime: false), new(TimeProvider.System), Source("dist/hono.js"));

    ProgramSource Source(string main) => ProgramSource.Of(
        new(new() { Name = "bench", Main = main, WarmUp = "/", Runtime = AppRuntimes.Latest },
            new Dictionary<string, string>()),
        new() { [main] = File.ReadAllBytes(Path.Combine(folder, main)) });

    static void Call(IGuestProgram program, bool isFresh = false, int extraMemory = 0)
    {
        var limits = AppLimits.Highest with { MemoryBytes = AppLimits.Default.MemoryBytes + extraMemory };
        var result = program.Run(new(default, Request, limits, default, 0, isFresh), node: null);
        if (result.Outcome != CallOutcome.Ok || !result.Output.Head.Span.StartsWith("{\"status\":200"u8))
            throw new InvalidOperationException($"the call failed: {result.Detail} {result.Log}");
    }

    /// <summary>Microseconds of processor time for each repetition.</summary>
    static double Time(int repetitions, Action action)
    {
        var start = ThreadTime.Seconds;
        for (var i = 0; i < repetitions; i++)
            action();
        return (ThreadTime.Seconds - start) * 1e6 / repetitions;
    }

    static double ResidentBytes()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return Environment.WorkingSet;
    }
}
