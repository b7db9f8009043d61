namespace QuilActors.Protocols.Comms.Mix;

/// <summary>A random linear hash of many elements. Fingerprints of shares are shares of the fingerprint, so one check
/// covers all elements. An adversary who does not know the map hides a change with probability rows / p.</summary>
sealed class Fingerprint(SeedStream chance)
{
    const int RowElements = 960;

    readonly ulong[] _row = chance.Elements(RowElements);
    readonly ulong _step = chance.Elements(1)[0];

    public ulong Of(ReadOnlySpan<ulong> values)
    {
        var print = 0UL;
        for (var start = 0; start < values.Length; start += RowElements)
        {
            var row = values.Slice(start, Math.Min(RowElements, values.Length - start));
            print = F61.Add(F61.Multiply(print, _step), F61.Dot(row, _row));
        }
        return print;
    }
}
