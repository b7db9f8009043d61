using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Wallets;

/// <summary><c>wallet.json</c>: all that a wallet needs without its key. The address has a checksum and must match
/// the owner, so a wrong bit never makes a wallet show an address that it does not own.</summary>
/// <param name="Owner">The public key whose address has the money.</param>
/// <param name="Signer">The public key of <c>wallet.key</c>.</param>
/// <param name="Source">The URL or path from which the market's file was read.</param>
sealed record WalletRecord(string Format, string ChainAddress, Bytes32 Owner, Bytes32 Signer, string Source)
{
    public const string Current = "quilactors-wallet/1";

    public bool IsOfAccount { get; init; }

    /// <summary>An encoded key certificate, if an owner's words restored the wallet.</summary>
    public byte[]? Certificate { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true, Converters = [typeof(HexConverter)])]
[JsonSerializable(typeof(WalletRecord))]
sealed partial class WalletRecordJson : JsonSerializerContext;
