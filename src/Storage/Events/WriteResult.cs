namespace QuilActors.Storage.Events;

/// <summary>The outcome of one <see cref="StoredWrite"/>.</summary>
enum WriteOutcome
{
    /// <summary>Committed with the requested durability.</summary>
    Stored,

    /// <summary>Refused before the commit (too large or not serializable). Not stored; the writer continues.</summary>
    Rejected,

    /// <summary>The commit failed and may or may not be stored. The writer stops.</summary>
    Failed,

    /// <summary>The writer is not the owner: its lease epoch is stale or the sequence number is taken. Not stored; the
    /// writer stops.</summary>
    Fenced,
}

/// <summary>The answer to one <see cref="StoredWrite"/>.</summary>
/// <param name="Outcome">What became of it.</param>
/// <param name="Error">Why, for every outcome but <see cref="WriteOutcome.Stored"/>: names store, operation,
/// persistence id.</param>
readonly record struct WriteResult(WriteOutcome Outcome, string? Error = null)
{
    /// <summary>A successful result.</summary>
    public static WriteResult Stored => new(WriteOutcome.Stored);

    /// <summary>A <see cref="WriteOutcome.Rejected"/> with its reason.</summary>
    public static WriteResult Rejected(string error) => new(WriteOutcome.Rejected, error);

    /// <summary>A <see cref="WriteOutcome.Failed"/> with its reason.</summary>
    public static WriteResult Failed(string error) => new(WriteOutcome.Failed, error);

    /// <summary>A <see cref="WriteOutcome.Fenced"/> with its reason.</summary>
    public static WriteResult Fenced(string error) => new(WriteOutcome.Fenced, error);
}
