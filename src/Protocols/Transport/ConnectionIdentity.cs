using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using PublicKey = QuilActors.Protocols.Peers.PublicKey;

namespace QuilActors.Protocols.Transport;

/// <summary>The keys of one process on all its connections: the Ed25519 identity, the X25519 static key of Noise with
/// its signature and the certificate of TLS, each made once. Dispose erases the secrets.</summary>
sealed class ConnectionIdentity : IDisposable
{
    internal const string YamuxId = "/yamux/1.0.0";

    readonly byte[] _noiseStatic;
    readonly Bytes32[] _processes;
    readonly X509Certificate2? _certificate;

    /// <param name="identitySecret">Ed25519 seed (32 B) or seed || public (64 B); not kept.</param>
    /// <param name="noiseStatic">32 fresh bytes of key material; the certificate's key is derived from them.</param>
    /// <param name="security">The protocols to propose, in order, and to accept. Default: Noise, then TLS.</param>
    public ConnectionIdentity(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> identitySecret, ReadOnlySpan<byte> noiseStatic,
        IReadOnlyList<SecurityProtocol>? security = null)
        : this(publicKey, identitySecret, noiseStatic, security, hasCertificate: true)
    {
    }

    ConnectionIdentity(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> identitySecret, ReadOnlySpan<byte> noiseStatic,
        IReadOnlyList<SecurityProtocol>? security, bool hasCertificate)
    {
        Security = security ?? [SecurityProtocol.Noise, SecurityProtocol.Tls];
        Invariant.Require(Security.Count > 0, "at least one security protocol is enabled");
        Key = PublicKey.Ed25519(publicKey);
        PeerId = PeerId.FromPublicKey(Key);
        _noiseStatic = noiseStatic.ToArray();
        var noisePublic = X25519.PublicKey(noiseStatic);
        Payload = NoiseIdentity.Write(Key, identitySecret, noisePublic, [YamuxId]);
        _certificate = hasCertificate ? TlsCertificate.Create(Key, identitySecret, noiseStatic) : null;
        _processes = hasCertificate ? [new(noisePublic), ProcessOf(Certificate.RawData)] : [new(noisePublic)];
    }

    public PublicKey Key { get; }

    public PeerId PeerId { get; }

    /// <summary>The supported security protocols, in order of preference.</summary>
    public IReadOnlyList<SecurityProtocol> Security { get; }

    /// <summary>Our TLS certificate, with its private key.</summary>
    public X509Certificate2 Certificate => _certificate ?? throw new InvalidOperationException("it has only Noise");

    /// <summary>Whether <see cref="Connection.RemoteProcess"/> names the process that has these keys.</summary>
    public bool IsOwn(Bytes32 process) => _processes.Contains(process);

    /// <summary>Without TLS, so that it needs nothing from the system's store of keys and certificates.</summary>
    internal static ConnectionIdentity ForNoise(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> identitySecret, ReadOnlySpan<byte> noiseStatic)
        => new(publicKey, identitySecret, noiseStatic, [SecurityProtocol.Noise], hasCertificate: false);

    internal static Bytes32 ProcessOf(ReadOnlySpan<byte> certificate) => new(SHA256.HashData(certificate));

    internal ReadOnlySpan<byte> NoiseStatic => _noiseStatic;

    internal byte[] Payload { get; }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_noiseStatic);
        _certificate?.Dispose();
    }
}
