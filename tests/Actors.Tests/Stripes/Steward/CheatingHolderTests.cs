using System.Security.Cryptography;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>One operator has n - k of an account's holders, and a piece of every stripe at each.</summary>
public sealed class CheatingHolderTests
{
    [Theory]
    [InlineData(4, 6, 10, false)]
    [InlineData(4, 6, 100, false)]
    [InlineData(4, 6, 100, true)]
    [InlineData(10, 30, 50, false)]
    [InlineData(10, 30, 100, true)]
    public void Holders_that_discard_pieces_and_replay_answers_destroy_nothing(int k, int n, int percent, bool replays)
    {
        var world = new StewardWorld();
        world.AddHolders(n);
        world.Write(StorageAtoms.SetCode(new(k, n)));
        world.Put(10 * k);
        var steward = world.StartSteward();
        world.Settle(steward);
        var (cheats, seen) = (world.Holders[k..], new HashSet<(int, Bytes32)>());
        world.AddHolders(n - k);
        cheats.ForEach(holder => holder.Replays = replays);

        for (var second = 0; second < 120; second++)
        {
            foreach (var (index, holder) in cheats.Index())
            {
                var discarded = holder.Pieces.Select(piece => piece.Root)
                    .Where(root => seen.Add((index, root)) && seen.Count % 10 < percent / 10).ToList();
                world.Ledger.Destroyed.UnionWith(discarded);
                discarded.ForEach(holder.Damage);
            }
            world.Ledger.Check();
            world.Loop.Run(1);
        }

        Assert.NotEmpty(world.Ledger.Destroyed);
        // Fewer missing pieces than this are not worth a repair.
        var threshold = Math.Max(1, (n - k) / 3);
        foreach (var stripe in world.Stripes)
        {
            var intact = stripe.Holders!.Zip(stripe.Roots).Count(one => world.HolderOf(one.First).Has(one.Second));
            Assert.InRange(n - intact, 0, threshold - 1);
            Assert.All(stripe.Blocks, block
                => Assert.Equal(block.Hash, new Bytes32(SHA256.HashData(world.Read(world.Front, block.Hash).Span))));
        }
    }
}
