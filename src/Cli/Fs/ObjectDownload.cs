using System.Security.Cryptography;
using QuilActors.Crypto.Files;

namespace QuilActors.Cli.Fs;

/// <summary>Writes an object to a temporary file first, so that a failed download damages no existing file.</summary>
sealed record ObjectDownload(AdminClient Admin, RemotePath Source, string Target)
{
    const string PartialPrefix = ".quil-", PartialSuffix = ".part";
    const int RandomChars = 16;

    public string? Version { get; init; }

    public bool MayReplace { get; init; } = true;

    /// <summary>The time to give the file; null for the present.</summary>
    public DateTime? Modified { get; init; }

    /// <summary>Receives the number of bytes so far.</summary>
    public Action<long>? OnReceived { get; init; }

    public static bool IsPartial(string path) => Path.GetFileName(path.AsSpan()) is var name
        && name.Length == PartialPrefix.Length + RandomChars + PartialSuffix.Length
        && name.StartsWith(PartialPrefix) && name.EndsWith(PartialSuffix);

    /// <summary>Deletes the temporary file of a download that was killed. A running one has it locked.</summary>
    public static void DeleteAbandoned(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.None).Dispose();
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is in use, or gone.
        }
    }

    /// <exception cref="HttpIOException">The transfer was interrupted.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        var temporary = Path.Join(Path.GetDirectoryName(Target),
            PartialPrefix + RandomNumberGenerator.GetHexString(RandomChars, lowercase: true) + PartialSuffix);
        var file = new FileStream(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            await using (file)
            {
                // A private file must not become readable.
                if (!OperatingSystem.IsWindows() && FileStatus.Of(Target) is { Kind: FileKind.File } old)
                    File.SetUnixFileMode(file.SafeFileHandle, old.Permissions);
                await Admin.DownloadAsync(Source.ObjectRoute(ObjectRoutes.Get, Version), file, OnReceived, cancel);
                if (Modified is { } time)
                    File.SetLastWriteTimeUtc(file.SafeFileHandle, time);
            }
            File.Move(temporary, Target, MayReplace);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }
}
