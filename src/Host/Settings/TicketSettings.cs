using QuilActors.Hocon;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Host.Settings;

/// <summary><c>quil.holder.tickets</c> and <c>ticket-cores</c>. Null stands for the default.</summary>
readonly record struct TicketSettings(TicketGoal? Goal, int? Cores)
{
    /// <summary>Only a market with a fair launch can honour them.</summary>
    public bool AsksForTickets => Goal is TicketGoal.Bond or TicketGoal.Always || (Goal is null && Cores is not null);

    /// <summary>As fields of the section. Defaults are left out.</summary>
    public string Fields => (Goal is { } goal ? $", tickets = {$"{goal}".ToLowerInvariant()}" : "")
        + (Cores is { } cores ? $", ticket-cores = {cores}" : "");

    public static TicketSettings Read(HoconReader c, bool hasMarket)
    {
        var settings = new TicketSettings(
            c.OneOfOrNull<TicketGoal>("tickets"), c.IntOrNull("ticket-cores", 1, HolderSettings.CoresMax));
        if (settings.AsksForTickets && !hasMarket)
        {
            c.Reject("needs a market-file, because only a market with a fair launch pays tickets",
                settings.Goal is null ? "ticket-cores" : "tickets");
        }
        return settings;
    }
}
