namespace QuilActors.Protocols.Hypergraph.Shelves;

/// <summary>Bytes that never change, somewhere outside memory. They are there while anybody has this object, and any
/// thread may read them.</summary>
public interface IAtomFile
{
    /// <summary>Higher for one that was begun later.</summary>
    long Number { get; }

    long Length { get; }

    /// <exception cref="InvalidDataException">They cannot be read.</exception>
    void Read(long offset, Span<byte> bytes);

    /// <summary>Its bytes are not those that were written.</summary>
    /// <returns>What the reader throws.</returns>
    InvalidDataException Damaged();
}

/// <summary>A file while it is written.</summary>
public interface IAtomOutput
{
    /// <summary>It can be read once the output is complete.</summary>
    IAtomFile File { get; }

    /// <returns>Where they begin.</returns>
    long Append(ReadOnlySpan<byte> bytes);

    void Complete();
}
