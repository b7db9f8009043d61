using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace QuilActors.Storage.Journal;

/// <summary>The integrity check of a SQLite journal that was not closed cleanly. It reads every page, so a node with
/// peers defers it for a large file. A marker file keeps it due until it has passed. A failure empties the marker,
/// which works on a full disk too.</summary>
/// <param name="journal">The journal's path. It must not be open yet.</param>
sealed partial class CrashCheck(string journal)
{
    public const string MarkerSuffix = ".unchecked";

    /// <summary>A file of this size is checked within a fraction of a second.</summary>
    public const long QuickBytesMax = 16 << 20;

    readonly FileInfo _marker = new(journal + MarkerSuffix);

    /// <summary>SQLite removes the write-ahead log when the last connection is closed.</summary>
    public bool IsDue { get; private set; } = File.Exists(journal + "-wal") || File.Exists(journal + MarkerSuffix);

    /// <summary>SQLite reports a page that it could not read as a finding, and only in words.</summary>
    [GeneratedRegex(@"unable to get the page\. error code=([0-9]{1,9})|failed to get page")]
    static partial Regex UnreadPage { get; }

    /// <summary>Runs the check if it is due, unless the file is larger than the limit and has not failed one.</summary>
    /// <exception cref="JournalCorruptException">The file is damaged.</exception>
    public void RunOrDefer(SqliteConnection connection, long bytesMax)
    {
        var hasFailed = _marker is { Exists: true, Length: 0 };
        if (IsDue && (hasFailed || new FileInfo(journal).Length <= bytesMax || !TryMark("deferred\n")))
            Run(connection, CancellationToken.None);
    }

    /// <summary>Checks a snapshot of the file, while other connections may write.</summary>
    /// <exception cref="JournalCorruptException">The file is damaged.</exception>
    public void Run(SqliteConnection connection, CancellationToken cancel)
    {
        raw.sqlite3_progress_handler(connection.Handle, 1000, _ => cancel.IsCancellationRequested ? 1 : 0, null);
        try
        {
            RequireIntact(connection, journal);
        }
        catch (Exception e) when (e is SqliteException or JournalFaultException)
        {
            cancel.ThrowIfCancellationRequested();
            TryMark("");
            throw;
        }
        finally
        {
            raw.sqlite3_progress_handler(connection.Handle, 0, null, null);
        }
        IsDue = false;
        Try(_marker.Delete);
    }

    /// <exception cref="JournalCorruptException">The file is damaged.</exception>
    public static void RequireIntact(SqliteConnection connection, string file)
    {
        if (SqliteSchema.Scalar(connection, "PRAGMA quick_check(1)") is var found and not "ok")
            throw FaultOf(file, (found as string)?.ReplaceLineEndings(" ") ?? "the check gave no answer");
    }

    public static JournalFaultException FaultOf(string file, string finding)
        => UnreadPage.Match(finding) is { Success: true, Groups: [_, var code] }
            && (!code.Success || (int.Parse(code.Value, CultureInfo.InvariantCulture) & 0xff) != raw.SQLITE_CORRUPT)
            ? Unreadable(file, finding) : new JournalCorruptException(file, finding);

    /// <summary>SQLite reports some errors of the disk as corruption, so this reads the file without it. No connection
    /// of this process may be open, since closing a file ends all its locks.</summary>
    /// <exception cref="JournalFaultException">The disk does not return all of the file.</exception>
    public static void RequireReadable(string file)
    {
        try
        {
            using var content = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            content.CopyTo(Stream.Null);
        }
        catch (IOException e)
        {
            throw Unreadable(file, e.Message);
        }
    }

    static JournalFaultException Unreadable(string file, string detail) => new(file,
        $"the journal could not be read ({detail})", "it may be intact, so keep it, check the disk, and try again");

    bool TryMark(string content) => Try(() => File.WriteAllText(_marker.FullName, content));

    static bool Try(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
