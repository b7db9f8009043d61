using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Reads the modules and shared files of commands, and keeps the latest shared files. Thread-safe.</summary>
sealed class CommandFiles(IAppObjects objects)
{
    const int KeptMax = 2;

    volatile (AppFile Packed, TaskFile[] Files)[] _kept = [];

    public async Task<byte[]> ReadAsync(AppFile file, CancellationToken cancel)
    {
        var (key, content) = (AppNames.FilePrefix + file.Sha256, new byte[file.Size]);
        var found = await objects.GetAsync(
            IAppObjects.Root, AppNames.Bucket, key, content.Length, cancel, allocate: _ => content);
        return found is not null ? content
            : throw new Refusal(PartRun.Changed, $"the stored copy of {file.Path} is missing; run the job again");
    }

    public async Task<TaskFile[]> ReadSharedAsync(CommandSpec command, CancellationToken cancel)
    {
        if (command.Shared is not { } packed)
            return [];
        if (Array.Find(_kept, one => one.Packed == packed).Files is { } kept)
            return kept;
        var files = SharedFiles.Unpack(await ReadAsync(packed, cancel));
        _kept = [(packed, files), .. _kept.Where(one => one.Packed != packed).Take(KeptMax - 1)];
        return files;
    }

    public void Clear() => _kept = [];
}
