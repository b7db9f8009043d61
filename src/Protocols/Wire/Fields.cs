namespace QuilActors.Protocols.Wire;

/// <summary>Canonical encoding of values that may be secret. The buffer is wiped before it is reused.</summary>
static class Fields
{
    public static byte[] Join(Action<CanonicalWriter> write)
    {
        var buffer = Scratch.Rent();
        write(new CanonicalWriter(buffer));
        var bytes = buffer.WrittenSpan.ToArray();
        buffer.Clear();
        Scratch.Return(buffer);
        return bytes;
    }

    /// <summary>Reads what this node stored itself.</summary>
    /// <exception cref="InvalidDataException">The data is malformed.</exception>
    public static T Split<T>(ReadOnlySpan<byte> stored, CanonicalRead<T> read)
    {
        var reader = new CanonicalReader(stored);
        var value = read(ref reader);
        return reader.Complete ? value : throw new InvalidDataException($"a stored {typeof(T).Name} cannot be read");
    }

    /// <summary>Fails the reader unless the next byte is this version.</summary>
    public static void Version(this ref CanonicalReader reader, byte version)
    {
        if (reader.U8() != version)
            reader.Fail();
    }
}
