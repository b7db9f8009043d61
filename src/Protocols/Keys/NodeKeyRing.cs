using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The key ring of a running node. One actor replaces it, after storing its history; any thread may read it.
/// </summary>
sealed class NodeKeyRing(KeyRing stored)
{
    volatile KeyRing _current = stored;
    volatile TrustView _view = TrustView.Unknown;

    public KeyRing Current => _current;

    public TrustView View => _view;

    /// <inheritdoc cref="TrustView.IsConfirmed"/>
    public bool IsConfirmed => _view.IsConfirmed;

    /// <summary>For an account that has never rotated.</summary>
    public static NodeKeyRing Of(ReadOnlyMemory<byte> clusterKey)
        => new(KeyRing.Of(clusterKey)) { _view = TrustView.Unknown with { MayBeBehind = false } };

    /// <summary>A key for one purpose that follows the rotations.</summary>
    public RotatingKey Derive(Func<ReadOnlyMemory<byte>, byte[]> derive) => new(() => _current.All, derive);

    /// <summary>Whether the node may exchange stored data with this peer now.</summary>
    public bool Trusts(Bytes32 peer) => !_current.History.Excludes(peer) && _view.Clears(peer);

    public void Publish(KeyRing ring, TrustView view) => (_current, _view) = (ring, view);
}
