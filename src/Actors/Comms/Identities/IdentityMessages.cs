using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Identities;

/// <summary>/user/comms hands it to <c>identity</c>.</summary>
public interface IIdentityMessage;

/// <summary>Told to /user/comms once it is stored: at the start, and when another identity takes its place.</summary>
public sealed record IdentityInUse(IdentityKeys Keys);

/// <summary>Answered by an <see cref="ItemList{T}"/> of <see cref="KeyView"/>, the one in use first.</summary>
public sealed record ListIdentities : IIdentityMessage;

/// <summary>Anybody's. Answered by <see cref="KeyView"/>.</summary>
/// <param name="Address">Null, here and below, for the one in use.</param>
public sealed record ShowIdentity(IdentityAddress? Address) : IIdentityMessage;

/// <summary>Answered by <see cref="SealedKeyView"/> or <see cref="CommsRefused"/>.</summary>
/// <param name="To">The X25519 key of who asks: no secret is in a message or on a wire in clear.</param>
public sealed record ExportIdentity(IdentityAddress? Address, Bytes32 To, bool IsForRecoveryOnly) : IIdentityMessage;

/// <summary>Puts a new one in use that has nothing to do with the last. This and all below are answered by
/// <see cref="CommsRefused"/>, or once they are stored by the <see cref="KeyView"/> of whom they are about.</summary>
public sealed record CreateIdentity(bool HasRecoveryKey = true) : IIdentityMessage;

/// <param name="Box">A <see cref="HeldIdentity"/>, sealed to the one in use.</param>
public sealed record RestoreIdentity(ReadOnlyMemory<byte> Box) : IIdentityMessage;

/// <summary>See <see cref="Keyring.Rotate"/>.</summary>
public sealed record RotateIdentity : IIdentityMessage;

/// <summary>See <see cref="Keyring.Recover"/>.</summary>
/// <param name="Box">As in <see cref="RestoreIdentity"/>.</param>
public sealed record RecoverIdentity(ReadOnlyMemory<byte> Box) : IIdentityMessage;

public sealed record VetoRecovery(IdentityAddress? Address) : IIdentityMessage;

/// <summary>Erases the secrets of a former one.</summary>
public sealed record RemoveIdentity(IdentityAddress? Address) : IIdentityMessage;

/// <summary>To /user/comms: the node lost its stored identity, and made this one in its place.</summary>
sealed record IdentityLost(IdentityAddress Replacement);
