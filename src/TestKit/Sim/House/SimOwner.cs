using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Someone who knows the cluster key, has new words, and signs rotations with them.</summary>
sealed class SimOwner(HouseNetwork network, SimRandom random)
{
    readonly AccountKey _account = new(network.ClusterKey.Span);

    /// <summary>What the words encode.</summary>
    public byte[] Phrase { get; } = random.Bytes(Kdf.KeyBytes);

    public SignedRotation Rotate(uint epoch, IEnumerable<Bytes32> members, bool isCompromised = false)
    {
        var (owner, key) = (new OwnerKey(Phrase), random.Bytes(Kdf.KeyBytes));
        var signer = new AccountKey(key, network.Signatures);
        (network.Signatures as SimSignatures)?.Register(signer);
        var certificate = KeyCertificate.Issue(
            owner, _account.PublicKey, [_account.Appoint(owner.PublicKey)], epoch, signer.PublicKey);
        return SignedRotation.Create(
            certificate, owner.SealingKey, isCompromised, key, members, owner.Sign, random.Bytes);
    }
}
