using System.Collections.Immutable;
using System.Security.Cryptography;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The values are stored.</summary>
enum PayoutReason : byte
{
    Rent,

    /// <summary>A deal's share of the emission.</summary>
    Emission,
    Reads,
    Jobs,
    Validating,
    Tickets,
}

/// <param name="Account">Zero unless it is of one known deal.</param>
/// <param name="IsEarlier">The sum of all that was paid before the log began.</param>
sealed record Payout(PayoutReason Reason, UInt128 Units, ulong Frame, Instant Time, Bytes32 Account, bool IsEarlier);

/// <summary>The sums of the proved periods that a holder has seen.</summary>
readonly record struct ProvedStorage(UInt128 ByteFrames, UInt128 RentUnits, UInt128 EmissionUnits);

/// <summary>A holder's newest payouts. The chain keeps only an escrow's lifetime totals, so each payout is the growth
/// of one of them between two verified reads. The entries therefore add up to the totals, whatever the holder has
/// missed. Immutable.</summary>
sealed record PayoutLog
{
    public const int EntriesMax = 10_000, BytesMax = 2 << 20;

    /// <summary>Rates are those of so many periods and the current one.</summary>
    public const ulong RatePeriods = 7;

    const byte Version = 2;
    const int Reasons = (int)PayoutReason.Tickets + 1;

    public static PayoutLog Empty { get; } = new();

    /// <summary>Oldest first.</summary>
    public ImmutableList<Payout> Entries { get; private init; } = [];

    public ulong Dropped { get; private init; }

    public ProvedStorage Storage { get; private init; }

    /// <summary>The time of the first read of this chain; null if that is not known.</summary>
    Instant? Since { get; init; }

    /// <summary>Null until the first read.</summary>
    ChainId? Chain { get; init; }

    /// <summary>By reason, the units of all entries on this chain, including the dropped ones.</summary>
    ImmutableArray<UInt128> Entered { get; init; } = [.. new UInt128[Reasons]];

    /// <summary>The total in the validator's record, which starts anew if the validator registers again.</summary>
    UInt128 Validated { get; init; }

    /// <summary>For each account, the end of its last entered period.</summary>
    ImmutableSortedDictionary<Bytes32, ulong> Periods { get; init; } = ImmutableSortedDictionary<Bytes32, ulong>.Empty;

    /// <summary>The frame since which rent or emission has waited for its deal to be read; zero if none waits.
    /// </summary>
    ulong WaitsSince { get; init; }

    /// <summary>Returns the same instance if nothing needs to be stored.</summary>
    /// <param name="position">A holder's, with any of its deals.</param>
    public PayoutLog Observe(MarketPosition position, MarketTerms terms)
    {
        var (head, isFirst) = (position.Head, Chain != position.Head.Chain);
        var log = isFirst ? new PayoutLog { Chain = head.Chain, Entries = Entries, Dropped = Dropped } : this;
        if (log.Since is null)
            log = log with { Since = isFirst ? head.Time : Entries.FirstOrDefault()?.Time ?? head.Time };
        if (position.Validator?.Pay.Units is { } total && total != log.Validated)
        {
            Enter(PayoutReason.Validating, total > log.Validated ? total - log.Validated : total);
            log = log with { Validated = total };
        }
        foreach (var reason in (PayoutReason[])[PayoutReason.Reads, PayoutReason.Jobs, PayoutReason.Tickets])
            Enter(reason, UInt128.MaxValue);
        if (isFirst)
            EnterRest();
        foreach (var deal in position.Deals)
        {
            if (deal.Challenge is not { IsAnswered: true } period
                || period.Frame <= log.Periods.GetValueOrDefault(deal.Account))
                continue;
            var (rent, sums) = (terms.Rent(period.Pay.ByteFrames, deal.Price), log.Storage);
            Enter(PayoutReason.Rent, rent, deal.Account);
            Enter(PayoutReason.Emission, period.Pay.EmissionUnits, deal.Account);
            sums = new(sums.ByteFrames + period.Pay.ByteFrames, sums.RentUnits + rent,
                sums.EmissionUnits + period.Pay.EmissionUnits);
            var ended = log.Periods.Where(one => one.Value + terms.TermFrames < head.Frame);
            var periods = log.Periods.RemoveRange(ended.Select(static one => one.Key));
            log = log with { Periods = periods.SetItem(deal.Account, period.Frame), Storage = sums };
        }
        // A holder reads all its deals several times in half a period. What is left then are arrears, or the pay of a
        // deal that has left the chain.
        if (log.WaitsSince > 0 && head.Frame >= log.WaitsSince + (terms.PeriodFrames / 2))
            EnterRest();
        var waits = log.Open(PayoutReason.Rent, position.Escrow) + log.Open(PayoutReason.Emission, position.Escrow) > 0;
        return waits == log.WaitsSince > 0 ? log : log with { WaitsSince = waits ? head.Frame : 0 };

        void EnterRest()
        {
            Enter(PayoutReason.Rent, UInt128.MaxValue);
            Enter(PayoutReason.Emission, UInt128.MaxValue);
        }

        void Enter(PayoutReason reason, UInt128 most, Bytes32 account = default)
        {
            if (UInt128.Min(most, log.Open(reason, position.Escrow)) is var units && units > 0)
                log = log.With(new Payout(reason, units, head.Frame, head.Time, account, isFirst), terms);
        }
    }

    /// <summary>By reason, the units that a day of the recent periods has paid; empty until time has passed.</summary>
    public Dictionary<PayoutReason, double> DailyUnits(MarketHead head, MarketTerms terms)
    {
        // The span begins at a payout or at the first read, so that nothing in it was earned before.
        var first = Entries.FindLast(one
            => (one.Frame / terms.PeriodFrames) + RatePeriods < head.Frame / terms.PeriodFrames);
        var (start, other) = (Since ?? head.Time, first ?? (Dropped > 0 ? Entries[0] : null));
        if (other?.Time > start)
            start = other.Time;
        var days = (head.Time - start).TotalDays;
        return days <= 0 ? [] : Entries.Where(one => one.Time > start)
            .AggregateBy(static one => one.Reason, 0.0, (sum, one) => sum + ((double)one.Units / days)).ToDictionary();
    }

    public PayoutsView ToView() => new([.. Entries.Select(static one => new PayoutView(one.Frame, one.Time,
        one.Reason.ToString().ToLowerInvariant(), one.Units, one.Account.IsZero ? null : one.Account, one.IsEarlier))],
        Dropped);

    /// <summary>Ends with the SHA-256 of the rest.</summary>
    public byte[] Encode()
    {
        var bytes = Fields.Join(writer =>
        {
            writer.U8(Since is null ? (byte)1 : Version);
            writer.U32(Chain!.Value.Value);
            foreach (var units in Entered.Add(Validated))
                writer.U128(units);
            writer.U64(WaitsSince);
            writer.U64(Dropped);
            writer.Count(Periods.Count);
            foreach (var (account, frame) in Periods)
            {
                writer.B32(account);
                writer.U64(frame);
            }
            writer.Count(Entries.Count);
            foreach (var one in Entries)
                Write(writer, one);
            if (Since is not { } since)
                return;
            writer.I64(since.Ticks);
            writer.U128(Storage.ByteFrames);
            writer.U128(Storage.RentUnits);
            writer.U128(Storage.EmissionUnits);
        });
        return [.. bytes, .. SHA256.HashData(bytes)];
    }

    /// <returns>Null if the bytes are damaged, or of a later version.</returns>
    public static PayoutLog? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [1 or Version, ..] || bytes.Length <= SHA256.HashSizeInBytes
            || !bytes.EndsWith(SHA256.HashData(bytes[..^SHA256.HashSizeInBytes])))
            return null;
        var reader = new CanonicalReader(bytes[1..^SHA256.HashSizeInBytes]);
        var (chain, entered) = (new ChainId(reader.U32()), new UInt128[Reasons]);
        foreach (ref var units in entered.AsSpan())
            units = reader.U128();
        var log = new PayoutLog
        {
            Chain = chain,
            Entered = [.. entered],
            Validated = reader.U128(),
            WaitsSince = reader.U64(),
            Dropped = reader.U64(),
            Periods = Empty.Periods.SetItems(
                reader.List(BytesMax, Bytes32.Length, static (ref r) => KeyValuePair.Create(r.B32(), r.U64()))),
            Entries = [.. reader.List(EntriesMax, Bytes32.Length, static (ref r)
                => new Payout((PayoutReason)r.U8(), r.U128(), r.U64(), new Instant(r.I64()), r.B32(), r.Flag()))],
        };
        if (bytes[0] == Version)
            log = log with { Since = new(reader.I64()), Storage = new(reader.U128(), reader.U128(), reader.U128()) };
        return reader.Complete ? log : null;
    }

    static void Write(CanonicalWriter writer, Payout payout)
    {
        writer.U8((byte)payout.Reason);
        writer.U128(payout.Units);
        writer.U64(payout.Frame);
        writer.I64(payout.Time.Ticks);
        writer.B32(payout.Account);
        writer.Flag(payout.IsEarlier);
    }

    static UInt128 Less(UInt128 units, UInt128 entered) => units - UInt128.Min(units, entered);

    /// <summary>What the escrow has earned for this reason beyond the entries.</summary>
    UInt128 Open(PayoutReason reason, Escrow escrow) => reason switch
    {
        PayoutReason.Rent => Less(escrow.RentEarned, Entered[(int)reason]),
        PayoutReason.Reads => Less(escrow.Vouchers.ReadsEarned, Entered[(int)reason]),
        PayoutReason.Jobs => Less(escrow.Vouchers.WorkEarned, Entered[(int)reason]),
        PayoutReason.Tickets => Less(escrow.Tickets.Units, Entered[(int)reason]),
        _ => Less(
            escrow.EmissionEarned, Entered[(int)PayoutReason.Emission] + Entered[(int)PayoutReason.Validating]),
    };

    /// <summary>Validating and tickets can pay at every checkpoint, so each gets one entry in a period.</summary>
    PayoutLog With(Payout payout, MarketTerms terms)
    {
        var (reason, entries) = ((int)payout.Reason, Entries);
        var entered = Entered.SetItem(reason, Entered[reason] + payout.Units);
        if (payout is { Reason: PayoutReason.Validating or PayoutReason.Tickets, IsEarlier: false }
            && entries.FindLast(one => (int)one.Reason == reason) is { IsEarlier: false } last
            && last.Frame / terms.PeriodFrames == payout.Frame / terms.PeriodFrames)
            (entries, payout) = (entries.Remove(last), payout with { Units = last.Units + payout.Units });
        return entries.Count < EntriesMax ? this with { Entered = entered, Entries = entries.Add(payout) }
            : this with { Entered = entered, Entries = entries.RemoveAt(0).Add(payout), Dropped = Dropped + 1 };
    }
}
