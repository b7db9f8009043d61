using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>What a request does with coins.</summary>
public interface ICoinRequest : IRequestBody;

/// <summary>Gives a whole coin to somebody.</summary>
public sealed record Transfer(Bytes32 Coin, Bytes32 To) : ICoinRequest, ICanonical<Transfer>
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
public sealed record Split(Bytes32 Coin, IReadOnlyList<UInt128> Amounts) : ICoinRequest, ICanonical<Split>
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
public sealed record Claim(FinalityCertificate Proof) : ICoinRequest, ICanonical<Claim>
{
    public RequestKind Kind => RequestKind.MintClaim;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => Proof.Write(writer);

    public static Claim Read(ref CanonicalReader reader) => new(FinalityCertificate.Read(ref reader));
}

/// <summary>Merges several coins into one.</summary>
public sealed record Merge(IReadOnlyList<Bytes32> Coins) : ICoinRequest, ICanonical<Merge>
{
    public RequestKind Kind => RequestKind.Merge;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer) => Canonical.WriteHashes(writer, Coins);

    public static Merge Read(ref CanonicalReader reader)
        => new(Canonical.ReadHashes(ref reader, Ledger.Coin.AtOnceMax));
}
