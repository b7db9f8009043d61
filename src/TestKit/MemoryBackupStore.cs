using QuilActors.Storage.Ports;

namespace QuilActors.TestKit;

/// <summary>A bucket in memory. Its tags do not change when a test damages a file.</summary>
sealed class MemoryBackupStore : IBackupStore
{
    public SortedDictionary<string, byte[]> Files { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Runs before each request, such as <c>PUT name</c>, and may delay or fail it.</summary>
    public Func<string, Task>? Before { get; set; }

    public string[] NamesIn(string folder)
        => [.. Files.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))];

    /// <summary>A client whose requests end with its node.</summary>
    public MemoryBackupStore Until(Func<bool> hasEnded) => new()
    {
        Files = Files,
        Before = async request =>
        {
            await BeginAsync(request);
            if (hasEnded())
                await new TaskCompletionSource().Task;
        },
    };

    public async Task PutAsync(string name, byte[] content)
    {
        await BeginAsync($"PUT {name}");
        Files[name] = [.. content];
    }

    public async Task<byte[]?> GetAsync(string name, int bytesMax)
    {
        await BeginAsync($"{(bytesMax < IBackupStore.FileBytesMax ? "RANGE" : "GET")} {name}");
        return Files.TryGetValue(name, out var content) ? content[..Math.Min(content.Length, bytesMax)] : null;
    }

    public async Task<List<TargetFile>> ListAsync(string folder)
    {
        await BeginAsync($"LIST {folder}");
        return [.. NamesIn(folder).Select(name => new TargetFile(name, Files[name].Length, "tag"))];
    }

    public async Task DeleteAsync(string name)
    {
        await BeginAsync($"DELETE {name}");
        Files.Remove(name);
    }

    public void Dispose()
    {
    }

    Task BeginAsync(string request) => Before?.Invoke(request) ?? Task.CompletedTask;
}
