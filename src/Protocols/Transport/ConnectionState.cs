namespace QuilActors.Protocols.Transport;

/// <summary>Security -> Handshake (Noise) or Tls (run by the owner) -> (Muxer) -> Ready -> Draining -> Closed. A fault
/// in Ready leads to Draining, where pending output is still sent; an earlier one leads to Closed.</summary>
enum ConnectionState
{
    Security,
    Handshake,
    Tls,
    Muxer,
    Ready,
    Draining,
    Closed,
}
