using QuilActors.Actors;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Stripes;
using QuilActors.Crypto.Threads;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Pieces;

namespace QuilActors.Host;

/// <summary>Prepares the parts that only a holder on a market has.</summary>
static class SaleSetup
{
    /// <summary>Null for a holder of one account.</summary>
    /// <exception cref="SetupException">The data folder belongs to the other kind of holder.</exception>
    public static AccountFolders? OpenFolders(NodeSettings settings)
    {
        var (data, isOnMarket) = (settings.Node.Data, settings.Holder.MarketFile is not null);
        if (isOnMarket ? File.Exists(Path.Combine(data, PieceFolder.Name, PieceFolder.LogName))
            : Directory.Exists(AccountFolders.RootIn(data)))
        {
            throw new SetupException(
                $"{data} has the pieces of {(isOnMarket ? "one account" : "a market")}, which would not be served",
                "undo the change of quil.holder.market-file, and create another holder with `quil holder init --name`");
        }
        return isOnMarket ? new AccountFolders(data, DiskUse.NewData, SecretFile.SyncName) : null;
    }

    /// <param name="addresses">The holder's own, in the order of preference.</param>
    public static HolderSale Of(NodeSettings settings, AccountFolders folders, Func<IEnumerable<Multiaddr>> addresses)
    {
        var market = MarketSetup.Read(settings.Holder.MarketFile!);
        return new HolderSale(market, MarketChecker.Real(market.Genesis), folders, settings.Holder.Price!.Value,
            () => Publishable(market, addresses()))
        {
            ReadPrice = settings.Holder.ReadPrice,
            Checkpoints = new CheckpointFile(settings.Node.KeyFile, settings.Holder.MarketFile!),
            Tickets = TicketsOf(settings, market.Genesis.Profile),
        };
    }

    /// <exception cref="SetupException">The settings ask for tickets that this market does not pay.</exception>
    static HolderTickets? TicketsOf(NodeSettings settings, ConsensusProfile profile)
    {
        var tickets = settings.Holder.Tickets;
        if (tickets.AsksForTickets && !profile.IsFairLaunch)
        {
            throw new SetupException(
                $"the market of {settings.Holder.MarketFile} was founded without a fair launch, so it pays no tickets",
                "remove quil.holder.tickets and quil.holder.ticket-cores from the settings");
        }
        return !profile.IsFairLaunch || tickets.Goal == TicketGoal.Off ? null
            : new HolderTickets(tickets.Goal ?? TicketGoal.Bond, tickets.Cores ?? 1, TicketWorker.Props(
                profile.Tickets, VdfLink.Profile(profile), VdfSetup.Arithmetics(settings.Vdf),
                NativePriority.RunLowered));
    }

    /// <summary>The address of <c>quil.holder.pay-to</c>; null without one.</summary>
    /// <exception cref="SetupException">It is of another chain, or the holder's own.</exception>
    public static Bytes32? PayTo(NodeSettings settings, MarketFile market, Bytes32 own)
        => settings.Holder.PayTo is not { } text ? null
            : CoinAddress.TryParse(text, market.Genesis.Chain, out var to, out var fault) && to != own ? to
            : throw new SetupException($"quil.holder.pay-to: {fault ?? "this is the holder's own address"}",
                "set it to the output of `quil wallet address`");

    /// <summary>The addresses that the market's users dial and its chain has room for, direct ones first.</summary>
    public static IReadOnlyList<string> Publishable(MarketFile market, IEnumerable<Multiaddr> addresses) => [..
        addresses.Where(OfferAddresses.Of(market).Accepts)
            .Where(static one => $"{one}".Length <= StorageOffer.AddressBytesMax).Take(StorageOffer.AddressesMax)
            .OrderBy(static one => one.Relay is not null).Select(static one => $"{one}")];
}
