using System.Text.Json.Serialization;
using QuilActors.Host.Wallets;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Wallet;

/// <summary>A wallet's name and addresses.</summary>
sealed record WalletView(string Name, string ChainAddress, string ChecksumAddress, Bytes32 Address)
{
    /// <summary>Only in the output of <c>quil wallet new</c>.</summary>
    public string? Phrase { get; init; }

    public static WalletView Of(WalletFolder wallet)
        => new(wallet.Name, wallet.Record.ChainAddress, CoinAddress.Format(wallet.Address), wallet.Address);
}

/// <summary>A wallet's money at a final frame.</summary>
sealed record WalletBalanceView(string Name, string ChainAddress, Bytes32 Address)
{
    /// <summary>What it can spend: its coins, and the free part of its escrow.</summary>
    public UInt128 Units { get; init; }

    public int Coins { get; init; }

    /// <summary>The part of the units that is in the escrow of a holder or account.</summary>
    public UInt128 ClaimableUnits { get; init; }

    /// <summary>A holder's bond, or what an account's deals have reserved.</summary>
    public UInt128 LockedUnits { get; init; }

    /// <summary>Payments that are not final. Their amounts are still part of the units.</summary>
    public int OpenPayments { get; init; }

    public ulong Frame { get; init; }

    public string? Warning { get; init; }
}

/// <summary>The output of <c>quil wallet send</c>.</summary>
/// <param name="Order">Absent with <c>--dry-run</c>, like the frame.</param>
/// <param name="WasInterrupted">An earlier command placed this payment, and this one has only completed it.</param>
sealed record PaymentView(
    string To, UInt128 Units, UInt128 FeeUnits, bool IsFinal, long? Order, ulong? Frame, bool WasInterrupted)
{
    /// <summary>The id of the payee's coin, which the payee's history has too.</summary>
    public Bytes32? Coin { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(WalletView))]
[JsonSerializable(typeof(WalletBalanceView))]
[JsonSerializable(typeof(PaymentView))]
sealed partial class WalletJson : JsonSerializerContext;
