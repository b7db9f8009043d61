using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Market;
using QuilActors.Actors.Stripes;
using QuilActors.Crypto.Threads;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Wallets;

/// <summary>Makes tickets for a wallet, with a holder's actors. It stores nothing: each winner is sent at once, and the
/// progress is the wallet's proved balance.</summary>
sealed class WalletMining
{
    readonly IActorRef _miner;
    readonly IMarketClient _client;
    readonly UInt128? _untilUnits;

    /// <param name="untilUnits">The balance at which it stops; null if it goes on.</param>
    public WalletMining(ActorSystem system, IMarketClient client, WalletKey key, UInt128? untilUnits, int cores)
    {
        var profile = client.Genesis.Profile;
        var tickets = new HolderTickets(untilUnits is null ? TicketGoal.Always : TicketGoal.Bond, cores,
            TicketWorker.Props(
                profile.Tickets, VdfLink.Profile(profile), VdfArithmetics.Auto(), NativePriority.RunLowered));
        _miner = system.ActorOf(WalletMiner.Props(TicketActor.Props(key.Signer, key.Sign, profile, tickets)), "miner");
        (_client, _untilUnits) = (client, untilUnits);
    }

    public void Observe(CoinStatement coins) => _miner.Tell(new BondRead(_client,
        new MarketPosition(coins.Head, coins.Escrow, null, [], []),
        _untilUnits is { } until ? until - UInt128.Min(until, coins.SpendableUnits) : 0));

    public Task<HolderTicketsView> ViewAsync(CancellationToken cancel)
        => _miner.Ask<HolderTicketsView>(new GetTickets(), cancel);
}
