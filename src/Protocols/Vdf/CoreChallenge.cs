using System.Buffers;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Vdf;

/// <summary>The per-core challenges of Quilibrium's stored proofs: SHA3-256 of concatenated fields. QuilActors networks
/// define their challenges in the consensus rules instead.</summary>
static class CoreChallenge
{
    const uint DifficultyStart = 200_000;
    const uint DifficultyEnd = 25_000;
    const uint IncrementEnd = 700_000;

    public static byte[] Of(uint core, ReadOnlySpan<byte> peerId, ReadOnlySpan<byte> input)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new CanonicalWriter(buffer);
        writer.U32(core);
        writer.Raw(peerId);
        writer.Raw(input);
        return SHA3_256.HashData(buffer.WrittenSpan);
    }

    /// <summary>T of such a proof.</summary>
    public static uint DifficultyOf(uint increment)
        => increment < IncrementEnd ? DifficultyStart - increment / 4 : DifficultyEnd;
}
