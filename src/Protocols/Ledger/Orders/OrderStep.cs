using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>A request that was signed for one or more orders.</summary>
/// <param name="since">The newest final frame when it was signed: only later frames can include it.</param>
/// <param name="isLast">It completes its orders.</param>
sealed class OrderStep(Bytes32 hash, RequestKind kind, ulong since, ulong expires, UInt128 fee, bool isLast)
{
    public Bytes32 Hash => hash;

    public RequestKind Kind => kind;

    public ulong Since => since;

    public ulong Expires => expires;

    public UInt128 Fee { get; private set; } = fee;

    public bool IsLast => isLast;

    /// <summary>Null if it was read from the first format.</summary>
    public Request? Signed { get; init; }

    public CoinEffect Effect { get; set; } = CoinEffect.None;

    /// <summary>On the branch that was last seen.</summary>
    public Outcome? Outcome { get; private set; }

    /// <summary>It was executed, or has expired, in final frames.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>It is settled, but nothing shows whether it was applied.</summary>
    public bool IsUntraceable { get; private set; }

    public bool IsApplied => Outcome is { Failure: "" };

    /// <summary>The branch has not applied it, but it or another one still may. Its inputs are reserved. A request that
    /// pays nobody can be repeated without harm, so its failure need not be final.</summary>
    public bool IsInFlight
        => !IsSettled && (Outcome is null || (!IsApplied && kind is RequestKind.Transfer or RequestKind.Pay));

    /// <summary>The coins whose presence tells something about it, the most telling first.</summary>
    public IEnumerable<Bytes32> Witnesses(Bytes32 owner) => Effect.Inputs.Take(1)
        .Concat(Effect.Outputs.OrderBy(coin => coin.Owner != owner)).Select(static coin => coin.Id);

    /// <summary>One of its outputs proves that it was applied. One of its inputs proves that it was not. That its
    /// inputs are gone proves nothing, since another request may have spent them.</summary>
    public void Follow(BranchView view)
    {
        Outcome = view.Outcomes.GetValueOrDefault(hash);
        if (Outcome is null && ProvedOutput(view) is { } output)
            Outcome = new(output.OriginFrame, new(view.Final, default), "", IsFeeBurned: true);
        IsSettled = Outcome is null ? view.FinalUpTo >= expires : view.Final >= Outcome.ExecutedIn.Number;
        IsUntraceable = IsSettled && Outcome is null && since < view.Oldest
            && !Effect.Inputs.Any(coin => view.Proved.ContainsKey(coin.Id))
            && !(Withdrawal is { } withdrawal && withdrawal.Withdrawn == view.Funds.Escrow?.Withdrawn);
    }

    public static OrderStep Read(ref CanonicalReader reader)
    {
        var first = ReadFirst(ref reader);
        return new(first.Hash, first.Kind, first.Since, first.Expires, first.Fee, first.IsLast)
        {
            Outcome = first.Outcome,
            Signed = reader.Flag() ? Request.Read(ref reader) : null,
            Effect = CoinEffect.Read(ref reader),
            IsSettled = reader.Flag(),
            IsUntraceable = reader.Flag(),
        };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(hash);
        writer.U8((byte)kind);
        writer.U64(since);
        writer.U64(expires);
        writer.U128(Fee);
        writer.Flag(isLast);
        writer.Flag(Outcome is not null);
        Outcome?.Write(writer);
        writer.Flag(Signed is not null);
        Signed?.Write(writer);
        Effect.Write(writer);
        writer.Flag(IsSettled);
        writer.Flag(IsUntraceable);
    }

    public static OrderStep ReadFirst(ref CanonicalReader reader)
        => new(reader.B32(), (RequestKind)reader.U8(), reader.U64(), reader.U64(), reader.U128(), reader.Flag())
        {
            Outcome = reader.Flag() ? Outcome.Read(ref reader) : null,
        };

    WithdrawEscrow? Withdrawal => kind == RequestKind.WithdrawEscrow ? Signed?.BodyAs<WithdrawEscrow>() : null;

    Coin? ProvedOutput(BranchView view)
    {
        if (Withdrawal is not { } withdrawal)
            return Effect.Outputs.Select(coin => view.Proved.GetValueOrDefault(coin.Id)).FirstOrDefault(IsThere);
        // The chain deducts the fee of its own state, so the coin's amount is not known beforehand.
        var made = view.Proved.Values.FirstOrDefault(coin => coin.OriginSeq == 0 && coin.Amount <= withdrawal.Amount
            && coin.Id == Coin.Of(hash, 0, coin.Amount, coin.Owner, 0).Id);
        if (made is not null)
            (Effect, Fee) = (new([], [made]), withdrawal.Amount - made.Amount);
        return made;

        static bool IsThere(Coin? coin) => coin is not null;
    }
}
