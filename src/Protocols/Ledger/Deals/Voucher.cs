using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>The units that one deal has paid for reads and for jobs since it was opened. Neither ever falls.</summary>
readonly record struct VoucherTotal(ulong Reads, ulong Work)
{
    /// <summary>Bounds each part and an allowance, so that their sums cannot overflow.</summary>
    public const ulong UnitsMax = 1UL << 60;

    public ulong Sum => Reads + Work;

    public VoucherTotal Max(VoucherTotal other) => new(Math.Max(Reads, other.Reads), Math.Max(Work, other.Work));

    public bool Covers(VoucherTotal other) => Max(other) == this;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Reads);
        writer.U64(Work);
    }

    public static VoucherTotal Read(ref CanonicalReader reader) => new(ReadUnits(ref reader), ReadUnits(ref reader));

    public static ulong ReadUnits(ref CanonicalReader reader)
    {
        var units = reader.U64();
        if (units > UnitsMax)
            reader.Fail();
        return units;
    }
}

/// <summary>An account's signature of a deal's running total, as in a unidirectional payment channel. Experimental.
/// </summary>
/// <param name="Deal">The <see cref="ChainDeal.Key"/>.</param>
/// <param name="OpenedAt">That of the deal, so that the voucher is worthless in its successor.</param>
sealed record Voucher(Bytes32 Deal, ulong OpenedAt, VoucherTotal Total, Bytes32 Signer, byte[] Signature)
{
    static readonly TaggedHash Tag = new("qa/voucher");

    /// <param name="market">The filter of the market's chain.</param>
    public static Voucher Issue(
        Bytes32 market, ChainDeal deal, VoucherTotal total, Bytes32 signer, Func<Bytes32, byte[]> sign)
    {
        var unsigned = new Voucher(deal.Key, deal.OpenedAt, total, signer, []);
        return unsigned with { Signature = sign(unsigned.Digest(market)) };
    }

    public bool IsFor(ChainDeal deal) => OpenedAt == deal.OpenedAt && Deal == deal.Key;

    public bool IsSigned(Bytes32 market, SignatureScheme signatures)
        => signatures.Verify(Signer.ToArray(), Digest(market).ToArray(), Signature);

    public void Write(CanonicalWriter writer)
    {
        WriteFields(writer);
        writer.Raw(Signature);
    }

    public static Voucher Read(ref CanonicalReader reader) => new(reader.B32(), reader.U64(),
        VoucherTotal.Read(ref reader), reader.B32(), reader.Raw(FrameLimits.SignatureBytes).ToArray());

    Bytes32 Digest(Bytes32 market) => Tag.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        writer.B32(market);
        WriteFields(writer);
    });

    void WriteFields(CanonicalWriter writer)
    {
        writer.B32(Deal);
        writer.U64(OpenedAt);
        Total.Write(writer);
        writer.B32(Signer);
    }
}

/// <summary>The holder collects what a voucher adds to those that it has redeemed, and pays the fee from that.
/// </summary>
sealed record Redeem(Voucher Voucher) : IMarketRequest, ICanonical<Redeem>
{
    public RequestKind Kind => RequestKind.Redeem;

    public Bytes32 Subject => Voucher.Deal;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => Voucher.Write(writer);

    public static Redeem Read(ref CanonicalReader reader) => new(Voucher.Read(ref reader));
}

/// <summary>The account gives notice that it takes back the unredeemed allowance of an open deal, as in the unilateral
/// close of a payment channel. The holder has as long to redeem as after the deal's end.</summary>
/// <param name="Allowance">That of the deal, so that a delayed request does not undo a raise.</param>
sealed record ReleaseAllowance(Bytes32 Account, Bytes32 Holder, uint Epoch, ulong Allowance)
    : IMarketRequest, ICanonical<ReleaseAllowance>
{
    public RequestKind Kind => RequestKind.ReleaseAllowance;

    public Bytes32 Subject => Holder;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Holder);
        writer.U32(Epoch);
        writer.U64(Allowance);
    }

    public static ReleaseAllowance Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.B32(), reader.U32(), reader.U64());
}
