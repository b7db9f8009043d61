using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Mix;

/// <summary>Six nodes in this process, over loopback TCP with Noise. A batch counts from the ticket, through dealing
/// and sketches, to the output at the slowest node.</summary>
sealed class MixSuite : IBenchSuite
{
    const int Nodes = 6;
    const int WarmUps = 1, Batches = 5;

    public string Name => "mix";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        var floor = new BenchResult("x25519", AgreementMicroseconds(), "us");
        List<BenchResult> rows = [floor];
        Measure("1024", new MixRules { Side = 32, BoxBytes = 244 }, bar: 1.5);
        Measure("1024-large", new MixRules { Side = 32 });
        Measure("256-large", new MixRules());
        return rows;

        void Measure(string name, MixRules rules, double? bar = null)
        {
            note($"{rules.Slots} slots for boxes of {rules.BoxBytes} bytes");
            var (seconds, processor) = Blocking.Get(MeasureAsync(rules with { Round = TimeSpan.FromSeconds(1) }));
            var batch = new BenchResult($"batch-{name}-{Nodes}-nodes", seconds, "s");
            rows.Add(bar is null ? batch : batch.AtMost(bar.Value));
            rows.Add(new BenchResult(
                $"node-cpu-a-slot-{name}", processor.TotalMicroseconds / Nodes / rules.Slots, "us").To(floor));
        }
    }

    /// <returns>The median time of a batch, and the mean processor time of all nodes for one.</returns>
    static async Task<(double Seconds, TimeSpan Processor)> MeasureAsync(MixRules rules)
    {
        NodeIdentity[] identities = [.. Enumerable.Repeat(Ed25519.SeedBytes, Nodes)
            .Select(RandomNumberGenerator.GetBytes)
            .Select(seed => new NodeIdentity("bench", seed, new Bytes32(Ed25519.PublicKeyFromSeed(seed))))];
        var members = MembershipStatus.None with
        {
            Members = [.. identities.Select(one => new MemberFact(
                new Member(default, one.Address, one.PublicKey, 0, 0, MemberState.Active, 0), 0, 0, 0))],
        };
        MixNode[] nodes = [.. identities.Select(identity => new MixNode(identity, members, rules))];
        try
        {
            await ConnectAsync(nodes);
            nodes[0].Mix.Tell(new SendMixed(RandomNumberGenerator.GetBytes(rules.BoxBytes)));
            for (var batch = 0; batch < WarmUps; batch++)
                await BatchAsync(nodes, rules);
            var (before, seconds) = (Environment.CpuUsage.TotalTime, new List<double>());
            while (seconds.Count < Batches)
                seconds.Add(await BatchAsync(nodes, rules));
            return (seconds.Order().ElementAt(Batches / 2), (Environment.CpuUsage.TotalTime - before) / Batches);
        }
        finally
        {
            foreach (var node in nodes)
                await node.DisposeAsync();
        }
    }

    static async Task ConnectAsync(MixNode[] nodes)
    {
        var doors = await Task.WhenAll(nodes.Select(node => node.NextAsync<Listening>()));
        foreach (var (index, node) in nodes.Index())
        {
            foreach (var (other, door) in nodes.Zip(doors).Take(index))
            {
                node.Net.Tell(new ConnectTo(door.Address));
                await Task.WhenAll(node.NextAsync<PeerConnected>(), other.NextAsync<PeerConnected>());
            }
        }
    }

    static async Task<double> BatchAsync(MixNode[] nodes, MixRules rules)
    {
        var ends = await Task.WhenAll(nodes.Select(node => node.NextAsync<BatchEnded>()));
        return ends.FirstOrDefault(end => end.Boxes.Count != rules.Slots / Nodes * Nodes) is { } poor
            ? throw new InvalidOperationException($"a batch had {poor.Boxes.Count} boxes: {poor.Abort}")
            : ends.Max(end => end.Took.TotalSeconds);
    }

    /// <summary>What a relay of an onion mix pays for a message at least.</summary>
    static double AgreementMicroseconds()
    {
        const int Agreements = 5_000;
        var secret = RandomNumberGenerator.GetBytes(X25519.KeyBytes);
        var (other, shared) = (X25519.PublicKey(secret), new byte[X25519.KeyBytes]);
        var watch = Stopwatch.StartNew();
        for (var i = 0; i < Agreements; i++)
            _ = X25519.TryAgree(secret, other, shared);
        return watch.Elapsed.TotalMicroseconds / Agreements;
    }
}
