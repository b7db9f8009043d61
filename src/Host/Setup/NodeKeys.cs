using QuilActors.Actors;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Reads or makes the key file of a node.</summary>
static class NodeKeys
{
    /// <exception cref="SetupException">The file cannot be used.</exception>
    public static NodeIdentity ReadOrCreate(string name, string keyFile)
        => Identity(name, SecretFile.ReadOrCreateKey(keyFile));

    /// <exception cref="SetupException">The file is missing or cannot be used.</exception>
    public static NodeIdentity Read(string name, string keyFile) => Identity(name, SecretFile.ReadKey(keyFile));

    /// <summary>Returns the peer id of a key file.</summary>
    /// <exception cref="SetupException">The file is missing or cannot be used.</exception>
    public static PeerId PeerOf(string keyFile) => Read("", keyFile).PeerId;

    internal static Bytes32 PublicKeyOf(string keyFile) => Read("", keyFile).PublicKey;

    internal static NodeIdentity Identity(string name, byte[] seed)
        => new(name, seed, new Bytes32(Ed25519.PublicKeyFromSeed(seed)));
}
