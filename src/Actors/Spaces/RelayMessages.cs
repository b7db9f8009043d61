using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Spaces;

/// <summary>To /user/os: a request to the relay of private spaces. Traces must not show its id or name.</summary>
[Secret]
abstract record RelayRequest(string Bucket);

/// <summary>It is answered with a <typeparamref name="TReply"/> or a <see cref="RelayRefused"/>.</summary>
abstract record RelayRequest<TReply>(string Bucket) : RelayRequest(Bucket);

/// <param name="Code">One of <see cref="RelayCodes"/>.</param>
sealed record RelayRefused(string Code, string Message);

sealed record RelayDone
{
    public static readonly RelayDone Instance = new();
}

/// <summary>It is refused unless the relay is enabled.</summary>
sealed record FindRelay(string Bucket) : RelayRequest<SpaceRelaySettings>(Bucket);

/// <param name="Wait">How long to wait for an entry if the log ends at <paramref name="From"/>.</param>
sealed record ReadSpace(string Bucket, SpaceId Id, long From, TimeSpan Wait = default)
    : RelayRequest<RelayPage>(Bucket);

/// <summary>The client of this very instance of a read has gone.</summary>
sealed record StopWaiting(ReadSpace Read) : RelayRequest<RelayDone>(Read.Bucket);

/// <param name="MayCreate">The client has a grant, or the relay is open to it.</param>
/// <param name="IsRepair">The client says that a full space needs the entry.</param>
sealed record AppendEntry(string Bucket, SpaceId Id, SpaceEntry Entry, bool MayCreate = false, bool IsRepair = false)
    : RelayRequest<RelayDone>(Bucket);

/// <summary>Stores a part or a welcome.</summary>
/// <param name="Subject">The part's hash, or the welcome's name.</param>
/// <param name="Detail">The hash of the welcome's box.</param>
sealed record StoreUpload(
    string Bucket, SpaceId Id, RelayAction Action, Bytes32 Subject, Bytes32 Detail, byte[] Signature, int Bytes)
    : RelayRequest<RelayDone>(Bucket)
{
    /// <summary>Null only checks the signature and the room, before the content is received.</summary>
    public byte[]? Content { get; init; }
}

sealed record ReadPart(string Bucket, SpaceId Id, Bytes32 Hash) : RelayRequest<byte[]>(Bucket);

sealed record ClaimWelcome(string Bucket, Bytes32 Name, byte[] Claim) : RelayRequest<byte[]>(Bucket);

sealed record DeleteWelcome(string Bucket, SpaceId Id, Bytes32 Name, byte[] Signature)
    : RelayRequest<RelayDone>(Bucket);

sealed record DeleteSpace(string Bucket, SpaceId Id, byte[] Signature) : RelayRequest<RelayDone>(Bucket);

/// <summary>An administrator deletes a space, also from a disabled relay.</summary>
/// <param name="Space">Its digest.</param>
sealed record RemoveSpace(string Bucket, string Space) : RelayRequest<SpaceView>(Bucket);

/// <summary>Sweeps every space of a relay now.</summary>
sealed record SweepSpaces(string Bucket) : RelayRequest<RelayDone>(Bucket);
