namespace QuilActors.Tests.Shared;

/// <summary>Reproducible pseudo-random bytes, for test keys.</summary>
sealed class SeededBytes(int seed)
{
    readonly Random _random = new(seed);

    public byte[] Next(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}
