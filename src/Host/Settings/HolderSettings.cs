using System.Globalization;
using System.Net;
using System.Net.Sockets;
using QuilActors.Hocon;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Settings;

/// <summary><c>quil.holder</c>.</summary>
/// <param name="IsStandalone">The process is only a holder, not a member.</param>
sealed record HolderSettings(bool IsStandalone, Bytes32? Account, long? SizeBytes, TimeSpan ScrubInterval)
{
    /// <summary>Room for at least one full piece.</summary>
    public const long SizeBytesMin = 2 << 20;

    public const string PriceRule = "QUIL for one TiB and one term, from 0 to 1000000000, such as 2.5";

    public const string ReadPriceRule = "QUIL for reading one TiB, from 0 to 1000000000, such as 0.5";

    public const string FuelPriceRule = "QUIL for 10^12 fuel, from 0 to 1000000000, such as 0.01";

    public const int CoresMax = 256;

    public static HolderSettings Default { get; } = new(false, null, null, TimeSpan.FromDays(30));

    public TimeSpan TrashTime { get; init; } = HolderOptions.DefaultTrashTime;

    /// <summary>Null for a holder of one account.</summary>
    public string? MarketFile { get; init; }

    /// <summary>In units.</summary>
    public ulong? Price { get; init; }

    /// <summary>In units.</summary>
    public ulong ReadPrice { get; init; }

    public int Cores { get; init; }

    /// <summary>In units; zero without cores.</summary>
    public ulong FuelPrice { get; init; }

    public TicketSettings Tickets { get; init; }

    /// <summary>It asks its router to forward the peer port.</summary>
    public bool MapsPort { get; init; }

    /// <summary>A valid address, whose chain is not checked yet.</summary>
    public string? PayTo { get; init; }

    /// <summary>Converts QUIL to units, rounding up; null if the text breaks <see cref="PriceRule"/>.</summary>
    public static ulong? ParsePrice(string? text)
        => decimal.TryParse(text?.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var quil)
            && quil <= 1_000_000_000 ? (ulong)decimal.Ceiling(quil * Emission.UnitsPerQuil) : null;

    /// <summary>Whether a router can forward to a port that listens here.</summary>
    public static bool IsMappable(IPEndPoint listen) => listen.Port > 0 && (listen.Address.Equals(IPAddress.IPv6Any)
        || (listen.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(listen.Address)));

    public static HolderSettings Read(HoconReader c)
    {
        var text = c.TextOrNull("account");
        var settings = new HolderSettings(
            c.Bool("standalone"), Bytes32.TryParse(text?.Trim(), out var account) ? account : null,
            c.BytesOrNull("size", atLeast: SizeBytesMin),
            c.Duration("scrub-interval", TimeSpan.FromSeconds(1), TimeSpan.FromDays(365)))
        {
            TrashTime = c.Duration("trash-time", TimeSpan.Zero, TimeSpan.FromDays(365)),
            MapsPort = c.Bool("map-port"),
        };
        if (text is not null && settings.Account is null)
            c.Reject("must be the account's public key, 64 hex digits", "account");
        else if (text is not null && !settings.IsStandalone)
            c.Reject("needs standalone = on, because a member holds pieces only for its own account", "account");
        settings = settings.WithMarket(c).WithPayTo(c).WithReadPrice(c).WithCores(c);
        settings = settings with { Tickets = TicketSettings.Read(c, settings.MarketFile is not null) };
        c.Done();
        return settings;
    }

    HolderSettings WithPayTo(HoconReader c)
    {
        if (c.TextOrNull("pay-to") is not { } text)
            return this;
        if (!CoinAddress.TryParse(text, out _, out var fault))
            c.Reject($"must be an address from `quil wallet address`: {fault}", "pay-to");
        else if (MarketFile is null)
            c.Reject("needs a market-file, because a wallet is on a market", "pay-to");
        return this with { PayTo = text };
    }

    HolderSettings WithReadPrice(HoconReader c)
    {
        var price = ParsePrice(c.TextOrNull("read-price") ?? "0");
        if (price is null)
            c.Reject($"must be {ReadPriceRule}", "read-price");
        else if (price > 0 && MarketFile is null)
            c.Reject("needs a market-file, because a holder's own account reads for free", "read-price");
        return this with { ReadPrice = price ?? 0 };
    }

    HolderSettings WithCores(HoconReader c)
    {
        var (cores, price) = (c.Int("cores", 0, CoresMax), ParsePrice(c.TextOrNull("fuel-price")));
        if (price is null)
            c.Reject($"must be {FuelPriceRule}", "fuel-price");
        if (cores > 0 && MarketFile is null)
            c.Reject("needs a market-file, because only a market's accounts send tasks to holders", "cores");
        return cores == 0 ? this : this with { Cores = cores, FuelPrice = price ?? 0 };
    }

    HolderSettings WithMarket(HoconReader c)
    {
        var (file, price) = (c.PathOrNull("market-file"), c.TextOrNull("price"));
        if (file is null)
        {
            if (price is not null)
                c.Reject("needs a market-file, because a holder's own account pays no rent", "price");
            return this;
        }
        if (!IsStandalone || Account is not null)
            c.Reject("needs standalone = on and account = null", "market-file");
        if (SizeBytes is null or > HolderStatus.SizeBytesMax)
            c.Reject("must be at most 1 PiB and not null on a market, because it determines the bond", "size");
        if (ParsePrice(price) is null)
            c.Reject($"must be {PriceRule}", "price");
        return this with { MarketFile = file, Price = ParsePrice(price) };
    }
}

/// <summary><c>quil.storage</c>. A time that is null keeps the default of the network's profile.</summary>
sealed record StewardSettings(
    long? Rate = null, TimeSpan? StripeAfter = null, TimeSpan? AuditInterval = null, TimeSpan? LostAfter = null,
    TimeSpan? DeleteAfter = null, TimeSpan? RecoveryInterval = null)
{
    public static StewardSettings Read(HoconReader c)
    {
        var settings = new StewardSettings(c.Bytes("rate", atLeast: 64 << 10), Time("stripe-after"),
            Time("audit-interval"), Time("lost-after"), Time("delete-after"), Time("recovery-interval"));
        c.Done();
        return settings;

        TimeSpan? Time(string key) => c.DurationOrNull(key, TimeSpan.FromSeconds(1), TimeSpan.FromDays(365));
    }

    public StorageTuning Over(StorageTuning defaults) => defaults with
    {
        Rate = Rate ?? defaults.Rate,
        StripeAfter = StripeAfter ?? defaults.StripeAfter,
        AuditInterval = AuditInterval ?? defaults.AuditInterval,
        LostAfter = LostAfter ?? defaults.LostAfter,
        DeleteAfter = DeleteAfter ?? defaults.DeleteAfter,
        RecoveryInterval = RecoveryInterval ?? defaults.RecoveryInterval,
    };
}
