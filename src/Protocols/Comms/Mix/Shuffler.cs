using System.Runtime.CompilerServices;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>One mixer's part in the square shuffle of a batch. Each layer permutes every block by the product of all
/// dealers' matrices, then transposes the square, so that the next layer has different blocks.</summary>
sealed class Shuffler
{
    readonly MixRules _rules;
    readonly LayerShares[] _layers;

    /// <param name="dealt">By dealer and layer. The result overwrites the first dealer's arrays.</param>
    public Shuffler(MixRules rules, IReadOnlyList<LayerShares[]> dealt)
    {
        (_rules, _layers) = (rules, dealt[0]);
        foreach (var (joined, next) in dealt.Skip(1).SelectMany(layers => _layers.Zip(layers)))
        {
            for (var start = 0; start < joined.Matrices.Length; start += rules.Slots)
            {
                var block = joined.Matrices.AsSpan(start, rules.Slots);
                Multiply(next.Matrices.AsSpan(start), block, block, rules.Side);
            }
            F61.AddTo(joined.Masks, next.Masks);
            F61.AddTo(joined.Zeros, next.Zeros);
            next.Wipe();
        }
    }

    /// <summary>Shares of the masks that senders add to their slots.</summary>
    public Span<ulong> InputMasks => _layers[0].Masks;

    /// <summary>Shares of the layer's output under the next layer's masks: T(M (Z - R)) + R' + 0. Without the sharing
    /// of zero, the product's shares would reveal M. Each layer is single-use.</summary>
    /// <param name="masked">Z; it is wiped.</param>
    public ulong[] Pass(int layer, ulong[] masked)
    {
        var (shares, blockElements) = (_layers[layer], _rules.Side * _rules.SlotElements);
        var output = new ulong[masked.Length];
        F61.AddTo(masked, shares.Masks, F61.P - 1);
        for (var block = 0; block < _rules.Side; block++)
        {
            Multiply(shares.Matrices.AsSpan(block * _rules.Slots), masked.AsSpan(block * blockElements, blockElements),
                output.AsSpan(block * _rules.SlotElements), blockElements);
        }
        F61.AddTo(output, shares.Zeros);
        if (layer + 1 < _layers.Length)
            F61.AddTo(output, _layers[layer + 1].Masks);
        F61.Wipe(masked);
        shares.Wipe();
        return output;
    }

    /// <summary>Multiplies a k by k matrix with k rows, column by column, so that it can work in place.</summary>
    /// <param name="stride">The distance between rows of the product.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void Multiply(ReadOnlySpan<ulong> matrix, ReadOnlySpan<ulong> rows, Span<ulong> product, int stride)
    {
        var (side, width) = (_rules.Side, rows.Length / _rules.Side);
        Span<ulong> column = stackalloc ulong[side];
        for (var x = 0; x < width; x++)
        {
            for (var y = 0; y < side; y++)
                column[y] = rows[y * width + x];
            for (var y = 0; y < side; y++)
                product[y * stride + x] = F61.Dot(column, matrix.Slice(y * side, side));
        }
    }
}
