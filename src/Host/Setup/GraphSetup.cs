using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Graphs;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Plugins;

namespace QuilActors.Host.Setup;

/// <summary>The graphs of a node, with their index in its data folder.</summary>
static class GraphSetup
{
    public static GraphDatabase Open(
        string data, QuerySettings settings, NodePorts ports, IActorRef region, IActorRef os, ActorSystem system)
    {
        var shards = new RegionAtoms(region, ports.Genesis.Placement);
        return new(Path.Combine(data, "index"), shards,
            new GraphSettings(LimitsOf(settings), settings.AtOnce)
            {
                Salt = HMACSHA256.HashData(ports.ClusterKey.Span, "qa/hg/index/v1"u8)[..16],
                Key = system.Events().Cipher is { IsOn: true } cipher ? cipher.Key : null,
            }, new NetworkTimeProvider(system), line => system.Log.Warning("{0}", line))
        {
            IsDiskFull = () => ports.SpareBytes() <= 0,
            Services = () => ReadTableAsync(os),
            Transactions = new GraphTransactions(system, shards, os, ports.RandomBytes),
        };
    }

    static async Task<TableView?> ReadTableAsync(IActorRef os)
    {
        var seen = await new TableClient(os).ReadAsync();
        return seen.Fault is null ? seen.View : throw new GraphException(GraphFault.Unavailable,
            $"the query could match queues, keys and the like, which cannot be read now: {seen.Fault}",
            "try again, or name the properties or the graph that you want");
    }

    static QueryLimits LimitsOf(QuerySettings settings) => new()
    {
        Time = settings.Time,
        Rows = settings.Rows,
        ResultRows = settings.ResultRows,
        MemoryBytes = settings.Memory,
        TextBytes = settings.Text,
        RegexTime = settings.Regex,
    };
}
