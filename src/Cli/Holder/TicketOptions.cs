using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Holder;

/// <summary>The options of <c>quil holder init</c> for a market with a fair launch.</summary>
sealed class TicketOptions
{
    public Option<string?> Goal { get; } = new("--tickets")
    {
        Description = "on a market with a fair launch, make tickets always (default), until it has its bond, or not",
        HelpName = "bond|always|off",
    };

    public Option<int> Cores { get; }
        = NumberOption.Of("--ticket-cores", "the cores that make tickets", 1, HolderSettings.CoresMax, 1);

    /// <summary>What a holder with these settings will do for its bond; null if it makes no tickets.</summary>
    public static string? Explain(HolderFiles files, MarketFile market)
        => !market.Genesis.Profile.IsFairLaunch || files.Tickets.Goal == TicketGoal.Off ? null
            : "it needs no coins: once it runs, it earns its bond from tickets, which are proof of work on "
                + $"{Units.Count(files.Tickets.Cores ?? 1, "core")}; `quil holder status` shows how far it is"
                + (files.Tickets.Goal == TicketGoal.Always
                    ? ". It then goes on mining, unless you set quil.holder.tickets to bond" : "");

    /// <exception cref="CliException">An option is invalid, or this market has no tickets.</exception>
    public TicketSettings Read(ParseResult parsed, MarketFile? market)
    {
        var settings = new TicketSettings(GoalOf(parsed.GetValue(Goal)),
            parsed.GetResult(Cores) is { Implicit: false } ? parsed.GetValue(Cores) : null);
        if (settings is { Goal: TicketGoal.Off, Cores: not null })
            throw Usage("--ticket-cores has no use with --tickets off", "leave out one of them");
        var name = settings.Cores is null ? Goal.Name : Cores.Name;
        return !settings.AsksForTickets || market?.Genesis.Profile.IsFairLaunch == true ? settings
            : market is null ? throw Usage($"{name} needs --market", "only a market with a fair launch pays tickets")
            : throw Usage($"{name} needs a fair launch, but this market was founded without one",
                $"leave out {name}, and get the coins for the bond from somebody who has some");
    }

    static TicketGoal? GoalOf(string? text) => text is null ? null
        : Enum.GetValues<TicketGoal>().Cast<TicketGoal?>()
            .FirstOrDefault(goal => $"{goal}".Equals(text.Trim(), StringComparison.OrdinalIgnoreCase))
            ?? throw Usage($"--tickets '{text}' is not a choice", "write bond, always or off");

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
