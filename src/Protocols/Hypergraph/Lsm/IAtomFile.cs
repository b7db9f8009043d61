namespace QuilActors.Protocols.Hypergraph;

/// <summary>An immutable file of the LSM tree. It exists as long as this object is referenced, and any thread may read
/// it.</summary>
interface IAtomFile
{
    /// <summary>The file's sequence number; newer files have higher ones.</summary>
    long Number { get; }

    long Length { get; }

    /// <exception cref="InvalidDataException">The bytes cannot be read.</exception>
    void Read(long offset, Span<byte> bytes);

    /// <summary>Reports that the file is corrupt.</summary>
    /// <returns>The exception for the caller to throw.</returns>
    InvalidDataException Damaged();
}

/// <summary>The append-only writer of an LSM file.</summary>
interface IAtomOutput
{
    /// <summary>It can be read once the output is complete.</summary>
    IAtomFile File { get; }

    /// <returns>The offset of the appended bytes.</returns>
    long Append(ReadOnlySpan<byte> bytes);

    void Complete();
}
