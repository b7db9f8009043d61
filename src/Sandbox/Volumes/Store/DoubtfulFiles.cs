namespace QuilActors.Sandbox.Volumes;

/// <summary>Finds the files that a rescue cannot vouch for. A log has one checksum for each batch, so those are all
/// files that a batch has written if its checksum is off by another amount than before. Not thread-safe.</summary>
sealed class DoubtfulFiles(VolumeStore store)
{
    readonly HashSet<Inode> _written = [], _doubtful = [];

    public void OnWritten(Inode inode) => _written.Add(inode);

    /// <summary>Judges the files that were written since the last call.</summary>
    public void Judge(bool areInDoubt)
    {
        if (areInDoubt)
            _doubtful.UnionWith(_written);
        _written.Clear();
    }

    /// <summary>Those that still exist.</summary>
    public HashSet<Inode> Find() => [.. _doubtful.Where(one => store.Find(one.Id) == one)];
}
