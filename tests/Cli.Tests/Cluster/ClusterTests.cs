using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using QuilActors.Actors.Proving;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Cluster;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Vdf;
using QuilActors.Shared.JournalTck;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Cluster;

/// <summary>Machines of one node as an operator runs them: real processes, real sockets, a real database.</summary>
[Trait("speed", "slow")]
public sealed class ClusterTests
{
    const int LargeBytes = 32 << 20;

    /// <summary>This process is one machine, a worker the other; the node runs nowhere.</summary>
    [PostgresFact]
    public async Task A_worker_tells_a_valid_proof_from_another()
    {
        const uint Difficulty = 100;
        await using var machines = new MachineProcesses(2, workers: 1);
        machines.All[1].Start();
        var settings = SettingsLoader.Read(
            SettingsLoader.LoadTree([machines.All[0].Layout.ConfigFile], machines.Settings));
        await using var cluster = await MachineCluster.StartAsync(settings, TextWriter.Null);
        await cluster.View.WaitFor(
            static state => state.Machines.Count(static one => one.IsReachable) == 2, machines.Limit.Token);

        using var arithmetic = VdfArithmetics.Auto().Create();
        var (profile, challenge) = (VdfProfile.Test256, new byte[32]);
        var request = new VerifyVdf(
            challenge, Difficulty, new WesolowskiProver(profile, arithmetic).Prove(challenge, Difficulty), profile);
        Assert.True(await cluster.CheckElsewhere(request, Hang.Limit)!);
        Assert.False(await cluster.CheckElsewhere(request with { Difficulty = Difficulty + 1 }, Hang.Limit)!);
    }

    [PostgresFact]
    public async Task Three_machines_are_one_node_that_outlives_any_of_them()
    {
        await using var machines = new MachineProcesses(3);
        foreach (var one in machines.All)
            one.Start();
        var first = await machines.WaitForLeader(3);
        await Bucket(machines, first, "mb", "kept");

        await first.KillAsync(default);
        var second = await machines.WaitForLeader(2);
        Assert.NotEqual(first, second);
        await Bucket(machines, second, "rb", "kept");

        // One that comes an hour later is as one that was killed and comes back.
        first.Start();
        Assert.Equal(second, await machines.WaitForLeader(3));

        await Quil(machines, first, "cluster", "leave", second.Layout.Name);
        await second.WhenEnded(machines.Limit.Token);
        Assert.Equal(0, second.ExitCode);
        Assert.NotEqual(second, await machines.WaitForLeader(2));
    }

    [PostgresSoakFact]
    public async Task Every_machine_runs_shards_and_others_take_over_those_of_one_that_is_killed()
    {
        var buckets = new List<string>();
        await using var machines = new MachineProcesses(3);
        foreach (var one in machines.All.SkipLast(1))
            one.Start();
        var leader = await machines.WaitForLeader(2);
        await WriteOn(2);

        var killed = machines.All[^1];
        killed.Start();
        await WriteOn(3);
        await killed.KillAsync(default);
        await WriteOn(2);
        using var admin = AdminClient.ForSocket(leader.Layout.AdminSocket, Hang.Limit);
        Assert.Contains((await admin.CallAsync(ClusterRoutes.ListMoves, default)).Items,
            move => move.From == killed.Layout.Name && move.Shards.Length > 0);
        Assert.All(await machines.AskAsync(leader), static one => Assert.Equal(one.IsSelf, one.LagSeconds == 0));

        // A request that names no machine means the one that receives it, but a malformed request must not.
        using var malformed = new StringContent("{machine:m2}");
        Assert.Contains(
            "JSON",
            (await Assert.ThrowsAsync<CliException>(
            () => admin.UploadAsync(ClusterRoutes.Down, malformed, default))).Message, StringComparison.Ordinal);

        // A shard has gone from a machine and come back to it. The next start reads what it wrote in each place.
        await leader.KillAsync(default);
        var last = await machines.WaitForLeader(1);
        foreach (var bucket in buckets)
            await Bucket(machines, last, "rb", bucket);

        async Task WriteOn(int count)
        {
            await machines.WaitForShards(leader, "0,1,2,3", count);
            for (var i = 0; i < 12; i++)
            {
                buckets.Add($"kept{buckets.Count}");
                await Bucket(machines, leader, "mb", buckets[^1]);
            }
        }
    }

    [PostgresSoakFact]
    public async Task Shards_are_split_on_all_machines_while_clients_write_and_the_next_leader_has_the_new_ones()
    {
        await using var machines = new MachineProcesses(3);
        foreach (var one in machines.All)
            one.Start();
        var leader = await machines.WaitForLeader(3);
        await machines.WaitForShards(leader, "0,1,2,3", machines: 3);
        await Bucket(machines, leader, "mb", "kept");
        using var end = new CancellationTokenSource();
        var client = WriteAndReadAsync(machines, 0, end.Token);
        await Quil(machines, leader, "shard", "split");
        await end.CancelAsync();
        var stored = await client;
        var shards = string.Join(',', Enumerable.Range(13_000, 8));
        await machines.WaitForShards(leader, shards, machines: 3);

        await leader.KillAsync(default);
        var next = await machines.WaitForLeader(2);
        await machines.WaitForShards(next, shards, machines: 2);
        foreach (var name in Enumerable.Range(0, stored).Where(static i => i % 10 == 0).Select(static i => $"0-{i}"))
            Assert.Equal(name, await S3Curl.RunAsync([], machines.Key, $"{next.Layout.GatewayUrl}/kept/{name}"));
    }

    [PostgresSoakFact]
    public async Task Of_two_machines_either_goes_on_alone_and_both_after_a_restart_of_the_database()
    {
        await using var machines = new MachineProcesses(2);
        foreach (var one in machines.All)
            one.Start();
        await machines.WaitForLeader(2);
        machines.Server.Stop();
        machines.Server.GoOn();
        // It may still be on its way from one machine to the other.
        var url = machines.All[0].Layout.GatewayUrl;
        Assert.NotNull(await S3Curl.RunAsync(
            [], machines.Key, "--retry", "9", "--retry-all-errors", "-X", "PUT", $"{url}/kept"));
        await (await machines.WaitForLeader(2)).KillAsync(default);
        await Bucket(machines, await machines.WaitForLeader(1), "rb", "kept");
    }

    [PostgresSoakFact]
    public async Task Machines_restart_one_after_the_other_and_no_request_fails()
    {
        await using var machines = new MachineProcesses(3);
        foreach (var one in machines.All)
            one.Start();
        var leader = await machines.WaitForLeader(3);
        await Bucket(machines, leader, "mb", "kept");
        var large = Path.Combine(machines.Layout.Home, "large");
        await File.WriteAllBytesAsync(large, new byte[LargeBytes]);
        Assert.NotNull(await S3Curl.RunAsync(
            [], machines.Key, "-T", large, $"{leader.Layout.GatewayUrl}/kept/large"));
        using var end = new CancellationTokenSource();
        var clients = Task.WhenAll(Enumerable.Range(0, 3).Select(i => WriteAndReadAsync(machines, i, end.Token)));
        foreach (var one in machines.All.OrderBy(one => one != leader).ToArray())
        {
            // It takes some seconds, and the machine is told to leave in the first one.
            var copy = Path.Combine(machines.Layout.Home, $"large-{one.Layout.Name}");
            var reading = S3Curl.RunAsync(
                [], machines.Key, "--limit-rate", "6M", "-o", copy, $"{one.Layout.GatewayUrl}/kept/large");
            using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
            while (!File.Exists(copy) && !reading.IsCompleted)
                await tick.WaitForNextTickAsync(machines.Limit.Token);
            await Quil(machines, one, "cluster", "leave", one.Layout.Name);
            Assert.True(await reading is not null, $"{one.Layout.Name} left a reader behind");
            Assert.Equal(LargeBytes, new FileInfo(copy).Length);
            await one.WhenEnded(machines.Limit.Token);
            Assert.Equal(0, one.ExitCode);
            one.Start();
            await machines.WaitForLeader(3);
        }
        await end.CancelAsync();
        Assert.All(await clients, static stored => Assert.InRange(stored, 1, int.MaxValue));
    }

    [PostgresFact]
    public async Task A_machine_of_another_authority_and_a_plain_client_stay_outside()
    {
        await using var machines = new MachineProcesses(2);
        var (own, stranger) = (machines.All[0], machines.All[1]);
        var certificate = Path.Combine(stranger.Layout.Folder, "machine.key");
        var other = new DevnetLayout(Path.Combine(machines.Layout.Home, "other"), 1, 1_300);
        DevnetSetup.Prepare(other, machines: 1);
        File.Copy(Path.Combine(other.Machines(1, shareHost: true)[0].Folder, "machine.key"), certificate, true);
        own.Start();
        await machines.WaitForLeader(1);
        stranger.Start();

        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, own.Layout.GatewayPort + 2);
        await client.GetStream().WriteAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray());
        using var heard = new MemoryStream();
        try
        {
            await client.GetStream().CopyToAsync(heard, machines.Limit.Token);
        }
        catch (IOException)
        {
            // It was reset: that is an answer too.
        }
        // A TLS alert at most.
        Assert.InRange(heard.Length, 0, 7);

        // The stranger ends its own handshakes before it shows its certificate. This client shows it.
        using var foreign = ClusterCertificate.Read(certificate);
        using var bold = new TcpClient();
        await bold.ConnectAsync(IPAddress.Loopback, own.Layout.GatewayPort + 2);
        await using var tls = new SslStream(bold.GetStream());
        var options = foreign.ForClient();
        options.EnabledSslProtocols = SslProtocols.None;
        options.RemoteCertificateValidationCallback = (_, shown, _, _) => !foreign.IsOurs(shown);
        await tls.AuthenticateAsClientAsync(options, machines.Limit.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        await Eventually.ReadAsync(() => File.ReadAllTextAsync(own.Layout.LogFile),
            log => log.Contains("its certificate does not belong", StringComparison.Ordinal));
        Assert.Equal(["m1"], (await machines.AskAsync(own)).Select(static one => one.Name));
        Assert.Empty(await machines.AskAsync(stranger));
    }

    /// <summary>A client that tries the next machine after an error and fails at the third. It retries on the same
    /// machine after a 503 or a timeout: on a slow host a failover outlasts the time that a request waits.</summary>
    /// <returns>The objects that were stored and read.</returns>
    static async Task<int> WriteAndReadAsync(MachineProcesses machines, int client, CancellationToken end)
    {
        var stored = 0;
        for (; !end.IsCancellationRequested; stored++)
        {
            var name = $"{client}-{stored}";
            await AnyAsync(url => ["-X", "PUT", "-d", name, $"{url}/kept/{name}"]);
            Assert.Equal(name, await AnyAsync(url => [$"{url}/kept/{name}"]));
        }
        return stored;

        async Task<string> AnyAsync(Func<string, string[]> request)
        {
            var failures = new List<CurlResult>();
            using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
            while (true)
            {
                var machine = machines.All[(client + failures.Count(static one => !one.IsBusy)) % machines.All.Count];
                var arguments = request(machine.Layout.GatewayUrl);
                var result = await S3Curl.SendAsync([], machines.Key, arguments);
                if (result.ExitCode == 0)
                    return result.Body;
                failures.Add(result);
                Assert.True(failures.Count(static one => !one.IsBusy) < 3 && !machines.Limit.IsCancellationRequested,
                    $"{string.Join(' ', arguments)}: {string.Join("; ", failures.Select(static one => one.Error))}");
                await tick.WaitForNextTickAsync(CancellationToken.None);
            }
        }
    }

    /// <summary>Makes or removes a bucket once the shards have started, which takes as long as the machines did: on a
    /// busy host longer than a request waits.</summary>
    static async Task Bucket(MachineProcesses machines, ChildNode leader, string verb, string name)
    {
        var context = new CliContext(
            TextWriter.Null, TextWriter.Null, variable => variable == "QUIL_HOME" ? machines.Layout.Home : null);
        string[] list = ["--node", $"n1/{leader.Layout.Name}", "--timeout", "60", "fs", "ls"];
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (await CommandTree.RunAsync(context, list) == ExitCode.Unavailable)
            await tick.WaitForNextTickAsync(machines.Limit.Token);
        await Quil(machines, leader, "fs", verb, name);
    }

    /// <summary>Asks a machine as a user does.</summary>
    static Task Quil(MachineProcesses machines, ChildNode machine, params string[] arguments) => Up.RealNodes.Quil(
        machines.Layout.Home, ["--node", $"n1/{machine.Layout.Name}", "--timeout", "60", .. arguments]);

    sealed class PostgresSoakFactAttribute : FactAttribute
    {
        public PostgresSoakFactAttribute() => Skip = Up.SoakFactAttribute.SkipReason ?? PostgresServer.WhyNot();
    }
}
