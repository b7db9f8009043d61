using System.Buffers;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Commitments;

public sealed class MapRangeTests
{
    static readonly MerkleMap<Entry> Empty = new(static entry => entry.Hash);

    readonly Random _random = new(1);

    [Fact]
    public void Pages_prove_exactly_the_entries_of_an_interval()
    {
        foreach (var (map, keys) in Cases())
        {
            var found = new List<Entry>();
            for (MapKeys? rest = keys; rest is { } page;)
            {
                var (values, proof) = map.ProveRange(page, _random.Next(1, 12));
                Assert.True(proof.Proves(map.Root, page, Pairs(values)));
                found.AddRange(values);
                rest = proof.Rest(page);
            }
            Assert.Equal(map.Where(entry => keys.Contains(entry.Key)), found);
            Assert.Equal(found, map.Range(keys));
        }
    }

    [Fact]
    public void No_combination_of_true_neighbors_hides_an_entry()
    {
        foreach (var (map, keys) in Cases())
        {
            var whole = map.Range(keys).ToArray();
            var proofs = Enumerable.Range(0, 4).Select(_ => AnyKeys()).Append(keys).Append(MapKeys.All)
                .Select(other => map.ProveRange(other, int.MaxValue).Proof).ToArray();
            foreach (var proof in proofs.SelectMany(low => proofs.Select(high => low with { Higher = high.Higher })))
            {
                var shown = whole.Where(entry => !(entry.Key <= proof.Lower?.Key || entry.Key >= proof.Higher?.Key)
                    && _random.Next(20) > 0).ToArray();
                if (proof.Proves(map.Root, keys, Pairs(shown)))
                    Assert.Equal(whole.AsEnumerable(), shown.Concat(proof.Rest(keys) is { } to ? map.Range(to) : []));
            }
            Assert.Equal(whole.Length == 0, map.ProveRange(keys, 0).Proof.Proves(map.Root, keys, []));
        }
    }

    [Fact]
    public void A_mutated_proof_is_refused()
    {
        foreach (var (map, keys) in Cases())
        {
            var (values, proof) = map.ProveRange(keys, 5);
            var output = new ArrayBufferWriter<byte>();
            proof.Write(new CanonicalWriter(output));
            for (var mutation = 0; mutation < 20; mutation++)
            {
                var bytes = output.WrittenSpan.ToArray();
                bytes[_random.Next(bytes.Length)] ^= (byte)(mutation == 0 ? 0 : _random.Next(1, 256));
                var reader = new CanonicalReader(bytes);
                var read = MapRangeProof.Read(ref reader);
                Assert.Equal(mutation == 0, reader.Complete && read.Proves(map.Root, keys, Pairs(values)));
            }
        }
    }

    [Fact]
    public void The_changes_between_two_versions_are_exactly_the_entries_that_differ()
    {
        foreach (var (older, keys) in Cases())
        {
            var map = older.Range(keys).Aggregate(older, (rest, entry) => rest.Without(entry.Key))
                .WithAll(AnyEntries(_random.Next(8)), entry => entry.Key);
            var differing = older.Concat(map).Select(entry => entry.Key).Distinct().Order()
                .Where(key => older.Find(key) != map.Find(key));
            Assert.Equal(differing.Select(key => (key, map.Find(key))), map.ChangesSince(older));

            var rebuilt = Empty.WithAll(map, entry => entry.Key);
            Assert.Equal(MapRoot.Of(Pairs(map)), rebuilt.Root);
            Assert.Empty(rebuilt.ChangesSince(map));
        }
    }

    static (Bytes32, Bytes32)[] Pairs(IEnumerable<Entry> entries) => [.. entries.Select(one => (one.Key, one.Hash))];

    IEnumerable<(MerkleMap<Entry> Map, MapKeys Keys)> Cases()
        => Enumerable.Range(0, Tier.Count(fast: 120, all: 600, soak: 20_000))
            .Select(i => (Empty.WithAll(AnyEntries(i % 60), entry => entry.Key), AnyKeys()));

    Entry[] AnyEntries(int count) => [.. Enumerable.Range(0, count).Select(_ => new Entry(AnyKey(), AnyKey()))];

    MapKeys AnyKeys() => _random.Next(3) switch
    {
        0 => MapKeys.Only(AnyKey()),
        1 => MapKeys.WithPrefix(AnyKey(), _random.Next(Bytes32.Length)),
        _ => new MapKeys(AnyKey(), AnyKey()),
    };

    /// <summary>One of few keys, which differ in each of their four words.</summary>
    Bytes32 AnyKey()
    {
        var key = new byte[Bytes32.Length];
        foreach (var index in (int[])[0, 9, 20, 31])
            key[index] = (byte)(85 * _random.Next(4));
        return new Bytes32(key);
    }

    sealed record Entry(Bytes32 Key, Bytes32 Hash);
}
