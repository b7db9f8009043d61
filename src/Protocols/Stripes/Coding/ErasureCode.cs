using System.Globalization;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Stripes;

/// <summary>A code of <paramref name="N"/> pieces, any <paramref name="K"/> of which restore the data.</summary>
readonly record struct ErasureCode(int K, int N)
{
    public const int PiecesMax = 64;

    /// <summary>Shorter pieces of different stripes could be equal, and would then share a name.</summary>
    public const int PieceBytesMin = 32;

    public const int PieceBytesMax = PieceEntry.BytesMax;

    public const string Rule = "a code is K/N with 1 <= K < N <= 64, such as 4/6: any K of N pieces restore the data";

    /// <summary>For a network of one member that holds its own pieces. It needs level 9.</summary>
    public static ErasureCode Single => new(1, 1);

    public bool IsValid => (K >= 1 && K < N && N <= PiecesMax) || this == Single;

    /// <summary>The most pieces of a stripe in one zone.</summary>
    public int ZonePiecesMax => Math.Max(1, Parity);

    /// <summary>How many pieces may be lost.</summary>
    public int Parity => N - K;

    /// <summary>The bytes of blocks in a full stripe.</summary>
    public int StripeBytesMax => K * PieceBytesMax;

    /// <summary>Reads <c>4/6</c>, or the same code as data plus parity, <c>4+2</c>.</summary>
    public static bool TryParse(string? text, out ErasureCode code)
    {
        code = text?.Split('/', '+') is [var first, var second]
            && byte.TryParse(first, CultureInfo.InvariantCulture, out var k)
            && byte.TryParse(second, CultureInfo.InvariantCulture, out var other)
            ? new ErasureCode(k, text.Contains('+', StringComparison.Ordinal) ? k + other : other)
            : default;
        return code.IsValid;
    }

    /// <summary>The length of each piece of a stripe whose blocks have this size in total.</summary>
    public int PieceLength(long dataBytes) => Math.Max(PieceBytesMin, (int)((dataBytes + K - 1) / K));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{K}/{N}");
}
