namespace QuilActors.Protocols.Transport;

/// <summary>The protocol that encrypts and authenticates a connection. Noise runs in the core; TLS 1.3 comes from the
/// platform, so the connection's owner runs it.</summary>
enum SecurityProtocol
{
    Noise,
    Tls,
}
