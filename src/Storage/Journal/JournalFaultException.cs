using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Journal;

/// <summary>A journal storage error. Its one-line message names the journal, the cause and the remedy.</summary>
/// <param name="journal">Its file or server.</param>
/// <param name="cause">What is wrong.</param>
/// <param name="mend">The remedy for the operator, if one is known.</param>
/// <param name="inner">The database's error.</param>
class JournalFaultException(string journal, string cause, string? mend = null, Exception? inner = null)
    : Exception(mend is null ? $"{journal}: {cause}" : $"{journal}: {cause}; {mend}", inner), IStoreFault
{
    /// <summary>The journal's file or server, and what is wrong.</summary>
    public string Cause { get; } = $"{journal}: {cause}";

    /// <summary>The remedy for the operator, if one is known.</summary>
    public string? Mend { get; } = mend;

    /// <summary>Whether the server is temporarily unavailable: stopped, starting or unreachable.</summary>
    public bool IsAway { get; init; }

    bool IStoreFault.IsDamage => this is JournalCorruptException;
}

/// <summary>The disk is full; nothing of the failed commit is stored.</summary>
sealed class JournalFullException(string file, Exception? inner = null)
    : JournalFaultException(file, "the disk is full", "free some space on it, then restart the node", inner);

/// <summary>Another process has the journal open.</summary>
sealed class JournalInUseException(string file, Exception? inner = null)
    : JournalFaultException(file, "the data directory is in use by another process",
        "stop that process or give this node its own directory", inner);

/// <summary>The file is damaged or is not a journal.</summary>
sealed class JournalCorruptException(string file, string detail, Exception? inner = null)
    : JournalFaultException(file, $"the journal is damaged ({detail})", Remedy, inner)
{
    internal const string Remedy = "stop the node, keep its node.key and move the whole data folder away; then restore "
        + "it from a backup (`quil backup restore BACKUP --node NAME`), or, if the other members are intact, start it "
        + "empty to copy from them (docs/operations/recovery.md)";
}
