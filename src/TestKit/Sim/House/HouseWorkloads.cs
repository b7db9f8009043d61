using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Files;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The <c>files</c> workload: clients that store objects in a <see cref="HouseNetwork"/>.</summary>
sealed class HouseWorkloads
{
    const string Bucket = "sim";

    /// <summary>The number of concurrent lookups.</summary>
    const int AsksMax = 64;

    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(30);

    readonly World _world;
    readonly SortedDictionary<string, string> _stored = new(StringComparer.Ordinal);
    int _clients;
    int _next;

    internal HouseWorkloads(World world) => _world = world;

    /// <summary>Objects whose storing was acknowledged, with their ETags.</summary>
    public IReadOnlyDictionary<string, string> Stored => _stored;

    /// <summary>Adds a client with its own random stream, which stores objects through random nodes at random
    /// times.</summary>
    internal void AddFiles(WorkloadSettings settings)
        => Arm(settings, _world.Stream(++_clients == 1 ? "workload:files" : $"workload:files/{_clients}"));

    /// <summary>Whether every acknowledged object is found by a node that is up.</summary>
    internal bool AllAreFound() => _world.Await(AllAreFoundAsync, TimeSpan.FromMinutes(2));

    void Arm(WorkloadSettings settings, SimRandom random)
    {
        if (settings.Count == 0)
            return;
        _world.After(random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            _ = StoreAsync($"object-{++_next}", random.Bytes(settings.Bytes), random.Below(_world.Nodes.Count));
            Arm(settings with { Count = settings.Count - 1 }, random);
        });
    }

    async Task StoreAsync(string key, byte[] data, int index)
    {
        if (_world.Nodes[index] is not { IsUp: true, View: HouseView view })
            return;
        try
        {
            await view.Actors.Files.Ask<object>(new CreateBucket(Bucket), AskMax);
            if (await SimUpload.StoreAsync(view.Actors.Files, Bucket, key, data, AskMax) is { } stored)
                _stored[key] = stored.Info.ETag;
        }
        catch (AskTimeoutException)
        {
            // Not acknowledged: the client may not count on it.
        }
    }

    /// <summary>Checks only the objects acknowledged so far, since writes continue meanwhile.</summary>
    async Task<bool> AllAreFoundAsync()
    {
        var view = (HouseView)_world.Core.First(node => node.IsUp).View!;
        try
        {
            foreach (var some in _stored.ToArray().Chunk(AsksMax))
            {
                var found = await Task.WhenAll(some.Select(
                    stored => view.Actors.Files.Ask<object>(new HeadObject(Bucket, stored.Key), AskMax)));
                if (!found.Zip(some).All(pair => (pair.First as ObjectInfo)?.ETag == pair.Second.Value))
                    return false;
            }
        }
        catch (AskTimeoutException)
        {
            return false;
        }
        return true;
    }
}
