using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>One vote in finality, and one share of the turns to lead.</summary>
/// <param name="Owner">The address of a validator's bond key, or that of a founder.</param>
/// <param name="Key">The public key that signs for the seat.</param>
sealed record Seat(Bytes32 Owner, Bytes32 Key, bool IsFounder) : ICanonical<Seat>
{
    public const int BytesExact = (2 * Bytes32.Length) + 1;

    public Bytes32 Key { get; } = Key;

    /// <summary>The address in its votes and frames.</summary>
    public Bytes32 Address { get; } = ChainHashes.AddressOf(Key);

    public static Seat Of(Member founder) => new(founder.Address, founder.PublicKey, IsFounder: true);

    public static Seat Of(Validator validator) => new(validator.Owner, validator.Key, IsFounder: false);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Owner);
        writer.B32(Key);
        writer.Flag(IsFounder);
    }

    public static Seat Read(ref CanonicalReader reader) => new(reader.B32(), reader.B32(), reader.Flag());
}
