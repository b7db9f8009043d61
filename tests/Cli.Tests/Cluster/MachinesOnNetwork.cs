using System.Diagnostics;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Routes;
using QuilActors.Shared.JournalTck;

namespace QuilActors.Cli.Tests.Cluster;

/// <summary>A network of three nodes, the first of them on three machines, and its database: each on a host of its own
/// whose links can be cut.</summary>
sealed class MachinesOnNetwork : IAsyncDisposable
{
    public const int Count = 3;
    const int Nodes = 3;
    const string Bucket = "kept";

    /// <summary>Of the database's host.</summary>
    public const int Database = Count + Nodes - 1;

    static readonly TimeSpan StepMax = TimeSpan.FromMinutes(4);

    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly PostgresServer _server;
    readonly AccessKey _key;
    readonly List<string> _ended = [];

    public MachinesOnNetwork()
    {
        Network = new Up.Machines(Database + 1);
        _server = PostgresServer.TryStart(out var why, Network.On(Database))
            ?? throw new InvalidOperationException(why);
        var layout = new DevnetLayout(_home, Nodes, DevnetLayout.DefaultBasePort);
        DevnetSetup.Prepare(layout, [.. Network.Hosts.Take(Database)], Count);
        string[] sets =
        [
            $"quil.journal.postgres.host={Network.Hosts[Database]}",
            $"quil.journal.postgres.user={PostgresServer.User}",
            "quil.journal.postgres.database=postgres",
        ];
        Machines = [.. layout.Machines(Count, shareHost: false)
            .Select((one, i) => new ChildNode(one, allowWrite: true, sets) { On = Network.On(i) })];
        Others = [.. layout.Nodes.Skip(1)
            .Select((one, i) => new ChildNode(one, allowWrite: false) { On = Network.On(Count + i) })];
        _key = AccessKey.Read(layout.AccessKeyFile);
    }

    public Up.Machines Network { get; }

    /// <summary>Of the first node.</summary>
    public IReadOnlyList<ChildNode> Machines { get; }

    /// <summary>The other nodes.</summary>
    public IReadOnlyList<ChildNode> Others { get; }

    /// <summary>Starts all, and makes a bucket.</summary>
    public async Task StartAsync()
    {
        foreach (var one in Machines.Concat(Others))
            one.Start();
        await WaitForOneNode();
        await Until("a bucket", async () => await S3Async(0, "-X", "PUT", UrlOf(0, "")) is not null);
    }

    /// <summary>Which machines say of themselves that they lead.</summary>
    public async Task<IReadOnlyList<int>> LeadersAsync()
    {
        var seen = await Task.WhenAll(Machines.Select(AskAsync));
        return [.. Enumerable.Range(0, Count).Where(i => seen[i].Any(one => one is { IsSelf: true, State: "leads" }))];
    }

    /// <summary>Until all machines know all, one of them leads, and all nodes have one chain that grows.</summary>
    /// <returns>The machine that leads.</returns>
    public async Task<int> WaitForOneNode()
    {
        var leader = -1;
        ulong? first = null;
        await Until("one node with one chain", async () =>
        {
            // A process that gave up, as on a machine that is too busy, is started again, as services are.
            foreach (var ended in Machines.Concat(Others).Where(static one => !one.IsRunning))
            {
                _ended.Add($"{ended.Layout.Name} ended: {ended.LastErrors}");
                ended.Start();
            }
            var seen = await Task.WhenAll(Machines.Select(AskAsync));
            var leaders = seen.Select(list => list.SingleOrDefault(one => one.State == "leads")?.Name).Distinct();
            if (leaders.ToArray() is not [{ } name] || seen.Any(static list => list.Count != Count))
                return false;
            leader = Machines.ToList().FindIndex(one => one.Layout.Name == name);
            var head = await HeadAsync(leader);
            first ??= head;
            return head >= first + 3 && await AreOneChainAsync(leader);
        });
        return leader;
    }

    /// <summary>Stores an object as a client does that repeats what failed for the moment.</summary>
    /// <returns>Whether it was acknowledged.</returns>
    public async Task<bool> PutAsync(int machine, string name, string content)
    {
        var file = Path.Combine(_home, name);
        await File.WriteAllTextAsync(file, content);
        try
        {
            return await S3Async(machine, "--retry", "4", "--retry-all-errors", "-T", file, UrlOf(machine, name))
                is not null;
        }
        finally
        {
            File.Delete(file);
        }
    }

    public Task<string?> GetAsync(int machine, string name)
        => S3Async(machine, "--retry", "9", "--retry-all-errors", UrlOf(machine, name));

    /// <summary>Sends a signal to the process of a machine.</summary>
    public void Signal(int machine, string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{Machines[machine].ProcessId}"]);
        kill.WaitForExit();
    }

    /// <summary>What the logs have, for whom a test fails.</summary>
    public string LastWords() => string.Join('\n', Machines.Concat(Others)
        .Select(one => $"{one.Layout.Name}: {one.LastLogMessage}").Concat(_ended));

    public async ValueTask DisposeAsync()
    {
        Network.Heal();
        foreach (var one in Machines.Concat(Others))
        {
            await one.KillAsync(CancellationToken.None);
            one.Dispose();
        }
        _server.Dispose();
        Network.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    async Task Until(string what, Func<Task<bool>> isSo)
    {
        using var limit = new CancellationTokenSource(StepMax);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        try
        {
            while (!await isSo())
                await tick.WaitForNextTickAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"no {what} within {StepMax}:\n{LastWords()}");
        }
    }

    /// <summary>Frames behind the newest few, which may still change, are the same at all nodes.</summary>
    async Task<bool> AreOneChainAsync(int leader)
    {
        var chains = await Task.WhenAll(Others.Append(Machines[leader]).Select(FramesAsync));
        var newest = chains.Min(static chain => chain.Keys.DefaultIfEmpty().Max());
        return newest > 0 && chains.All(static chain => chain.Count > 0)
            && chains[0].Where(frame => frame.Key + 2 < newest)
                .All(frame => chains.All(chain => !chain.TryGetValue(frame.Key, out var own) || own == frame.Value));
    }

    async Task<ulong> HeadAsync(int machine)
        => (await FramesAsync(Machines[machine])).Keys.DefaultIfEmpty().Max();

    static async Task<IReadOnlyDictionary<ulong, string>> FramesAsync(ChildNode node)
        => (await TryAsync(node, ChainRoutes.ListFrames.With(ChainRoutes.Count, 256)))
            .ToDictionary(static frame => frame.Number, static frame => frame.Selector.ToString());

    static Task<IReadOnlyList<MachineView>> AskAsync(ChildNode machine)
        => TryAsync(machine, ClusterRoutes.List);

    static async Task<IReadOnlyList<T>> TryAsync<T>(ChildNode node, AdminRoute<ItemList<T>> route)
    {
        using var admin = AdminClient.ForSocket(node.Layout.AdminSocket, TimeSpan.FromSeconds(5));
        try
        {
            return (await admin.CallAsync(route, CancellationToken.None)).Items;
        }
        catch (CliException)
        {
            return []; // It does not run, or it is frozen.
        }
    }

    string UrlOf(int machine, string name)
        => $"http://{Network.Hosts[machine]}:{Machines[machine].Layout.GatewayPort}/{Bucket}/{name}".TrimEnd('/');

    /// <returns>The body of the answer; null for an error.</returns>
    Task<string?> S3Async(int machine, params string[] arguments)
        => S3Curl.RunAsync(Network.On(machine), _key, ["--retry-delay", "1", .. arguments]);
}
