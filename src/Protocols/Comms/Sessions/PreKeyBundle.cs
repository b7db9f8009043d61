using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>The cipher suite of a handshake.</summary>
enum Suite : ushort
{
    /// <summary>X25519.</summary>
    Qa1 = 1,

    /// <summary>X25519 and ML-KEM-768.</summary>
    Qa1Pq = 2,
}

/// <summary>A prekey that its owner gives out once and accepts once.</summary>
sealed record OneTimeKey(uint Id, Bytes32 Key) : ICanonical<OneTimeKey>
{
    public const int Bytes = sizeof(uint) + Bytes32.Length;

    public void Write(CanonicalWriter writer)
    {
        writer.U32(Id);
        writer.B32(Key);
    }

    public static OneTimeKey Read(ref CanonicalReader reader) => new(reader.U32(), reader.B32());
}

/// <summary>The public keys needed to start a session with an identity, signed by that identity.</summary>
/// <param name="Node">Key of the node where it is reached.</param>
/// <param name="Key">X25519.</param>
/// <param name="KemKey">ML-KEM-768.</param>
sealed record PreKeyBundle(
    IdentityRecord Identity, Bytes32 Node, IReadOnlyList<Suite> Suites, uint Id, Bytes32 Key,
    ReadOnlyMemory<byte> KemKey, long ExpiryMilliseconds, ReadOnlyMemory<byte> Signature) : ICanonical<PreKeyBundle>
{
    const int SuitesMax = 16;

    static ReadOnlySpan<byte> Tag => "qa/spk/v1\0"u8;

    public PreKeyBundle SignedBy(IdentityKeys keys) => this with { Signature = keys.Sign(Tag, Fields.Join(WriteBody)) };

    public bool IsSigned() => Identity.HasSigned(Tag, Fields.Join(WriteBody), Signature.Span);

    public void Write(CanonicalWriter writer)
    {
        WriteBody(writer);
        writer.Raw(Signature.Span);
    }

    public static PreKeyBundle Read(ref CanonicalReader reader) => new(
        IdentityRecord.Read(ref reader), reader.B32(),
        reader.List(SuitesMax, sizeof(ushort), static (ref r) => (Suite)r.U16()), reader.U32(), reader.B32(),
        reader.Bytes(MlKem768.PublicKeyBytes).ToArray(), reader.I64(), reader.Raw(Ed25519.SignatureBytes).ToArray());

    internal static void WriteSuites(CanonicalWriter writer, IReadOnlyList<Suite> suites)
    {
        writer.Count(suites.Count);
        foreach (var suite in suites)
            writer.U16((ushort)suite);
    }

    void WriteBody(CanonicalWriter writer)
    {
        Identity.Write(writer);
        writer.B32(Node);
        WriteSuites(writer, Suites);
        writer.U32(Id);
        writer.B32(Key);
        writer.Bytes(KemKey.Span);
        writer.I64(ExpiryMilliseconds);
    }
}
