namespace QuilActors.Storage.Journal;

/// <summary>An exclusive lock file next to the journal, which the kernel releases however the process ends. SQLite's
/// own locks would admit a second writer between commits.</summary>
sealed class JournalLock : IDisposable
{
    readonly FileStream _file;

    JournalLock(FileStream file) => _file = file;

    /// <exception cref="JournalInUseException">Another process has it.</exception>
    /// <exception cref="JournalFaultException">The folder cannot be written.</exception>
    public static JournalLock Take(string journal)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(journal)!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new JournalFaultException(journal, $"cannot create its folder ({e.Message})", "check the path", e);
        }
        try
        {
            return new JournalLock(new FileStream(
                journal + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (UnauthorizedAccessException e)
        {
            throw new JournalFaultException(journal, "its folder cannot be written", "check owner and permissions", e);
        }
        catch (IOException e)
        {
            throw new JournalInUseException(journal, e);
        }
    }

    public void Dispose() => _file.Dispose();
}
