namespace QuilActors.Protocols.Hypergraph;

/// <summary>An LSM flush: writes the atoms and batches that a replica had in memory at one moment to files. The replica
/// keeps running, and installs the result with <see cref="ShardReplica.Adopt"/>.</summary>
sealed class LsmFlush
{
    readonly ISchemaRules _rules;
    readonly (LoggedBatch Logged, long Offset)[] _batches;
    IAtomFile? _batchFile;

    internal LsmFlush(ShardSnapshot past, AtomMap atoms, IEnumerable<LoggedBatch> batches, ISchemaRules rules)
    {
        (Past, Before, _rules) = (past, atoms, rules);
        _batches = [.. batches.Select(static logged => (logged, 0L))];
    }

    /// <summary>The snapshot header at the start of the flush: the log ends, without ops.</summary>
    public ShardSnapshot Past { get; }

    /// <summary>The file-backed map; null until it is written.</summary>
    public AtomMap? After { get; private set; }

    internal AtomMap Before { get; }

    /// <summary>Writes the files. May run on any thread.</summary>
    /// <param name="create">Creates a file.</param>
    public void Write(Func<IAtomOutput> create)
    {
        if (_batches.Length > 0)
        {
            // Batches get a separate file because they become obsolete sooner than atoms.
            var output = create();
            foreach (ref var batch in _batches.AsSpan())
                batch.Offset = output.Append(batch.Logged.Bytes.Span);
            output.Complete();
            _batchFile = output.File;
        }
        After = LsmWriter.Write(Before, _rules, create());
    }

    internal void MoveBatches()
    {
        foreach (var (logged, offset) in _batches)
            logged.MoveTo(_batchFile!, offset);
    }
}
