namespace QuilActors.Protocols.Hypergraph.Shelves;

/// <summary>What a replica had in memory at one moment, on its way into files. The replica goes on meanwhile, and takes
/// the result by <see cref="ShardReplica.Adopt"/>.</summary>
public sealed class Shelving
{
    readonly ISchemaRules _rules;
    readonly (LoggedBatch Logged, long Offset)[] _batches;
    IAtomFile? _batchFile;

    internal Shelving(ShardPast past, AtomMap atoms, IEnumerable<LoggedBatch> batches, ISchemaRules rules)
    {
        (Past, Before, _rules) = (past, atoms, rules);
        _batches = [.. batches.Select(static logged => (logged, 0L))];
    }

    /// <summary>Where the logs ended, without ops.</summary>
    public ShardPast Past { get; }

    /// <summary>The atoms, once they are written.</summary>
    public AtomMap? After { get; private set; }

    internal AtomMap Before { get; }

    /// <summary>On any thread.</summary>
    /// <param name="create">Begins a file.</param>
    public void Write(Func<IAtomOutput> create)
    {
        if (_batches.Length > 0)
        {
            // A file of their own: they are needed for a shorter time.
            var output = create();
            foreach (ref var batch in _batches.AsSpan())
                batch.Offset = output.Append(batch.Logged.Bytes.Span);
            output.Complete();
            _batchFile = output.File;
        }
        After = ShelfWriter.Write(Before, _rules, create());
    }

    internal void MoveBatches()
    {
        foreach (var (logged, offset) in _batches)
            logged.MoveTo(_batchFile!, offset);
    }
}
