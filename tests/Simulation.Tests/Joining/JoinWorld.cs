using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>A first server with an owner, as <c>quil server init</c> leaves it, and the machines that join. It has
/// pruned its first frames before any of them does.</summary>
sealed class JoinWorld : IDisposable
{
    const string Bucket = "docs";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    readonly List<SimServer> _servers = [new()];
    readonly HouseNetwork _network;
    readonly SimOwner _owner;
    int _written;

    public JoinWorld(ulong seed = 1, Func<HouseSettings, HouseSettings>? adjust = null)
    {
        // The built-in invariants assume that all nodes share one genesis.
        World = World.Create(seed, new WorldOptions { BuiltIn = false });
        var settings = DurabilityCatalog.Economical(HouseSettings.FastAging) with
        {
            ShardBits = 0,
            HasServices = true,
            AdminTurn = TimeSpan.FromSeconds(2),
            SharedFiles = node => _servers[node.Index],
        };
        _network = HouseNetwork.Build(World, 1, adjust?.Invoke(settings) ?? settings);
        (First.Node, First.Key, First.Genesis) = (World.Nodes[0], _network.Identities[0].PublicKey, _network.Genesis);
        First.AddNames([new("n1", $"{First.Key}", [])]);
        _owner = new SimOwner(_network, World.Stream("owner"));
        Run(8);
        Ask<object>(First.View.Actors.Files, new CreateBucket(Bucket));
        Rotate(First);
        Write();
        if (_network.Keep.Frames is not null)
            RunUntilPruned(1);
    }

    public World World { get; }

    public SimServer First => _servers[0];

    /// <summary>The oldest server that runs, on which the operator works.</summary>
    public SimServer Oldest => Running.First();

    public MembershipStatus Standing => StandingAt(Oldest);

    IEnumerable<SimServer> Running => _servers.Where(static server => server.Node.View is HouseView);

    public void Dispose() => World.Dispose();

    public void Run(double seconds) => World.Run(TimeSpan.FromSeconds(seconds));

    public T Await<T>(Func<Task<T>> work) => World.Await(work, Patience);

    public T Ask<T>(IActorRef actor, object request) => Await(() => Asking.Ask<T>(actor, request, Patience));

    public MembershipStatus StandingAt(SimServer server)
        => Ask<MembershipStatus>(server.View.Actors.Consensus, GetMembers.Instance);

    public void Rotate(params SimServer[] members) => ChangeKeys(
        new RotateKey(_owner.Rotate(Oldest.View.Keys!.Current.Epoch + 1, members.Select(static one => one.Key))));

    public void ChangeKeys(ChangeKeys change)
        => Assert.Equal(new(KeyResult.Done), Ask<KeyOutcome>(Oldest.View.Actors.Keys, change));

    public JoinToken Invite(long seconds = 3_600)
        => JoinToken.Parse(Await(() => Oldest.Invitations.InviteAsync(seconds, "test")).Command!)!;

    public SimServer NewMachine()
    {
        var server = new SimServer();
        _servers.Add(server);
        server.Node = World.AddNode(context => server.Boot(context, _network));
        return server;
    }

    public JoinGrant Claim(SimServer server, JoinToken token)
        => Await(() => server.PresentAsync(token.Bytes, token.Contacts));

    /// <summary>Starts a new server, which then joins by itself.</summary>
    public SimServer BeginJoin()
    {
        var server = NewMachine();
        server.Install(Claim(server, Invite()), _network);
        Until(() => Ask<MembershipStatus>(
            server.View.Actors.Consensus, new SetDesiredMembership(DesiredMembership.Member)).Head > 0);
        return server;
    }

    /// <summary>No write may fail meanwhile.</summary>
    public SimServer Join()
    {
        var server = BeginJoin();
        Until(() => HasJoined(server), Write);
        Run(4);
        return server;
    }

    public bool HasJoined(SimServer server) => StandingAt(server) is { State: MemberState.Active, WaitsFor: null };

    /// <summary>A power cut closes no connection, so this waits until the others miss the server.</summary>
    public void Destroy(SimServer server)
    {
        server.Kill();
        Run(40);
    }

    /// <summary>Runs until no running server has this frame any more.</summary>
    public void RunUntilPruned(ulong frame) => Until(() => Running.All(server
        => Ask<object>(server.View.Actors.Consensus, new GetFrame(frame)) is ChainFrameMissing { KeptFrom: { } first }
            && first > frame));

    /// <summary>Each running server must become ready, see a new frame become final, and have all writes.</summary>
    public void AssertRecovers()
    {
        Run(4);
        var head = Running.Max(server => StandingAt(server).Head);
        Until(() => Running.All(server => StandingAt(server).Final > head && server.Status.Health!.Ready));
        Write();
        Assert.All(Running, AssertAllWritesAt);
    }

    /// <summary>Runs the command on each of these servers at once.</summary>
    public void Remove(string name, params SimServer[] at) => Until(
        () => Await(() => Task.WhenAll(at.Select(one => one.Removals.StepAsync([name], force: false))))
            .All(static one => one.WaitsFor is null));

    public void Until(Func<bool> isDone, Action? meanwhile = null)
    {
        for (var deadline = World.Now + (2 * Patience); !isDone(); Run(2))
        {
            if (World.Now > deadline)
                Assert.Fail(string.Join('\n', _servers.SelectMany(Describe).Concat(World.LogLines.TakeLast(20))));
            meanwhile?.Invoke();
        }
    }

    /// <summary>Writes an object and a row of the service table through the oldest server.</summary>
    public void Write() => WriteAt(Oldest);

    public void WriteAt(SimServer at)
    {
        var name = $"w{_written++}";
        Assert.NotNull(Await(
            () => SimUpload.StoreAsync(at.View.Actors.Files, Bucket, name, Encoding.UTF8.GetBytes(name), Patience)));
        Serve(at, "CreateQueue", name);
    }

    public void AssertAllWritesAt(SimServer server)
    {
        foreach (var name in Enumerable.Range(0, _written).Select(static number => $"w{number}"))
        {
            var info = Ask<ObjectInfo>(server.View.Actors.Files, new HeadObject(Bucket, name));
            var block = Ask<BlockRead>(server.View.Actors.Files, new ReadBlock(info, 0));
            Assert.Equal(name, Encoding.UTF8.GetString(block.Plaintext.Span));
            Serve(server, "GetQueueUrl", name);
        }
    }

    string[] Describe(SimServer server) => server.Node.View is not HouseView ? []
        : [$"{server.Status}", $"{StandingAt(server)}", .. server.Status.Health!.Issues.Select(one => one.Message)];

    void Serve(SimServer server, string action, string queue) => Await(() => new TableClient(server.View.Actors.Files)
        .AskAsync(Call.Of("sqs", action, new() { ["QueueName"] = queue }))).Open();
}
