using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>To /user/storage of any member: reserve money for tasks at a rented holder, and pay for them. It is
/// idempotent, and keeps the holder from being dismissed as surplus. Answer: <see cref="WorkPayment"/>.</summary>
/// <param name="OpenedAt">The deal that <paramref name="WorkUnits"/> belongs to; anything if those are zero.</param>
/// <param name="WorkUnits">The pay for all tasks since the deal was opened.</param>
/// <param name="ReserveUnits">What the allowance should cover beyond that. It is raised when half is left.</param>
sealed record PayForWork(Bytes32 Holder, ulong OpenedAt, ulong WorkUnits, ulong ReserveUnits = 0);

/// <summary>The numbers are sent.</summary>
enum PaymentState : byte
{
    /// <summary>The holder has stored a voucher for at least these units.</summary>
    Paid,

    /// <summary>The allowance is being raised; ask again.</summary>
    Reserving,

    /// <summary>The escrow cannot cover the payment.</summary>
    NoMoney,

    /// <summary>That deal has ended, or none is final yet.</summary>
    NoDeal,

    /// <summary>The steward, a majority or the holder did not answer; ask again.</summary>
    Unavailable,
}

/// <param name="OpenedAt">That of the present deal; zero if it is unknown.</param>
/// <param name="WorkUnits">Its total for tasks, which after a restore can be above the caller's.</param>
/// <param name="HeadroomUnits">What the final allowance covers beyond the payments so far.</param>
sealed record WorkPayment(PaymentState State, ulong OpenedAt = 0, ulong WorkUnits = 0, ulong HeadroomUnits = 0)
{
    public const int Bytes = 1 + (3 * sizeof(ulong));

    public static WorkPayment Unavailable { get; } = new(PaymentState.Unavailable);

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8((byte)State);
        writer.U64(OpenedAt);
        writer.U64(WorkUnits);
        writer.U64(HeadroomUnits);
    });

    public static WorkPayment? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var payment = new WorkPayment((PaymentState)reader.U8(), reader.U64(), reader.U64(), reader.U64());
        return reader.Complete && payment.State <= PaymentState.Unavailable ? payment : null;
    }
}

/// <summary>Bytes that one member has received from a holder.</summary>
sealed record ReadReport(Bytes32 Holder, ulong Bytes);

/// <summary>A member's request to the steward. Reads are counted unless the answer is
/// <see cref="PaymentState.Unavailable"/>, so a request without an answer must not be repeated.</summary>
sealed record PaymentRequest(IReadOnlyList<ReadReport> Reads, PayForWork? Work = null)
{
    public const string ProtocolId = "/quilactors/payments/1";
    public const int ReadsMax = MarketTerms.DealsPerAccountMax, BytesMax = 16 << 10;

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.Count(Reads.Count);
        foreach (var (holder, bytes) in Reads)
        {
            writer.B32(holder);
            writer.U64(bytes);
        }
        writer.Flag(Work is not null);
        if (Work is null)
            return;
        writer.B32(Work.Holder);
        writer.U64(Work.OpenedAt);
        writer.U64(Work.WorkUnits);
        writer.U64(Work.ReserveUnits);
    });

    public static PaymentRequest? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var request = new PaymentRequest(
            reader.List(ReadsMax, Bytes32.Length, static (ref r) => new ReadReport(r.B32(), r.U64())),
            reader.Flag() ? new PayForWork(reader.B32(), reader.U64(), reader.U64(), reader.U64()) : null);
        return reader.Complete ? request : null;
    }
}
