using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A balance: <c>GET /api/v1/token</c> for this node, or with <c>?address=</c> for another owner.</summary>
sealed record BalanceView
{
    public Bytes32 Address { get; init; }

    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    /// <summary>The address with a checksum, <c>quil1..</c>.</summary>
    public string ChecksumAddress => CoinAddress.Format(Address);

    internal string ShownAddress => ChainAddress ?? ChecksumAddress;

    /// <summary>Sum of the coins.</summary>
    public UInt128 Units { get; init; }

    public int Coins { get; init; }

    /// <summary>Earned in final frames and not claimed; null for others than this node.</summary>
    public UInt128? ClaimableUnits { get; init; }

    /// <summary>Units of everybody's coins.</summary>
    public UInt128 CirculatingUnits { get; init; }

    /// <summary>The newest frame whose requests count.</summary>
    public ulong Frame { get; init; }

    /// <summary>The chain has a record of the address: coins, earnings or a membership.</summary>
    public bool IsKnown { get; init; }

    /// <summary>How many more frames the node's peers have.</summary>
    public ulong FramesBehind { get; init; }

    /// <summary>Why these amounts may be out of date; null when the node is up to date.</summary>
    public string? Warning { get; init; }
}

/// <summary>Answer of <c>GET /api/v1/token/proof</c>.</summary>
/// <param name="Proof">A canonical <c>LightBalance</c>; see docs/reference/protocol.md.</param>
/// <param name="Trail">A canonical <c>VoterTrail</c>; null while the members of the genesis vote.</param>
sealed record LightView(byte[] Proof, byte[]? Trail = null);

/// <summary>The output of <c>quil token verify</c>.</summary>
/// <param name="Units">The total of the proven coins.</param>
/// <param name="Frame">The final frame that has them.</param>
sealed record LightBalanceView(Bytes32 Address, UInt128 Units, int Coins, ulong Frame)
{
    /// <summary>The address with its chain's id, which is the one to give to payers.</summary>
    public string? ChainAddress { get; init; }

    /// <summary>The address with a checksum, <c>quil1..</c>.</summary>
    public string ChecksumAddress => CoinAddress.Format(Address);

    internal string ShownAddress => ChainAddress ?? ChecksumAddress;
}

/// <summary>An item of <c>GET /api/v1/token/coins</c>, the largest first.</summary>
/// <param name="Frame">The frame that made it.</param>
sealed record CoinView(Bytes32 Id, UInt128 Units, ulong Frame);

/// <summary>Body of <c>POST /api/v1/token/transfer</c>.</summary>
/// <param name="To">The payee's address: with this chain's id, with a checksum only, or in hex.</param>
/// <param name="Units">The amount in units.</param>
sealed record TransferRequest([property: JsonConverter(typeof(AddressConverter))] Bytes32? To, UInt128? Units)
{
    /// <summary>The whole balance, less the fees. An amount is then the most that is sent.</summary>
    public bool? All { get; init; }
}

/// <summary>Body of <c>POST /api/v1/token/split</c>.</summary>
sealed record SplitRequest(Bytes32? Coin, IReadOnlyList<UInt128>? Units);

/// <summary>Body of <c>POST /api/v1/token/merge</c>.</summary>
/// <param name="Coins">2 to 100; none: the smallest ones.</param>
sealed record MergeRequest(IReadOnlyList<Bytes32>? Coins);

/// <summary>What became of an order: the answer to each POST, and <c>GET /api/v1/token/orders/{id}</c>.</summary>
/// <param name="Phase"><c>Waiting</c>, <c>Done</c>, <c>Failed</c>; <c>Unknown</c> when it is long done, or the node
/// cannot tell. <c>Done</c> means included in a frame; see <see cref="IsFinal"/>.</param>
/// <param name="Reason">Why it failed, or what it waits for.</param>
/// <param name="Frame">The newest frame that included part of the order.</param>
/// <param name="FeeUnits">The fee burned; null if there was none.</param>
sealed record OrderView(long Id, string Phase, string Reason, ulong Frame, UInt128? FeeUnits = null)
{
    /// <summary>It is done, and no reorganisation can revert it.</summary>
    public bool IsFinal { get; init; }

    /// <summary>How often it was included and then reverted.</summary>
    public int Reverts { get; init; }

    public string Description { get; init; } = "";

    /// <summary>The id of the payee's coin, which the payee's history has too.</summary>
    public Bytes32? Coin { get; init; }
}
