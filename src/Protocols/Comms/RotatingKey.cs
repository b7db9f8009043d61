using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms;

/// <summary>A key for one purpose, derived from each of a growing list of secrets. It encrypts under the newest and
/// decrypts by trying them all, so a box need not name its key. Thread-safe.</summary>
/// <param name="secrets">Oldest first.</param>
sealed class RotatingKey(Func<IReadOnlyList<ReadOnlyMemory<byte>>> secrets, Func<ReadOnlyMemory<byte>, byte[]> derive)
{
    volatile byte[][] _derived = [];

    public byte[] Newest => Derived()[^1];

    public static RotatingKey Fixed(ReadOnlyMemory<byte> key) => new(() => [key], static same => same.ToArray());

    /// <inheritdoc cref="Seal.Wrap"/>
    public byte[] Wrap(ReadOnlySpan<byte> plain, ReadOnlySpan<byte> place, Entropy entropy)
        => Seal.Wrap(Newest, plain, place, entropy);

    /// <inheritdoc cref="Seal.Unwrap"/>
    public byte[]? Unwrap(ReadOnlySpan<byte> box, ReadOnlySpan<byte> place)
    {
        var keys = Derived();
        for (var at = keys.Length - 1; at >= 0; at--)
        {
            if (Seal.Unwrap(keys[at], box, place) is { } plain)
                return plain;
        }
        return null;
    }

    byte[][] Derived()
    {
        var (all, derived) = (secrets(), _derived);
        return derived.Length >= all.Count ? derived : _derived = [.. all.Select(derive)];
    }
}
