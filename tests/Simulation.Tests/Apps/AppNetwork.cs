using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Whole nodes in virtual time, whose apps are C# handlers. Node indexes start at 0.</summary>
sealed class AppNetwork : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public AppNetwork(int nodes = 3, ulong seed = 1, SimApps? apps = null, HouseSettings? house = null)
    {
        (World, Apps) = (World.Create(seed), apps ?? new());
        House = HouseNetwork.Build(
            World, nodes, (house ?? new()) with { HasServices = true, Apps = Apps, Dials = nodes });
        Run(10);
    }

    public World World { get; }

    public HouseNetwork House { get; }

    public SimApps Apps { get; }

    public IActorRef Os(int node = 0) => ((HouseView)World.Nodes[node].View!).Actors.Files;

    public void Run(double seconds) => World.Run(TimeSpan.FromSeconds(seconds));

    public T Await<T>(Func<Task<T>> start) => World.Await(start, Patience);

    /// <summary>Sends a message to a node's /user/os.</summary>
    public T Ask<T>(object message, int node = 0) => Await(() => Asking.Ask<T>(Os(node), message, Patience));

    public Answer Call(Call call, int node = 0) => Ask<CallAnswered>(new MakeCall(call), node).Answer;

    /// <summary>Deploys a version, and lets the nodes learn of it and of each other.</summary>
    public void Deploy(AppManifest manifest, SimHandler handler)
    {
        Apps.Handlers[manifest.Name] = handler;
        Call(AppCalls.Deploy(manifest)).Open();
        Run(5);
    }

    public AppCallResult Invoke(string app, JsonNode? payload = null, int node = 0)
        => Assert.IsType<AppCallResult>(Await(() => SimApps.InvokeAsync(Os(node), app, payload)));

    /// <summary>Up to 100 messages of a queue.</summary>
    public JsonArray Peek(string queue, int node = 0) => Call(Protocols.Services.Call.Of("sqs", "PeekMessages",
        new() { ["QueueUrl"] = queue, ["MaxNumberOfMessages"] = 100 }), node).Open()["Messages"]!.AsArray();

    public void Dispose() => World.Dispose();
}
