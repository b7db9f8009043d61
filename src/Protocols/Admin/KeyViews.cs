using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>Which of an identity's keys a node holds.</summary>
enum KeyHolding
{
    Nothing,
    RecoveryKey,
    AllKeys,
    InUse,
}

/// <summary>An identity's succession status on the chain.</summary>
enum KeyStanding
{
    /// <summary>The node has not caught up with the chain.</summary>
    Unknown,
    NoSuccessor,
    Timelocked,
    Succeeded,
    Vetoed,
}

/// <summary>An identity: an item of <c>GET /api/v1/keys</c>, and the answer to each change.</summary>
sealed record KeyView(string Address, KeyHolding Held, KeyStanding Standing)
{
    public Instant? Created { get; init; }

    /// <summary>The X25519 public key. Secrets sent to a node are encrypted to its current identity's key.</summary>
    public Bytes32? AgreementKey { get; init; }

    /// <summary>The cryptographic suite of the recovery key.</summary>
    public string? Recovery { get; init; }

    public string? Successor { get; init; }

    /// <summary>The first frame in which the successor counts.</summary>
    public ulong? FromFrame { get; init; }

    /// <summary>The estimated time until the timelock ends, assuming one frame per slot.</summary>
    public long? SecondsLeft { get; init; }

    /// <summary>Whether the frame with the reveal or the veto is final.</summary>
    public bool? IsFinal { get; init; }

    /// <summary>The step that the node is still working on, if any.</summary>
    public string? Pending { get; init; }
}

/// <summary>Body of <c>POST /api/v1/keys/backup</c>.</summary>
/// <param name="To">The X25519 key to encrypt the response to.</param>
sealed record KeyExportRequest(Bytes32? To, bool RecoveryOnly);

/// <summary>A <c>HeldIdentity</c>, encrypted to its recipient.</summary>
sealed record SealedKeyView(byte[]? Box);

/// <summary>The output of <c>quil key backup</c> and <c>quil key verify</c>.</summary>
sealed record KeyBackupView(string File, string Address, KeyHolding Held);

/// <summary>As <see cref="AdminJson"/>, for identities.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    Converters = [typeof(HexConverter), typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<KeyView>), TypeInfoPropertyName = "Keys")]
[JsonSerializable(typeof(KeyExportRequest))]
[JsonSerializable(typeof(SealedKeyView))]
[JsonSerializable(typeof(KeyBackupView))]
sealed partial class KeyJson : JsonSerializerContext;
