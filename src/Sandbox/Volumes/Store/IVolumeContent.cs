namespace QuilActors.Sandbox.Volumes;

/// <summary>A sparse file for each inode that has a block other than zeros. Changes are in whole blocks.</summary>
interface IVolumeContent
{
    bool Has(long inode);

    void Create(long inode);

    /// <summary>Holes, and all beyond the end, read as zeros.</summary>
    void Read(long inode, long offset, Span<byte> bytes);

    /// <returns>False if that would wait for the disk.</returns>
    bool TryReadCached(long inode, long offset, Span<byte> bytes)
    {
        Read(inode, offset, bytes);
        return true;
    }

    /// <returns>The first offset from this one that may hold data; null if there is none.</returns>
    long? NextData(long inode, long offset);

    void Write(long inode, long offset, ReadOnlySpan<byte> blocks);

    void PunchHole(long inode, long offset, int length);

    void Delete(long inode);

    /// <summary>Precedes a change that no replay would repeat: an extent is fetched or evicted.</summary>
    void BeforeCacheChange()
    {
    }
}
