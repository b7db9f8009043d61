using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>What a request does with coins.</summary>
interface ICoinRequest : IRequestBody;

/// <summary>Gives a whole coin to somebody.</summary>
sealed record Transfer(Bytes32 Coin, Bytes32 To) : ICoinRequest, ICanonical<Transfer>
{
    public RequestKind Kind => RequestKind.Transfer;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Coin);
        writer.B32(To);
    }

    public static Transfer Read(ref CanonicalReader reader) => new(reader.B32(), reader.B32());
}

/// <summary>Splits a coin into several with the same total value.</summary>
sealed record Split(Bytes32 Coin, IReadOnlyList<UInt128> Amounts) : ICoinRequest, ICanonical<Split>
{
    public RequestKind Kind => RequestKind.Split;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Coin);
        writer.Count(Amounts.Count);
        foreach (var amount in Amounts)
            writer.U128(amount);
    }

    public static Split Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.List(Ledger.Coin.AtOnceMax, 16, static (ref r) => r.U128()));
}

/// <summary>Mints a coin from the signer's unclaimed earnings up to a final frame.</summary>
/// <param name="Proof">A certificate that finalizes its source, so its target must be the next checkpoint.</param>
sealed record Claim(FinalityCertificate Proof) : ICoinRequest, ICanonical<Claim>
{
    public RequestKind Kind => RequestKind.MintClaim;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => Proof.Write(writer);

    public static Claim Read(ref CanonicalReader reader) => new(FinalityCertificate.Read(ref reader));
}

/// <summary>Merges several coins into one.</summary>
sealed record Merge(IReadOnlyList<Bytes32> Coins) : ICoinRequest, ICanonical<Merge>
{
    public RequestKind Kind => RequestKind.Merge;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => Canonical.WriteHashes(writer, Coins);

    public static Merge Read(ref CanonicalReader reader)
        => new(Canonical.ReadHashes(ref reader, Ledger.Coin.AtOnceMax));
}

/// <summary>A coin that a <see cref="Pay"/> creates.</summary>
readonly record struct PayOutput(Bytes32 Owner, UInt128 Amount);

/// <summary>Spends coins of the signer, and creates coins of the same total value for any owners.</summary>
sealed record Pay(IReadOnlyList<Bytes32> Inputs, IReadOnlyList<PayOutput> Outputs) : ICoinRequest, ICanonical<Pay>
{
    public RequestKind Kind => RequestKind.Pay;

    public bool IsWellFormed => Inputs.Count > 0 && Inputs.Distinct().Count() == Inputs.Count
        && Outputs.Count > 0 && Outputs.All(static output => output.Amount > 0);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteHashes(writer, Inputs);
        writer.Count(Outputs.Count);
        foreach (var (owner, amount) in Outputs)
        {
            writer.B32(owner);
            writer.U128(amount);
        }
    }

    public static Pay Read(ref CanonicalReader reader) => new(Canonical.ReadHashes(ref reader, Coin.AtOnceMax),
        reader.List(Coin.AtOnceMax, Bytes32.Length + 16, static (ref r) => new PayOutput(r.B32(), r.U128())));
}
