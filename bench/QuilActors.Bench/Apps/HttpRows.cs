using System.Diagnostics;
using System.Globalization;
using QuilActors.Bench.S3;
using QuilActors.Sandbox.Tests.JavaScript;
using QuilActors.Tests.Shared;

namespace QuilActors.Bench.Apps;

/// <summary>Processor time per request of one node and its runner, including the node's background work.</summary>
static class HttpRows
{
    public const string Route = "/api/users/7?q=x";

    const int Connections = 8, RequestsPerRound = 10_000, WarmUpRounds = 2, Rounds = 5;

    public static IEnumerable<BenchResult> Run(string folder, Action<string> note)
    {
        note("starting three nodes");
        using var network = new LocalNetwork();
        foreach (var (name, goal) in new[] { ("plain", 4), ("hono", 5) })
        {
            note($"requests to {name}");
            Deploy(network, name, Path.Combine(folder, "dist", $"{name}.js"));
            using var workerd = new Workerd(folder, name);
            var node = new Uri($"http://127.0.0.1:{network.FirstNode.AppsPort}");
            var processes = NodeAndRunner(network);
            Func<double>[] variants =
                [() => Measure(node, name, processes), () => Measure(workerd.Url, name, [workerd.Process.Id])];
            Interleaved.Rates(WarmUpRounds, variants);
            var times = Interleaved.Rates(Rounds, variants);
            var reference = new BenchResult($"workerd-{name}", times[1], "us");
            yield return reference;
            yield return new BenchResult($"http-{name}", times[0], "us").To(reference).AtMost(goal);
        }
    }

    static void Deploy(LocalNetwork network, string name, string bundle)
    {
        var app = Directory.CreateDirectory(Path.Combine(network.Folder, name)).FullName;
        File.Copy(bundle, Path.Combine(app, "index.js"));
        File.WriteAllText(Path.Combine(app, "app.conf"), $"name = {name}\nmain = index.js\nhttp.public = true\n");
        using var deploy = network.Quil("app", "deploy", app, "--node", network.FirstNode.Name);
        deploy.WaitForExit();
        if (deploy.ExitCode != 0)
            throw new InvalidOperationException($"the app {name} could not be deployed");
    }

    static int[] NodeAndRunner(LocalNetwork network)
    {
        static int Find(string criteria) => int.Parse(NpmPackages.Run("pgrep", criteria), CultureInfo.InvariantCulture);
        var node = Find($"-P {network.ProcessId} -f /{network.FirstNode.Name}");
        return [node, Find($"-P {node}")];
    }

    static double Measure(Uri server, string app, int[] processes)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Host = $"{app}.localhost";
        var url = new Uri(server, Route);
        var before = processes.Sum(Microseconds);
        Blocking.Wait(Parallel.ForAsync(
            0, RequestsPerRound, new ParallelOptions { MaxDegreeOfParallelism = Connections },
            async (_, cancel) => await http.GetByteArrayAsync(url, cancel)));
        return (processes.Sum(Microseconds) - before) / RequestsPerRound;
    }

    static double Microseconds(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.TotalProcessorTime.TotalMicroseconds;
    }
}
