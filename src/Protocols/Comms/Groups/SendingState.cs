using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>This member's sending state in its newest epoch.</summary>
sealed class SendingState(SenderChain chain, byte[] signingKey, Instant entered) : IWritten
{
    public SenderChain Chain => chain;

    public byte[] SigningKey => signingKey;

    public Instant Entered => entered;

    /// <summary>The epoch's secret, until every member has entered or was sent a welcome; then empty.</summary>
    public required byte[] Secret { get; set; }

    public long WrittenBytes { get; set; }

    public static SendingState Read(ref CanonicalReader reader)
        => new(SenderChain.Read(ref reader), reader.Raw(Ed25519.ExpandedKeyBytes).ToArray(), new(reader.I64()))
        {
            Secret = reader.Bytes(Kdf.KeyBytes).ToArray(),
            WrittenBytes = reader.I64(),
        };

    public void EraseSecret()
    {
        CryptographicOperations.ZeroMemory(Secret);
        Secret = [];
    }

    public void Write(CanonicalWriter writer)
    {
        chain.Write(writer);
        writer.Raw(signingKey);
        writer.I64(entered.Ticks);
        writer.Bytes(Secret);
        writer.I64(WrittenBytes);
    }
}
