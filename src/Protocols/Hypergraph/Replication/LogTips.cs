using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>A version vector with the hash of each author's last batch, so that it tells the branches of a forked log
/// apart.</summary>
sealed record LogTips(IReadOnlyList<LogEnd> Ends)
{
    public static readonly LogTips Empty = new([]);

    public VersionVector Versions => field ??= VersionVector.Of(Ends.Select(static end => (end.Author, end.Sequence)));

    /// <summary>Of two branches the longer one wins, and of two equally long ones that with the greater hash. Version
    /// vectors therefore never shrink, which the chain's shard entries require.</summary>
    public static bool Beats(LogEnd one, LogEnd other)
        => one.Sequence != other.Sequence ? one.Sequence > other.Sequence : one.Hash > other.Hash;

    /// <summary>The sequence number is 0 for an author without batches.</summary>
    public LogEnd Of(Bytes32 author)
        => Ends.FirstOrDefault(end => end.Author == author, new LogEnd(author, 0, Bytes32.Zero));

    /// <summary>Some log has the same length in both, and different batches.</summary>
    public bool Contradicts(LogTips other)
        => Ends.Any(end => other.Of(end.Author) is var same && same.Sequence == end.Sequence && same.Hash != end.Hash);

    public void Write(CanonicalWriter writer) => LogEnd.WriteAll(writer, Ends);

    public static LogTips Read(ref CanonicalReader reader) => new(LogEnd.ReadAll(ref reader));
}
