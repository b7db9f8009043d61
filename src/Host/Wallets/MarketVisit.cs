using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Market;
using QuilActors.Crypto.Sodium;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Net;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Wallets;

/// <summary>No node of a market has given a verified answer.</summary>
sealed class MarketUnavailableException(string message, string hint) : Exception(message)
{
    public string Hint => hint;
}

/// <summary>Runs a market's light client in a command. It opens no port, and has a new peer id each time.</summary>
sealed class MarketVisit(Func<MarketFile, IMarketClient> clientOf)
{
    /// <summary>A call of the client tries at least so many nodes that it has not tried in the call before.</summary>
    const int NodesPerCall = 3;

    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Null if the visit has no network of its own.</summary>
    public ActorSystem? System { get; private init; }

    public static Instant Now => new(TimeProvider.System.GetUtcNow().UtcTicks);

    /// <exception cref="SetupException">The cryptographic library does not load.</exception>
    public static Task<T> RunAsync<T>(Func<MarketVisit, Task<T>> run)
    {
        RequireSodium();
        var self = NodeKeys.Identity("wallet", RandomNumberGenerator.GetBytes(Ed25519.SeedBytes));
        return PeerClient.RunAsync("wallet", self, (system, net) => run(
            new MarketVisit(file => MarketClient.Over(system, net, file, MarketChecker.Real(file.Genesis)))
            { System = system }));
    }

    /// <exception cref="SetupException">The cryptographic library does not load.</exception>
    public static void RequireSodium()
    {
        if (NativeLibraries.SodiumFault() is { } fault)
        {
            throw new SetupException(fault, OperatingSystem.IsWindows()
                ? "install Microsoft's Visual C++ Redistributable" : "unpack this system's archive of quil again");
        }
    }

    /// <exception cref="MarketUnavailableException">The market does not answer.</exception>
    public static Task<CoinStatement> ReadCoinsAsync(MarketFile file, Bytes32 address, CancellationToken cancel)
        => RunAsync(async visit
            => Require(await Require(await visit.ReachAsync(file, [], cancel)).CoinsAsync(address).WaitAsync(cancel)));

    /// <exception cref="MarketUnavailableException">The market does not answer.</exception>
    public static Task<MoneyDiscovery> DiscoverAsync(MarketFile file, byte[] phrase, CancellationToken cancel)
        => RunAsync(async visit =>
        {
            var client = Require(await visit.ReachAsync(file, [], cancel));
            return await MoneyDiscovery.RunAsync(
                phrase, async key => Require(await client.AccountAsync(key).WaitAsync(cancel)));
        });

    /// <exception cref="MarketUnavailableException">The market does not answer.</exception>
    public static Task<MarketView> ReadOffersAsync(
        MarketFile file, IEnumerable<TrustedCheckpoint> stored, CancellationToken cancel)
        => RunAsync(async visit =>
        {
            var client = Require(await visit.ReachAsync(file, stored, cancel));
            var (head, offers) = Require(await client.OffersAsync().WaitAsync(cancel));
            return MarketViews.Of(file.Genesis, head.Frame, head.Totals, offers, []) with { IsVisited = true };
        });

    /// <summary>Tries the known nodes until one gives a verified answer. The client then stays with that one.
    /// </summary>
    /// <param name="stored">The checkpoints of earlier visits, which also name the validators' addresses.</param>
    public async Task<MarketResult<IMarketClient>> ReachAsync(
        MarketFile file, IEnumerable<TrustedCheckpoint> stored, CancellationToken cancel)
    {
        var client = clientOf(file);
        foreach (var checkpoint in stored)
            client.Trust.Adopt(checkpoint, Now);
        var nodes = MarketNode.Of([.. file.Nodes, .. client.Trust.Checkpoint?.Nodes ?? []]).Length;
        for (var callsLeft = 2 + (nodes / NodesPerCall); ; await Task.Delay(Pause, cancel))
        {
            var answer = await client.OffersAsync([]).WaitAsync(cancel);
            if (answer.IsOk || --callsLeft == 0 || client.Trust.IsExpired(Now))
                return new(answer.IsOk ? client : null, answer.Failure);
        }
    }

    public static T Require<T>(MarketResult<T> result) where T : class => result.Value
        ?? throw new MarketUnavailableException(result.Failure!, "check this computer's connection and clock");
}
