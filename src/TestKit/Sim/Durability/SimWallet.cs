using QuilActors.Actors;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The folder of a wallet without a node. Each command has its own client, and may be killed before or after
/// any write or call to a node.</summary>
sealed class SimWallet(Cluster cluster, HouseNetwork network, NodeIdentity key)
{
    byte[] _stored = Canonical.ToArray(new OrderBook());

    public NodeIdentity Key => key;

    public OrderBook Book => Canonical.TryRead<OrderBook>(_stored, out var book) ? book
        : throw new InvalidDataException("the wallet's orders cannot be read");

    Instant Now => new Instant(NodeClock.StartUtcTicks) + cluster.World.Now;

    /// <summary>The lifetime is the number of points that the command passes before it is killed.</summary>
    public async Task RunAsync(SimRandom random, int lifetime, Func<MarketPayer, MarketWallet, Task> command)
    {
        var process = new Process(this, lifetime);
        MarketNode[] nodes = [.. cluster.Nodes.Select(node => new MarketNode(network.IdentityOf(node).PeerId, []))];
        var client = new MarketClient(network.Genesis, () => nodes, SendAsync,
            MarketChecker.Trusting(network.Signatures), () => Now, (uint)random.Below(nodes.Length));
        try
        {
            await command(new MarketPayer(process, () => Now) { IsAttended = true },
                new MarketWallet(client, key.PublicKey, (request, _) => request.Signed(key.Seed)));
        }
        catch (KilledException)
        {
            cluster.World.Hit(WalletPayments.Killed);
        }

        async Task<MarketResult<byte[]>> SendAsync(MarketNode to, byte[] request, TimeSpan timeout)
        {
            process.Pass();
            var answer = await cluster.RunAsync(cluster.Nodes[Array.IndexOf(nodes, to)],
                async actors => await new NetMarketLink(actors.Net).SendAsync(to, request, timeout));
            process.Pass();
            return answer is MarketResult<byte[]> result ? result : "no answer";
        }
    }

    sealed class Process(SimWallet wallet, int lifetime) : IOrderStore
    {
        public void Pass()
        {
            if (lifetime-- <= 0)
                throw new KilledException();
        }

        public Task<StoredBook> UpdateAsync(Action<OrderBook> change)
        {
            var book = wallet.Book;
            change(book);
            Pass();
            wallet._stored = Canonical.ToArray(book);
            Pass();
            return Task.FromResult(new StoredBook(book));
        }
    }

    sealed class KilledException : Exception;
}
