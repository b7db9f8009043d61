using System.Text.Json.Serialization;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Token;

/// <summary>The totals of a balance file. Numbers that may exceed 2^53 are strings.</summary>
/// <param name="Peers">Number of peers, each with one balance.</param>
/// <param name="Quil">Total in QUIL.</param>
/// <param name="Units">Total in units.</param>
/// <param name="Least">Smallest balance in QUIL.</param>
/// <param name="Most">Largest balance in QUIL.</param>
/// <param name="Seniority">Total seniority derived from the rewards.</param>
/// <param name="LedgerRoot">Root of a ledger with these balances as coins.</param>
sealed record GenesisTotals(
    int Peers, string Quil, string Units, ulong Least, ulong Most, string Seniority, string LedgerRoot);

/// <summary>A row of a projection, in QUIL.</summary>
/// <param name="Date">As yyyy-mm-dd.</param>
/// <param name="WorldGib">Size of the world state in GiB; null if the model does not use it.</param>
/// <param name="PerDay">Daily issuance.</param>
/// <param name="Supply">Total supply.</param>
sealed record ProjectedSupply(string Date, double? WorldGib, double PerDay, double Supply);

/// <summary>What a network's first year pays, in QUIL.</summary>
/// <param name="Launch">One of: founders, fair.</param>
/// <param name="Burned">The emission that no ticket collects.</param>
sealed record ProjectedLaunch(
    string Launch, double Members, double Holders, double Tickets, double Supply, double Burned);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(GenesisTotals))]
[JsonSerializable(typeof(MainnetGenesis))]
[JsonSerializable(typeof(ProjectedSupply))]
[JsonSerializable(typeof(ProjectedLaunch))]
sealed partial class TokenJson : JsonSerializerContext;
