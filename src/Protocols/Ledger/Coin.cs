using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>An unspent output (UTXO): an amount that one address owns.</summary>
/// <param name="Id">Derived from the coin's origin, so it is the same on every branch: see <see cref="Of"/>.</param>
/// <param name="Amount">In units; 1 QUIL has <see cref="Emission.UnitsPerQuil"/>.</param>
/// <param name="Owner">A consensus address.</param>
/// <param name="OriginFrame">The frame that made it; 0 for those of the genesis.</param>
/// <param name="OriginSeq">Its index among the outputs of its origin.</param>
sealed record Coin(Bytes32 Id, UInt128 Amount, Bytes32 Owner, ulong OriginFrame, uint OriginSeq)
    : ICanonical<Coin>
{
    /// <summary>The most coins that one request can create or spend.</summary>
    public const int AtOnceMax = 100;

    /// <summary>The output index of a fee's change, distinct from the request's own outputs.</summary>
    internal const uint ChangeSeq = uint.MaxValue;

    /// <summary>Makes a coin with its id, H_qa/coin(originRef || u32be originSeq || u128be amount || owner).</summary>
    public static Coin Of(Bytes32 originRef, uint originSeq, UInt128 amount, Bytes32 owner, ulong originFrame)
        => new(ChainHashes.Coin.Of(output =>
        {
            var writer = new CanonicalWriter(output);
            writer.B32(originRef);
            writer.U32(originSeq);
            writer.U128(amount);
            writer.B32(owner);
        }), amount, owner, originFrame, originSeq);

    /// <summary>The root of a ledger that has these coins and nothing else.</summary>
    public static Bytes32 RootOf(IEnumerable<Coin> coins)
        => MapRoot.Of(coins.Select(static coin => (coin.Id, ChainHashes.Coin.Of(Canonical.ToArray(coin)))));

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Id);
        writer.U128(Amount);
        writer.B32(Owner);
        writer.U64(OriginFrame);
        writer.U32(OriginSeq);
    }

    public static Coin Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.U128(), reader.B32(), reader.U64(), reader.U32());
}
