using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class StatefulActorTests : IDisposable
{
    const string Class = "/user/os/apps/counters/Counter/";

    readonly AppNetwork _network = new();
    Func<SimGuest, Task> _afterMethod = _ => Task.CompletedTask;

    public StatefulActorTests() => _network.Deploy(CounterApp.Manifest, async guest =>
    {
        var output = await CounterApp.HandleAsync(guest);
        if (guest.Event.Text("class") == CounterApp.Counter)
            await _afterMethod(guest);
        return output;
    });

    World World => _network.World;

    public void Dispose() => _network.Dispose();

    [Fact]
    public void Each_id_has_one_actor_which_stops_when_idle_and_keeps_its_state()
    {
        string[] ids = ["ann", "Ann", "a/b", "a%2Fb", "..", "$a", "+queue", "x#1?*", " ", "\0\uffff😀", new('ü', 256)];
        int Active() => World.Nodes.Sum(node => InspectedActors.Of(node.System!).Queues
            .Count(queue => queue.Path.StartsWith(Class, StringComparison.Ordinal) && queue.Path != Class + "+queue"));

        foreach (var node in World.Nodes)
            Assert.All(ids, id => Assert.Equal($"{node.Index + 1}", Call("add", node.Index, id)));
        _network.Run(50);
        Assert.Equal(ids.Length, Active());
        _network.Run(12);
        Assert.Equal(0, Active());

        Assert.All(ids, id => Assert.Equal("4", Call("add", id: id)));
    }

    [Fact]
    public void A_call_whose_home_dies_between_commit_and_reply_counts_once()
    {
        var (home, other) = Activate();
        World.BeforeMessage = (node, path, message) =>
        {
            if (node != home || message is not MethodFinished || path != Class + "ann")
                return;
            World.Net.Partition([home], [.. World.Nodes.Where(one => one != home)], false);
            World.After(TimeSpan.Zero, () => home.Crash(CrashMode.KeepJournal));
        };

        Assert.Equal("1", Call("add", other));

        Assert.False(home.IsUp);
        Assert.Equal("1", Call("total", other));
        Assert.Single(_network.Peek(CounterApp.Queue, other));
    }

    [Fact]
    public void A_home_that_was_cut_off_never_answers_from_its_cache()
    {
        var (home, other) = Activate();
        var heal = World.Net.Partition([home], [.. World.Nodes.Where(one => one != home)], false);

        Assert.Equal("1", Call("add", other));
        Assert.Matches("^(OutcomeUnknown|ServiceUnavailable)", Call("total", home.Index));
        heal();

        Assert.Equal("1", Call("total", home.Index));
    }

    [Fact]
    public void Another_member_runs_an_actor_whose_home_cannot_load_the_code()
    {
        var (home, other) = Activate();
        _afterMethod = guest => Trap(guest.Node == home, CallOutcome.Unavailable);

        Assert.Equal("1", Call("add", other));
    }

    [Fact]
    public void A_call_finds_the_only_member_that_can_load_the_code()
    {
        foreach (var able in World.Nodes)
        {
            _afterMethod = guest => Trap(guest.Node != able, CallOutcome.Unavailable);
            Assert.Equal($"{able.Index + 1}", Call("add"));
        }
    }

    [Fact]
    public void A_method_survives_one_loss_of_the_runner()
    {
        var runs = 0;
        _afterMethod = _ => Trap(++runs <= 3, CallOutcome.RunnerLost);

        Assert.StartsWith("RunnerLost", Call("add"));
        Assert.Equal("1", Call("add"));
    }

    [Fact]
    public void A_send_that_the_queue_refuses_fails_the_call_without_effects()
    {
        _network.Call(Protocols.Services.Call.Of("sqs", "DeleteQueue", new() { ["QueueUrl"] = CounterApp.Queue }));

        Assert.StartsWith("QueueDoesNotExist", Call("add"));
        Assert.Equal("0", Call("total"));
    }

    [Fact]
    public void A_failing_alarm_leaves_one_dead_letter_and_is_repeated_until_it_commits()
    {
        var alarms = 0;
        _afterMethod = guest => Trap(guest.Event.Text("method") == "alarm" && ++alarms <= 4, CallOutcome.OutOfFuel);
        Call("arm");
        _network.Run(55);
        var dead = Assert.Single(_network.Peek(AppNames.DeadLetterQueue(CounterApp.Name)));
        Assert.Contains("actor Counter/ann alarm: OutOfFuel", dead!.ToJsonString());
        Assert.Equal((4, "0"), (alarms, Call("total")));

        _network.Run(15);

        Assert.Equal("1", Call("total"));
    }

    [Fact]
    public void An_alarm_may_repeat_indefinitely_but_a_chain_of_sends_ends()
    {
        _afterMethod = guest => guest.Event.Text("method") switch
        {
            "alarm" => guest.AskAsync("storage.setAlarm", new() { ["time"] = guest.Now }),
            "add" => guest.ActorAsync(ActorMessage.SendOp, CounterApp.Counter, "ann", "add", new JsonArray(0, 0)),
            _ => Task.CompletedTask,
        };
        Call("arm", id: "timer");
        Call("add");
        _network.Run(12);

        Assert.Equal($"{AppLimits.HopsMax}", Call("total"));
        Assert.InRange((int)JsonNode.Parse(Call("total", id: "timer"))!, AppLimits.HopsMax + 1, 48);
    }

    [Fact]
    public void The_alarms_of_a_disabled_app_wait()
    {
        Call("arm");
        _network.Call(AppCalls.SetDisabled(CounterApp.Name, true));
        _network.Run(45);
        Assert.Empty(_network.Peek(CounterApp.Queue));

        _network.Call(AppCalls.SetDisabled(CounterApp.Name, false));
        _network.Run(5);

        Assert.Single(_network.Peek(CounterApp.Queue));
    }

    [Fact]
    public void An_app_that_is_removed_and_deployed_again_starts_without_state()
    {
        Call("add");
        _network.Call(AppCalls.Remove(CounterApp.Name, withData: true)).Open();
        _network.Deploy(CounterApp.Manifest, CounterApp.HandleAsync);

        Assert.Equal("1", Call("add"));
        Assert.StartsWith(Refusal.Invalid, Call("add", id: ""));
    }

    static Task Trap(bool traps, CallOutcome outcome)
        => traps ? throw new SimTrapException(outcome) : Task.CompletedTask;

    (SimNode Home, int Other) Activate()
    {
        Call("total");
        var home = World.Nodes.Single(node => InspectedActors.Of(node.System!).Find(Class + "ann") is not null);
        return (home, (home.Index + 1) % World.Nodes.Count);
    }

    /// <returns>The result, or the error's code and message.</returns>
    string Call(string method, int node = 0, string id = "ann")
    {
        var call = _network.Invoke(CounterApp.Name, CounterApp.Request(id, method), node);
        Assert.True(call.IsOk, $"{call.Outcome}: {call.Detail}");
        var output = SimGuest.JsonOf(call.Output)!;
        return output["code"] is { } code ? $"{code}: {output["message"]}" : $"{output["result"]}";
    }
}
