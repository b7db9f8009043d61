using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Peers;

static class PeerKeys
{
    /// <summary>The id of an Ed25519 key ends with the key. Null for other kinds of key.</summary>
    public static Bytes32? Ed25519Key(this PeerId peer) => peer.Bytes.Length > Bytes32.Length
        && peer.Bytes[^Bytes32.Length..] is var key && PeerId.FromEd25519(key.Span) == peer
        ? new Bytes32(key.Span) : null;
}
