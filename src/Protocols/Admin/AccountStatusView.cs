using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>Whether an account can be restored from its recovery phrase.</summary>
/// <param name="Number">The account number in ARNs.</param>
/// <param name="Key">The public key by which holders know the account.</param>
/// <param name="Epoch">The account epoch of these members. Every restore raises it.</param>
sealed record AccountStatusView(string Number, Bytes32 Key, uint Epoch)
{
    /// <summary>The number of key rotations. From the first one on, the account has an owner.</summary>
    public uint KeyEpoch { get; init; }

    /// <summary>The account was restored elsewhere, so holders accept no changes from these members.</summary>
    public bool IsSuperseded { get; init; }

    /// <summary>The newest recovery point that a holder has; null if there is none.</summary>
    public RecoveryPointView? RecoveryPoint { get; init; }

    /// <summary>The recovery points that a restore can choose from, newest first.</summary>
    public IReadOnlyList<LastRecoveryPointView> KeptPoints { get; init; } = [];

    /// <summary>The number of the account's holders.</summary>
    public int Holders { get; init; }

    /// <summary>An address of each holder that has that recovery point. Any one is enough for a restore.</summary>
    public IReadOnlyList<string> RestoreFrom { get; init; } = [];

    /// <summary>Null unless the account has joined a market.</summary>
    public PurchaseView? Market { get; init; }

    /// <summary>What needs an operator's attention, each with its remedy.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>A copy of an account's metadata on its holders.</summary>
/// <param name="Time">It has the writes that were acknowledged before this time.</param>
/// <param name="Bytes">The size of the compressed metadata.</param>
/// <param name="Objects">Object versions, including delete markers and the files of apps.</param>
/// <param name="Statements">RDF statements.</param>
/// <param name="Rows">Rows of the service table.</param>
/// <param name="OmittedObjects">Object versions that were left out because a block was not on holders. An
/// overwritten key has its version from the recovery point before.</param>
sealed record RecoveryPointView(
    ulong Number, Instant Time, long Bytes, long Objects, long Statements, long Rows, long OmittedObjects);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(HexConverter), typeof(InstantConverter), typeof(UnitsConverter)])]
[JsonSerializable(typeof(AccountStatusView))]
[JsonSerializable(typeof(AccountKeysView))]
[JsonSerializable(typeof(AppointmentRequest))]
[JsonSerializable(typeof(AppointmentView))]
[JsonSerializable(typeof(RotationRequest))]
[JsonSerializable(typeof(RotationView))]
sealed partial class AccountJson : JsonSerializerContext;
