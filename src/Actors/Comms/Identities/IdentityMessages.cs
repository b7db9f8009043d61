using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Identities;

/// <summary>A message that /user/comms routes to <c>identity</c>.</summary>
interface IIdentityMessage;

/// <summary>The current identity. Sent to /user/comms once stored: at the start, and when it is replaced.</summary>
sealed record IdentityInUse(IdentityKeys Keys);

/// <summary>Answered by an <see cref="ItemList{T}"/> of <see cref="KeyView"/>, the one in use first.</summary>
sealed record ListIdentities : IIdentityMessage;

/// <summary>Looks up any identity, local or not. Answered by <see cref="KeyView"/>.</summary>
/// <param name="Address">Null, here and below, for the one in use.</param>
sealed record ShowIdentity(IdentityAddress? Address) : IIdentityMessage;

/// <summary>Answered by <see cref="SealedKeyView"/> or <see cref="CommsRefused"/>.</summary>
/// <param name="To">The caller's X25519 key, so that no message carries a secret in plaintext.</param>
sealed record ExportIdentity(IdentityAddress? Address, Bytes32 To, bool IsForRecoveryOnly) : IIdentityMessage;

/// <summary>Switches to a new identity, unrelated to the previous one. This and the commands below are answered by
/// <see cref="CommsRefused"/> or, once stored, by the affected identity's <see cref="KeyView"/>.</summary>
sealed record CreateIdentity(bool HasRecoveryKey = true) : IIdentityMessage;

/// <param name="Box">A <see cref="HeldIdentity"/>, encrypted to the current identity.</param>
sealed record RestoreIdentity(ReadOnlyMemory<byte> Box) : IIdentityMessage;

/// <summary>See <see cref="Keyring.Rotate"/>.</summary>
sealed record RotateIdentity : IIdentityMessage;

/// <summary>See <see cref="Keyring.Recover"/>.</summary>
/// <param name="Box">As in <see cref="RestoreIdentity"/>.</param>
sealed record RecoverIdentity(ReadOnlyMemory<byte> Box) : IIdentityMessage;

sealed record VetoRecovery(IdentityAddress? Address) : IIdentityMessage;

/// <summary>Erases the secrets of a former identity.</summary>
sealed record RemoveIdentity(IdentityAddress? Address) : IIdentityMessage;

/// <summary>To /user/comms: the node lost its stored identity, and made this one in its place.</summary>
sealed record IdentityLost(IdentityAddress Replacement);
