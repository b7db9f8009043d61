using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The storage market's part of a chain state. It is immutable, and shared between frames.</summary>
sealed record MarketState : ICanonical<MarketState>
{
    public static MarketState None { get; } = new();

    /// <summary>At the genesis of a fair launch.</summary>
    public static MarketState Fair { get; } = new() { Totals = new() { Tickets = new() } };

    public MarketTotals Totals { get; init; } = new();

    /// <summary>By <see cref="ChainDeal.Key"/>.</summary>
    public MerkleMap<ChainDeal> Deals { get; private init; } = new(static deal => deal.ValueHash());

    /// <summary>By <see cref="Escrow.Owner"/>. An escrow is never removed.</summary>
    public MerkleMap<Escrow> Escrows { get; init; } = new(static escrow => escrow.ValueHash());

    /// <summary>By <see cref="StorageOffer.Key"/>.</summary>
    public MerkleMap<StorageOffer> Offers { get; init; } = new(static offer => offer.ValueHash());

    /// <summary>The deals in the order of their turns. It is derived from them, and neither hashed nor stored.
    /// </summary>
    public ImmutableSortedSet<(ulong Due, Bytes32 Key)> Schedule { get; private init; } = [];

    public bool IsOpen => Totals.IsOpen;

    /// <summary>Whether it equals <see cref="None"/>: no market request has ever been applied.</summary>
    public bool IsEmpty => Escrows.Count == 0 && Totals is { Votes.Count: 0, IsOpen: false, Tickets: null };

    public MarketSummary Summary => new(Totals, Deals.Root, Escrows.Root, Offers.Root);

    /// <summary>Assembles a stored state. This is fastest with records in the order of their keys.</summary>
    public static MarketState Of(
        MarketTotals totals, IEnumerable<ChainDeal> deals, IEnumerable<Escrow> escrows,
        IEnumerable<StorageOffer> offers)
    {
        var map = None.Deals.WithAll(deals, static deal => deal.Key);
        return new MarketState
        {
            Totals = totals,
            Deals = map,
            Escrows = None.Escrows.WithAll(escrows, static escrow => escrow.Owner),
            Offers = None.Offers.WithAll(offers, static offer => offer.Key),
            Schedule = map.Entries.Select(static entry => (entry.Value.Due, entry.Key)).ToImmutableSortedSet(),
        };
    }

    public ChainDeal? DealOf(Bytes32 account, Bytes32 holder) => Deals.Find(ChainDeal.KeyOf(account, holder));

    public StorageOffer? OfferOf(Bytes32 holder) => Offers.Find(ChainHashes.AddressOf(holder));

    /// <summary>The escrow of an address; an empty one if it has none.</summary>
    public Escrow EscrowAt(Bytes32 address) => Escrows.Find(address) ?? new Escrow(address);

    public Escrow EscrowOf(Bytes32 publicKey) => EscrowAt(ChainHashes.AddressOf(publicKey));

    /// <summary>The key that signs for an account now.</summary>
    public Bytes32 SignerOf(Bytes32 account) => EscrowOf(account).Certificate?.Signer ?? account;

    /// <summary>The key whose coins, escrow and deals a signer controls: its own, or the account's for which it is
    /// certified. Null for a key that was replaced, and for an owner's.</summary>
    public Bytes32? PrincipalOf(Bytes32 signer) => EscrowOf(signer).Certificate is not { Account: var account } ? signer
        : SignerOf(account) == signer ? account : null;

    public MarketState With(Escrow escrow)
        => Escrows.Find(escrow.Owner) == escrow ? this : this with { Escrows = Escrows.With(escrow.Owner, escrow) };

    /// <summary>Adds or replaces a deal, and updates the schedule and all sums over deals.</summary>
    public MarketState With(ChainDeal deal, MarketTerms terms) => Replace(deal, deal, terms);

    public MarketState Without(ChainDeal deal, MarketTerms terms) => Replace(deal, null, terms);

    public void Write(CanonicalWriter writer)
    {
        Totals.Write(writer);
        Canonical.WriteList<ChainDeal>(writer, [.. Deals]);
        Canonical.WriteList<Escrow>(writer, [.. Escrows]);
        Canonical.WriteList<StorageOffer>(writer, [.. Offers]);
    }

    public static MarketState Read(ref CanonicalReader reader) => Of(MarketTotals.Read(ref reader),
        Canonical.ReadList<ChainDeal>(ref reader, MarketTerms.DealsMax, ChainDeal.BytesMin),
        Canonical.ReadList<Escrow>(ref reader, int.MaxValue, Escrow.BytesMin),
        Canonical.ReadList<StorageOffer>(ref reader, int.MaxValue, StorageOffer.BytesMin));

    MarketState Replace(ChainDeal deal, ChainDeal? next, MarketTerms terms)
    {
        var key = deal.Key;
        var old = Deals.Find(key);
        var (before, after) = (ShareOf(old, terms), ShareOf(next, terms));
        var schedule = old is null ? Schedule : Schedule.Remove((old.Due, key));
        var (account, holder) = (EscrowOf(deal.Account), EscrowOf(deal.Holder));
        var locked = checked(account.Vouchers.Locked - (old?.Vouchers.Locked ?? 0) + (next?.Vouchers.Locked ?? 0));
        account = account with
        {
            Reserved = checked(account.Reserved - before.Reserve + after.Reserve),
            DealCount = account.DealCount - before.Count + after.Count,
            Vouchers = account.Vouchers with { Locked = locked },
        };
        holder = holder with { BondedBytes = checked(holder.BondedBytes - before.Bonded + after.Bonded) };
        if (after.Bonded < before.Bonded)
            holder = holder with { BondUnlocksAt = deal.AccruedAt + terms.TermFrames };
        return With(account).With(holder) with
        {
            Totals = Totals with { PaidBytes = checked(Totals.PaidBytes - before.Paid + after.Paid) },
            Deals = next is null ? Deals.Without(key) : Deals.With(key, next),
            Schedule = next is null ? schedule : schedule.Add((next.Due, key)),
        };
    }

    static (int Count, ulong Paid, ulong Bonded, UInt128 Reserve) ShareOf(ChainDeal? deal, MarketTerms terms)
        => deal is null ? default : (1, deal.PaidBytes, deal.BondedBytes(terms), deal.Reserve(terms));
}
