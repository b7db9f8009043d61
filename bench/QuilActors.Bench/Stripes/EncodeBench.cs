using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Stripes;

namespace QuilActors.Bench.Stripes;

/// <summary>The parity of a full stripe, computed on one thread by our kernel and by ISA-L in the same buffers.
/// </summary>
static class EncodeBench
{
    const int Rounds = 200;

    public static BenchResult[] Run(ErasureCode code, double? goal = null)
    {
        var data = IsaL.Buffers(code.K, ErasureCode.PieceBytesMax);
        var parity = IsaL.Buffers(code.Parity, ErasureCode.PieceBytesMax);
        Array.ForEach(data, new Random(1).NextBytes);
        if (!IsaL.IsInstalled)
            return [Row("encode", Interleaved.Medians(Rounds, Encode)[0])];

        Encode();
        byte[] ours = [.. parity.SelectMany(static piece => piece)];
        var seconds = Interleaved.Medians(Rounds, Encode, IsaL.Encoder(data, parity));
        if (!ours.SequenceEqual(parity.SelectMany(static piece => piece)))
            throw new InvalidOperationException("the benchmark is void: the parity differs from that of ISA-L");
        var reference = Row("isa-l", seconds[1]);
        var result = Row("encode", seconds[0]).To(reference);
        return [goal is { } ratio ? result.AtLeast(ratio) : result, reference];

        void Encode() => ReedSolomon.Encode([.. data], [.. parity]);

        BenchResult Row(string name, double time)
            => new($"{name}-{code.K}-{code.N}", code.StripeBytesMax / time / 1e6, "MB/s");
    }
}
