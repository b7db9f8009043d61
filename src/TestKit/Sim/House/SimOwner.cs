using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Someone who knows the cluster key, has new words, and signs rotations with them.</summary>
sealed class SimOwner(HouseNetwork network, SimRandom random)
{
    readonly OwnerKey _key = new(random.Bytes(Kdf.KeyBytes));
    readonly AccountKey _account = new(network.ClusterKey.Span);

    public SignedRotation Rotate(uint epoch, IEnumerable<Bytes32> members)
    {
        var key = random.Bytes(Kdf.KeyBytes);
        var signer = new AccountKey(key, network.Signatures);
        (network.Signatures as SimSignatures)?.Register(signer);
        var certificate = KeyCertificate.Issue(
            _key, _account.PublicKey, [_account.Appoint(_key.PublicKey)], epoch, signer.PublicKey);
        return SignedRotation.Create(
            certificate, _key.SealingKey, isCompromised: false, key, members, _key.Sign, random.Bytes);
    }
}
