using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Stripes;

/// <summary>Answered with the newest <see cref="HolderTicketsView"/>.</summary>
sealed record GetTickets;

/// <summary>The parent of a wallet's <see cref="TicketActor"/>, whose command reads the market and asks for progress.
/// </summary>
sealed class WalletMiner : ReceiveActor
{
    HolderTicketsView _view = new(TicketStates.Waiting, "", 0);

    WalletMiner(Props tickets)
    {
        var child = Context.ActorOf(tickets, "tickets");
        Receive<BondRead>(read => child.Tell(read));
        Receive<HolderTicketsView>(view => _view = view);
        Receive<GetTickets>(_ => Sender.Tell(_view));
    }

    public static Props Props(Props tickets) => NodeProps.Of(() => new WalletMiner(tickets));
}
