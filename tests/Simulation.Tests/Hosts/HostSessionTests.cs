using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Hosts;

/// <summary>What a member does for a host, and what it withstands. A script takes the place of the host that runs the
/// app <see cref="Own"/>, while the other app is in another pool.</summary>
public sealed class HostSessionTests : HostTest
{
    const string Own = "lab";

    static readonly Call Assignment = HostedCalls.Assignment(new(0));

    [Fact]
    [Trait("speed", "slow")]
    public void A_flood_of_calls_logs_and_uploads_changes_no_leader_and_delays_no_other_pool()
    {
        const int Seconds = 3;
        var (host, own) = TakeOver(WithDatabase);
        var quiet = Enumerable.Range(0, 10).Max(_ => TimeOfWrite());
        var (leader, sessions) = (Leader(), Members.Select(member => SessionOf(member, host)).ToList());
        var (forwarded, running, streams) = (new Dictionary<string, int>(), 0, 0);
        World.On<MakeCall>((_, made) =>
        {
            if (made.Call is { Service: HostedCalls.Service, Input: var input }
                && input.AsSpan().IndexOf(host.Identity.PublicKey.ToArray()) == 0)
            {
                var kind = input.AsSpan().IndexOf("Assignment"u8) > 0 ? "scans" : made.Call.Action;
                forwarded[kind] = forwarded.GetValueOrDefault(kind) + 1;
            }
            running = Math.Max(running, sessions.Max(RunningCalls));
            streams = Math.Max(streams, sessions.Max(OpenStreams));
        });
        var end = World.Now + TimeSpan.FromSeconds(Seconds);
        HostFrame[] flood =
        [
            HostMessages.ToFrame(Assignment) with { Id = 1 },
            HostMessages.ToFrame(DatabaseCalls.Append(new(new(Own, own.Serial, 1), null))) with { Id = 2 },
            new HostLogLine(Own, own.Serial, 1, new('x', 50_000)).ToFrame(),
        ];
        foreach (var member in Members)
            host.Spawn(() => FloodAsync(member));

        while (World.Now < end)
        {
            Assert.InRange(TimeOfWrite(), TimeSpan.Zero, quiet + TimeSpan.FromMilliseconds(100));
            Assert.Equal(leader, Leader());
            Run(0.1);
        }

        // Each call is seen by /user/os, the services and the table, on three members.
        const int Sightings = 9;
        var admitted = HostLimits.OtherCallsPerSecond * (10 + Seconds + (World.Now - end).TotalSeconds);
        Assert.InRange(forwarded["scans"] / Sightings, 100, admitted);
        Assert.InRange(forwarded["AdmitWrite"] / Sightings, 10, 256 * (Seconds + 1));
        Assert.InRange(running, 10, HostLimits.CallsOfHost.Calls + HostLimits.ScansOfHost.Calls);
        Assert.Equal(HostLimits.ContentStreamsMax, streams);
        Assert.All(sessions, session => Assert.InRange(StateOf<long>(session, "requests"),
            1_000, (HostLimits.FrameBytesPerSecond / 20_000 * (Seconds + 1)) + 2_000));
        Assert.All(Members, member => Assert.InRange(RuntimeOf(member).Activity.Logs.Bytes, 1 << 20, 33 << 20));

        async Task FloodAsync(SimNode member)
        {
            var frames = new FrameStream(await host.GreetAsync(member));
            var content = new MemberContent(host.System, host.Open[^1]);
            host.Spawn(async () =>
            {
                while (true)
                    await frames.ReadAsync(HostLimits.MemberFrameBytesMax, default);
            });
            for (var count = 0; count < HostLimits.ContentStreamsMax + 2; count++)
                host.Spawn(() => UploadAsync(content));
            while (World.Now < end)
                await frames.WriteAsync(flood, default);
        }

        async Task UploadAsync(MemberContent content)
        {
            while (World.Now < end)
            {
                await Assert.ThrowsAsync<Refusal>(() => content.PutAsync("db/x", new byte[100], default));
                await host.System.Delay(TimeSpan.FromMilliseconds(20));
            }
        }
    }

    [Fact]
    public void A_host_that_reads_no_response_holds_only_its_own_slots_until_it_is_disconnected()
    {
        var (host, _) = TakeOver(Stateless);
        var session = SessionOf(Via, host);
        host.Spawn(async () =>
        {
            var (frames, pause) = (new FrameStream(await host.GreetAsync(Via)), TimeSpan.FromMilliseconds(10));
            for (; ; await host.System.Delay(pause))
                await frames.WriteAsync(HostMessages.ToFrame(Assignment) with { Id = 1 }, default);
        });

        Run(30);
        Assert.Equal(HostLimits.ScansOfHost.CallsPerApp, RunningCalls(session));
        Assert.Equal("\\u001b[2J", StateOf<string>(session, "version"));
        Assert.True(Request("b").IsOk);
        Run(35);

        Assert.Equal((0, 0), (host.Open.Count, RunningCalls(session)));
    }

    [Fact]
    public void A_burst_of_frames_waits_on_the_wire_and_not_in_the_mailbox()
    {
        const int Calls = 2_000;
        var host = new ScriptedHost(World, Network, AddHosts(1)[0]);
        var (session, queued, read) = (SessionOf(Via, host), 0, 0);
        World.On<SessionMessages.CallRead>((_, _) => (queued, read)
            = (Math.Max(queued, ((ActorRefWithCell)session).Underlying.NumberOfMessages), read + 1));

        host.Spawn(async () => await new FrameStream(await host.GreetAsync(Via)).WriteAsync(
            [.. Enumerable.Repeat(HostMessages.ToFrame(Assignment) with { Id = 1 }, Calls)], default));
        Run(5);

        Assert.Equal(Calls, read);
        Assert.InRange(queued, 1, 64);
    }

    [Fact]
    public void Two_machines_that_greet_at_once_with_one_key_are_not_both_admitted()
    {
        var (host, admitted) = (new ScriptedHost(World, Network, AddHosts(1)[0]), new List<bool>());
        Run(HostLimits.SilenceMax.TotalSeconds + 3);

        for (var count = 0; count < 2; count++)
            host.Spawn(ConnectAsync);
        Run(3);

        Assert.Equal([false, true], admitted.Order());
        Assert.Contains("another machine runs with the key of h1", IssuesAt(Via), StringComparison.Ordinal);

        async Task ConnectAsync()
        {
            var refusal = await Record.ExceptionAsync(() => host.ConnectAsync(Via));
            admitted.Add(refusal is null);
        }
    }

    [Fact]
    public void Idle_streams_and_connections_are_limited_and_expire()
    {
        var host = new ScriptedHost(World, Network, AddHosts(1)[0]);
        var (client, session) = (host.Await(() => host.ConnectAsync(Via)), SessionOf(Via, host));
        for (var count = 0; count < 5; count++)
            host.Await(() => host.DialAsync(Via));
        for (var count = 0; count < HostLimits.ContentStreamsMax + 20; count++)
            host.Await(() => host.Open[^1].OpenAsync(HostStream.Content, default));
        Run(1);
        Assert.Equal(HostLimits.ConnectionsMax, host.Open.Count);
        Assert.Equal(HostLimits.ContentStreamsMax, OpenStreams(session));

        Run(65);

        Assert.Equal((1, 0), (host.Open.Count, OpenStreams(session)));
        Assert.Equal(TableOutcome.Succeeded, host.Await(() => client.CallAsync(Assignment, default)).Outcome);
    }

    [Fact]
    public void Random_frames_end_at_most_their_own_connection()
    {
        var (host, own) = TakeOver(Stateless);
        var (session, random) = (SessionOf(Via, host), World.Stream("frames"));
        byte[][] bodies =
        [
            HostMessages.ToFrame(Assignment).Body.ToArray(), [0, 0, 0, 3, .. "lab"u8, .. new byte[8]], [],
            new HostLogLine(Own, own.Serial, 1, "x").ToFrame().Body.ToArray(),
            HostSample.ToFrame([new(Own, own.Serial, 1, 1)]).Body.ToArray(),
        ];
        var kinds = Enum.GetValues<HostFrameKind>().Append((HostFrameKind)200).ToArray();

        foreach (var (kind, intact) in kinds.SelectMany(_ => bodies, static (kind, body) => (kind, body)))
        {
            var altered = intact.Select(one => random.Chance(0.1) ? random.Bytes(1)[0] : one).ToArray();
            HostFrame[] frames = [new(kind, (uint)random.Below(3), intact), new(kind, (uint)random.Below(3), altered)];
            host.Spawn(async () =>
            {
                var calls = new FrameStream(await host.GreetAsync(Via));
                foreach (var (frame, stream) in frames.Zip([HostStream.Content, (HostStream)(1 + random.Below(5))]))
                    await new FrameStream(await host.Open[^1].OpenAsync(stream, default)).WriteAsync(frame, default);
                await calls.WriteAsync(frames, default);
            });
            Run(0.05);
        }

        Assert.Same(session, SessionOf(Via, host));
        Assert.DoesNotContain(World.LogLines, line => line.Contains("a task of", StringComparison.Ordinal));
        Assert.True(Request("b").IsOk);
    }

    [Fact]
    public void Lines_and_samples_count_only_for_the_hosts_own_apps()
    {
        var (host, own) = TakeOver(Stateless);
        var (client, other, runtime) = (host.Await(() => host.ConnectAsync(Via)), Live, RuntimeOf(Via));
        runtime.Activity.TakeSamples();

        Do(() =>
        {
            client.TryLog([new(Own, own.Serial, 1, "mine\e[2J"), new(Own, other.Serial, 1, "forged"),
                new(App, other.Serial, 1, "forged")]);
            client.TrySend([new(Own, own.Serial, 7, 9), new(Own, own.Serial, 1, -1), new(App, other.Serial, 1, 1)]);
        });
        Run(5);

        var line = Assert.Single(LogOf(Own), one => one.Text.StartsWith("mine", StringComparison.Ordinal));
        Assert.Equal(("h2", "", "mine\\u001b[2J"), (line.Node, line.CallId, line.Text));
        Assert.DoesNotContain(LogOf(Own).Concat(LogOf(App)), one => one.Text == "forged");
        var samples = runtime.Activity.TakeSamples();
        Assert.Equal((8, 9), (samples[own.Serial].Processor, samples[own.Serial].MemoryBytes));
        Assert.NotEqual(1, samples.GetValueOrDefault(other.Serial).Processor);

        Do(() => client.TryLog([new(Own, own.Serial, 1, new('\n', 100_000))]));
        Run(3);
        Assert.StartsWith("LogLimit: dropped 1 lines", LogOf(Own)[^1].Text, StringComparison.Ordinal);

        IReadOnlyList<AppLogLine> LogOf(string app) => Await(() => runtime.Members.ReadLogsAsync(new(app))).Lines;
    }

    [Fact]
    public void Hostile_answers_spoil_neither_the_instances_nor_the_health()
    {
        var (host, own) = TakeOver(Stateless);
        host.Await(() => host.ConnectAsync(Via));
        var runtime = RuntimeOf(Via);

        foreach (var json in (string[])["null", "{", """{"Services":[null,{}],"Written":[null,{}]}"""])
        {
            host.Answer = _ => new()
            {
                Payload = Encoding.UTF8.GetBytes(json),
                Report = new(new(0, 0, 1), long.MaxValue, [null!], [null!, "a\nb"]),
            };
            var instance = Assert.Single(Await(() => runtime.Processes.ListAsync(own)));
            Assert.Equal(("h2", 0), (instance.Node, instance.Services?.Count ?? 0));
            Assert.Empty(Await(() => runtime.Processes.FindWrittenAsync(own)));
        }
        Run(11);

        Assert.Contains("on h2, a\\u000ab;", IssuesAt(Via), StringComparison.Ordinal);
        Assert.Equal(3, Await(runtime.Scope.Peers.CollectReportsAsync).Length);
        Assert.Equal(3, runtime.Scope.Peers.InReach.Count);
    }

    [Fact]
    public void A_host_is_told_only_of_its_own_apps()
    {
        var (host, _) = TakeOver(Stateless);
        host.Await(() => host.ConnectAsync(Via));

        Deploy(Stateless);
        Assert.Empty(host.Hints);

        Call(ProcessCalls.Scale(Own, new Dictionary<string, int> { ["web"] = 0 })).Open();
        Run(0.5);
        Assert.Contains(AppCalls.ReadApp(Call(AppCalls.Get(Own))).Revision, host.Hints);
    }

    [Fact]
    public void A_host_reserves_room_only_for_its_own_data_and_only_while_it_uploads()
    {
        var (host, _) = TakeOver(WithDatabase);
        var (content, room) = (host.Await(() => host.ConnectAsync(Via)).Content, RuntimeOf(Via).Scope.Snapshots);

        var reserved = host.Await(
            () => content.WithRoomAsync(Own, 1L << 60, () => Task.FromResult(room.ReservedBytes), default));
        host.Await(() => Assert.ThrowsAsync<Refusal>(
            () => content.WithRoomAsync(App, 1, () => Task.FromResult(0), default)));

        Assert.InRange(reserved, 64 << 20, 65 << 20);
        Assert.Equal(0, room.ReservedBytes);
    }

    [Fact]
    public void A_command_runs_on_a_host_with_its_streams_and_its_exit_code()
    {
        var host = Assert.Single(AddHosts(1));
        Deploy(WithDatabase);
        Processes.Programs["cat"] = async process =>
        {
            await process.Spec.Console!.Input.CopyToAsync(process.Spec.Console.Output);
            return process.Node == host.Node ? 7 : 1;
        };
        var (data, client) = (World.Stream("input").Bytes(600_000), RuntimeOf(Via).Processes);
        using MemoryStream input = new(data), output = new();

        var exit = Await(() => client.RunAsync(App, ["cat"], false, new(input, output, Stream.Null), default));

        Assert.Equal(7, exit.Code);
        Assert.Equal(data, output.ToArray());
    }

    static T StateOf<T>(IActorRef session, string name) => Assert.IsType<T>(Assert.IsType<HostSessionActor>(
        CellAccess.ActorOf((ActorCell)((ActorRefWithCell)session).Underlying)).Inspect()[name]);

    static int RunningCalls(IActorRef session) => StateOf<int>(session, "running calls");

    static int OpenStreams(IActorRef session) => StateOf<int>(session, "open streams");

    (ScriptedHost Host, DeployedApp Own) TakeOver(AppProcess process)
    {
        AddHosts(1);
        var original = AddHosts(1, "labs")[0];
        Deploy(process);
        Deploy(process with { Web = Own }, "labs");
        return (new(World, Network, original), AppCalls.ReadApp(Call(AppCalls.Get(Own))));
    }

    IActorRef SessionOf(SimNode member, ScriptedHost host) => Assert.IsType<HostSessionFound>(
        Await(() => Cluster.FilesAsync(member, new FindHostSession(host.Identity.PublicKey)))).Session!;

    string Leader() => $"{Assert.IsType<LocalTable>(Await(() => Cluster.FilesAsync(Via, new GetLocalTable()))).Leader}";

    TimeSpan TimeOfWrite()
    {
        var began = World.Now;
        Assert.True(Request("w").IsOk);
        return World.Now - began;
    }
}
