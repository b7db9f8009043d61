using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Stripes;

/// <summary>Describes a holder's tickets to its operator.</summary>
static class TicketViews
{
    public static string Describe(HolderTicketsView view) => view.State switch
    {
        TicketStates.Making => $"making tickets on {view.Cores} core{(view.Cores == 1 ? "" : "s")}"
            + (view.Goal == "bond" ? " until it has its bond" : ""),
        TicketStates.Collecting => "making no tickets until its winners are paid",
        TicketStates.Waiting => "making no tickets until the market is open and shows a recent checkpoint",
        _ => "making no tickets, since its bond needs no more",
    };
}
