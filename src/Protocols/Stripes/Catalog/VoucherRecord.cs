using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A write-ahead record of the highest voucher for one holder. A majority has it before the signature exists.
/// </summary>
/// <param name="Market">The filter of the market's chain.</param>
/// <param name="Term">The number of the last term in which reads were paid, counted from the market's genesis.</param>
/// <param name="TermReads">The units paid for reads in that term, also in earlier deals with the holder.</param>
sealed record VoucherRecord(
    Bytes32 Market, Bytes32 Holder, ulong OpenedAt, VoucherTotal Total, ulong Term = 0, ulong TermReads = 0)
{
    const byte Version = 1;

    public ulong ReadsIn(ulong term) => Term >= term ? TermReads : 0;

    /// <summary>Takes maxima, so two stewards at once may pay too little, but never twice.</summary>
    public VoucherRecord Merge(VoucherRecord other)
    {
        var (newer, term) = (other.OpenedAt > OpenedAt ? other : this, Math.Max(Term, other.Term));
        return newer with
        {
            Total = OpenedAt == other.OpenedAt ? Total.Max(other.Total) : newer.Total,
            Term = term,
            TermReads = Math.Max(ReadsIn(term), other.ReadsIn(term)),
        };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(Market);
        writer.B32(Holder);
        writer.U64(OpenedAt);
        Total.Write(writer);
        writer.U64(Term);
        writer.U64(TermReads);
    }

    public static VoucherRecord Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new VoucherRecord(
            reader.B32(), reader.B32(), reader.U64(), VoucherTotal.Read(ref reader), reader.U64(), reader.U64());
    }
}
