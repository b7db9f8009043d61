using System.Security.Cryptography;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Accounts;

/// <summary>The owner's part of a rotation.</summary>
static class Rotation
{
    /// <summary>Has a member sign the appointment of an account's first owner.</summary>
    public static async Task<Appointment[]> AppointAsync(AdminClient admin, OwnerKey owner, CancellationToken cancel)
    {
        var signed = await admin.CallAsync(AccountRoutes.Appoint, new AppointmentRequest(owner.PublicKey), cancel);
        return [new Appointment(owner.PublicKey, Convert.FromBase64String(signed.Signature))];
    }

    /// <summary>Makes the next key, and seals it to the members.</summary>
    public static RotationRequest Sign(AccountKeysView keys, OwnerKey owner, IReadOnlyList<Appointment> owners,
        List<Bytes32> members, bool isCompromised = false)
    {
        var key = RandomNumberGenerator.GetBytes(Bytes32.Length);
        var order = SignedRotation.Create(
            KeyCertificate.Issue(owner, keys.Account, owners, keys.KeyEpoch + 1, new AccountKey(key).PublicKey),
            owner.SealingKey, isCompromised, key, members, owner.Sign, RandomNumberGenerator.GetBytes);
        return new(Convert.ToBase64String(Canonical.ToArray(order)));
    }
}
