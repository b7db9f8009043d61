using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Hosts;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Hosts;

/// <summary>A machine on which a test uses the connections of hosts directly.</summary>
sealed class ScriptedHost : IMemberRequests
{
    readonly World _world;
    readonly HouseNetwork _network;
    readonly SimNode _node;
    SimHostDialer _dialer = null!;

    /// <summary>It kills the original host and uses its key. Without one, it is a stranger.</summary>
    public ScriptedHost(World world, HouseNetwork network, SimHost? original = null)
    {
        (_world, _network) = (world, network);
        var seed = world.Stream("scripted").Bytes(32);
        Identity = original?.Identity ?? new("stranger", seed, new OpSigner(seed).PublicKey);
        world.After(TimeSpan.Zero, () => original?.Node.Crash(CrashMode.KeepJournal));
        _node = world.AddHolder(context => _dialer = new(context, Identity), $"script{world.Nodes.Count}");
        network.IdentityOf(_node);
        world.Run(TimeSpan.FromMilliseconds(10));
    }

    public NodeIdentity Identity { get; }

    public ActorSystem System => _node.System!;

    /// <summary>The connections that have not ended.</summary>
    public List<IHostConnection> Open { get; } = [];

    public List<long?> Hints { get; } = [];

    public Func<AppPeerMessage, AppPeerMessage?> Answer { get; set; } = static _ => null;

    public void Spawn(Func<Task> work)
        => _world.After(TimeSpan.Zero, () => System.Later(() => Background.OfNode(System).Run(async () =>
        {
            try
            {
                await work();
            }
            catch (IOException)
            {
                // The member has ended the stream.
            }
        })));

    public T Await<T>(Func<Task<T>> work) => _world.Await(() =>
    {
        var started = new TaskCompletionSource<Task<T>>();
        System.Later(() => started.SetResult(Background.OfNode(System).RunAsync(work)));
        return UnwrapAsync();

        async Task<T> UnwrapAsync() => await await started.Task;
    }, TimeSpan.FromMinutes(2));

    public async Task<IHostConnection> DialAsync(SimNode member)
    {
        var connection = await _dialer.DialAsync(
            _network.IdentityOf(member).PublicKey, SimNetwork.AddressOf(member), default);
        Open.Add(connection);
        Background.Run(async () =>
        {
            await connection.RunAsync(static (_, _, _) => Task.CompletedTask);
            Open.Remove(connection);
        });
        return connection;
    }

    /// <exception cref="Refusal">The member has not admitted it.</exception>
    public async Task<MemberClient> ConnectAsync(SimNode member)
    {
        var (client, admitted) = (new MemberClient(System, await DialAsync(member), this), new TaskCompletionSource());
        Background.Run(async () => admitted.TrySetException(await client.RunAsync("script", admitted.SetResult)));
        await admitted.Task;
        return client;
    }

    /// <summary>Opens a stream of calls, on which nothing is read unless the test does so.</summary>
    public async Task<Stream> GreetAsync(SimNode member)
    {
        var stream = await (await DialAsync(member)).OpenAsync(HostStream.Calls, default);
        await new FrameStream(stream).WriteAsync(HostFrame.Of(HostFrameKind.Hello, w => w.Text("\e[2J")), default);
        return stream;
    }

    void IMemberRequests.OnHint(long? revision) => Hints.Add(revision);

    Task<AppPeerMessage?> IMemberRequests.ServeAsync(AppPeerMessage request) => Task.FromResult(Answer(request));

    ServerUsage? IMemberRequests.MeasureUsage() => new(4, 1, 2, 3, 4, null);
}
