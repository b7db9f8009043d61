using QuilActors.Sandbox;
using QuilActors.Sandbox.Tests.JavaScript;
using QuilActors.Tests.Shared;

namespace QuilActors.Bench.Apps;

/// <summary>Apps compared with the same programs on workerd, on Node.js and as native code.</summary>
sealed class AppsSuite : IBenchSuite
{
    public string Name => "apps";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note("installing workerd and Hono");
        var folder = NpmPackages.Install(Workerd.Sources, "bench/QuilActors.Bench/Apps/Programs");
        List<BenchResult> rows = [];
        var guestThread = new Thread(() => rows.AddRange(SandboxRows.Run(folder, note)), WasmEngine.ThreadStackBytes);
        guestThread.Start();
        guestThread.Join();
        return [.. HttpRows.Run(folder, note), .. rows];
    }
}
