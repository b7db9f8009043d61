namespace QuilActors.Protocols.BlossomSub;

/// <summary>A direct-mapped cache of parsed keys, so that most messages skip validating and slicing theirs. A hostile
/// peer can only cause evictions.</summary>
sealed class KeyCache
{
    const int Places = 64;

    readonly Key?[] _places = new Key?[Places];

    /// <summary>As <see cref="Key.TryCreate"/>.</summary>
    public bool TryGet(KeyFamily family, ReadOnlySpan<byte> bytes, out Key key)
    {
        ref var place = ref _places[PlaceOf(bytes)];
        if (place is { } known && known.Family == family && known.Bytes.Span.SequenceEqual(bytes))
        {
            key = known;
            return true;
        }
        if (!Key.TryCreate(family, bytes, out key))
            return false;
        place = key;
        return true;
    }

    static int PlaceOf(ReadOnlySpan<byte> bytes)
    {
        var hash = new HashCode();
        hash.AddBytes(bytes);
        return (int)((uint)hash.ToHashCode() % Places);
    }
}
