using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>What a chain knows of the 32 bytes that are to be paid. Public keys are shown in hex too, and nobody can
/// spend what is sent to one.</summary>
/// <param name="IsSeen">As an address, they have money or a record.</param>
/// <param name="IsPaidAsKey">As a public key, they own money. Anybody can bring that about.</param>
/// <param name="HasSignedAsKey">As a public key, they have acted on the chain.</param>
sealed record Payee(Bytes32 To, bool IsSeen, bool IsPaidAsKey, bool HasSignedAsKey)
{
    /// <summary>They are the id of an unspent coin.</summary>
    public bool IsCoin { get; init; }

    /// <summary>Why nothing may be sent there, whatever the user says; null if something may.</summary>
    /// <param name="hasChecksum">The user has given an address with a checksum, and not hex digits.</param>
    public string? Refusal(bool hasChecksum, ChainId chain) => To.IsZero ? "nobody owns the address that is all zeros"
        : IsCoin ? "this is the id of a payment or a coin, and no address; ask the payee for `quil wallet address`"
        : HasSignedAsKey || (IsPaidAsKey && !hasChecksum)
            ? "this is a public key, from which nobody could spend; its owner's address is "
                + CoinAddress.Format(ChainHashes.AddressOf(To), chain)
        : null;

    /// <summary>Whether the user must agree, since nothing would reveal a wrong digit.</summary>
    public bool NeedsAgreement(bool hasChecksum) => !hasChecksum && !IsSeen;
}
