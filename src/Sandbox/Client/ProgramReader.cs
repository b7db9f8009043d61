using System.Collections.Concurrent;

namespace QuilActors.Sandbox;

/// <summary>Collects the files of a program for the runner.</summary>
sealed class ProgramReader(Func<AppFile, CancellationToken, Task<byte[]>> readFile)
{
    const int ParallelReads = 8;

    static readonly TimeSpan FileTimeMax = TimeSpan.FromMinutes(1);

    /// <param name="unstored">Content by SHA-256.</param>
    /// <exception cref="Refusal">The code is incomplete, too large or cannot be read.</exception>
    public async Task<ProgramSource> ReadAsync(AppProgram program, IReadOnlyDictionary<string, byte[]>? unstored)
    {
        var contents = new ConcurrentDictionary<string, byte[]>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelReads };
        await Parallel.ForEachAsync(FilesOf(program.Manifest), options, async (file, cancel)
            => contents[file.Path] = unstored?.GetValueOrDefault(file.Sha256) ?? await ReadAsync(file, cancel));
        return ProgramSource.Of(program, new(contents));
    }

    static AppFile[] FilesOf(AppManifest manifest)
    {
        AppFile[] files = [.. manifest.Code.Where(file => manifest.IsJavaScript || file.Path == manifest.Main)];
        if (!files.Any(file => file.Path == manifest.Main))
            throw new Refusal(IGuestRunner.InvalidCode, $"the main file '{manifest.Main}' is not part of the app");
        return files.Sum(file => file.Size) <= AppLimits.CodeBytesMax
            ? files
            : throw new Refusal(IGuestRunner.InvalidCode, $"the code exceeds {AppLimits.CodeBytesMax >> 20} MiB");
    }

    async Task<byte[]> ReadAsync(AppFile file, CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(FileTimeMax);
        try
        {
            return await readFile(file, timeout.Token).WaitAsync(timeout.Token);
        }
        catch (Exception fault)
        {
            var reason = timeout.IsCancellationRequested ? "storage did not respond in time" : fault.Message;
            throw new Refusal(Refusal.Unavailable, $"{file.Path} could not be read: {reason}");
        }
    }
}
