namespace QuilActors.Bench.Processes;

/// <summary>The rows of an app without a database.</summary>
static class ProxyRows
{
    const string App = "plain";
    const int Rounds = 5;

    static readonly HttpLoad Hello = new(App, HttpMethod.Get, "/");

    public static BenchResult[] LocalCpu(Testbed testbed, Goal goal)
    {
        testbed.Deploy(App);
        using var bare = testbed.StartBare();
        using var nginx = testbed.StartNginx(bare);
        var host = testbed.HostOf(App);
        var processes = testbed.ProcessesOf(host);
        Hello.WarmUp(host.AppsPort);
        return
        [
            .. goal.Compare(Rounds, () => Hello.MicrosecondsPerRequest(host.AppsPort, processes),
                nginx is null ? null : () => Hello.MicrosecondsPerRequest(nginx.Port, nginx.Id)),
            new("bare-cpu", Hello.MicrosecondsPerRequest(bare.Port, bare.Id), goal.Unit),
        ];
    }

    public static BenchResult[] RemoteCpu(Testbed testbed, Goal goal)
    {
        testbed.Deploy(App);
        using var bare = testbed.StartBare();
        using var back = testbed.StartNginx(bare);
        using var front = testbed.StartNginx(back);
        var host = testbed.HostOf(App);
        var entry = testbed.Network.Nodes.First(node => node != host);
        int[] processes = [.. testbed.ProcessesOf(entry), .. testbed.ProcessesOf(host)];
        Hello.WarmUp(entry.AppsPort);
        return goal.Compare(Rounds, () => Hello.MicrosecondsPerRequest(entry.AppsPort, processes),
            front is null ? null : () => Hello.MicrosecondsPerRequest(front.Port, front.Id, back!.Id));
    }

    public static BenchResult[] Upload(Testbed testbed, Goal goal)
    {
        const int Megabytes = 250;
        testbed.Deploy(App);
        using var bare = testbed.StartBare();
        using var nginx = testbed.StartNginx(bare);
        var upload = new HttpLoad(App, HttpMethod.Put, "/upload", new byte[Megabytes * 1_000_000]);
        var host = testbed.HostOf(App);
        return
        [
            .. goal.Compare(Rounds, () => RateAt(host.AppsPort), nginx is null ? null : () => RateAt(nginx.Port)),
            new("bare-upload", RateAt(bare.Port), goal.Unit),
        ];

        double RateAt(int port) => Megabytes / upload.SendOne(port).TotalSeconds;
    }

    /// <summary>Both times end with the first response.</summary>
    public static BenchResult[] Wake(Testbed testbed, Goal goal)
    {
        const string Sleeper = "sleeper";
        testbed.Deploy(Sleeper, "process.idle = 1 s");
        var request = new HttpLoad(Sleeper, HttpMethod.Get, "/");
        return goal.Compare(Rounds + 2, () =>
        {
            testbed.WaitUntilAsleep(Sleeper);
            return request.SendOne(testbed.Network.FirstNode.AppsPort).TotalMilliseconds;
        }, () =>
        {
            var clock = System.Diagnostics.Stopwatch.StartNew();
            using var bare = testbed.StartBare();
            request.SendOne(bare.Port);
            return clock.Elapsed.TotalMilliseconds;
        });
    }
}
