namespace QuilActors.Protocols.Vdf;

/// <summary>Performance options of a prover. They never change the proof's bytes.</summary>
/// <param name="Width">k: checkpoint stride and digit width, 1 to 16; null for the cheapest.</param>
/// <param name="Workers">p: the number of shares, and so of threads, that compute the proof, 1 to 64.</param>
/// <param name="FormsBytesMax">A run whose stride forms need more keeps in memory only those that its owner has not
/// stored.</param>
sealed record ProverOptions(
    int? Width = null, int Workers = 1, long FormsBytesMax = ProverOptions.FormsBytesDefault)
{
    public const long FormsBytesDefault = 64L << 20;

    public const int WorkersMax = 64;

    /// <summary>The k with the fewest compositions per worker: ceil(T / (k p)) + 2^k.</summary>
    public static int CheapestWidth(uint difficulty, int workers = 1)
    {
        var best = 1;
        for (var k = 2; k <= ProofDigits.WidthMax; k++)
            if (Compositions(difficulty, k, workers) < Compositions(difficulty, best, workers))
                best = k;
        return best;
    }

    static long Compositions(uint difficulty, long width, long workers)
        => (difficulty + width * workers - 1) / (width * workers) + (1L << (int)width);
}
