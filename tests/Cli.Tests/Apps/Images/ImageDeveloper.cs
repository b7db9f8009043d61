using System.Text;
using System.Text.Json;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>A developer with an empty home. Each import is a command of its own.</summary>
sealed class ImageDeveloper : IDisposable
{
    public ImageDeveloper() => Variables = new() { ["HOME"] = Home, ["PATH"] = Home };

    public string Home { get; } = Directory.CreateTempSubdirectory("quil-image-user-").FullName;

    public Dictionary<string, string> Variables { get; }

    /// <summary>Of the last import.</summary>
    public string Log { get; private set; } = "";

    public static string Basic(string password) => Convert.ToBase64String(Encoding.UTF8.GetBytes($"ann:{password}"));

    public static List<ArchiveEntry> FilesOf(ImportedImage image)
    {
        using var archive = File.OpenRead(image.Files[^1]);
        return [.. ArchiveEntry.ReadAll(archive)];
    }

    public async Task<ImportedImage> ImportAsync(ImageSource source, string platform = "linux-x64")
    {
        Log = "";
        using var importer = new ImageImporter(Variables.GetValueOrDefault, platform, line => Log += $"{line}\n")
        { Backoff = TimeSpan.Zero };
        return await importer.ImportAsync(source, default);
    }

    public Task<ImportedImage> PullAsync(string name, string platform = "linux-x64")
        => ImportAsync(new ImageSource.Registry(name), platform);

    public async Task AssertRefusedAsync(string name, int exit, string reason, string platform = "linux-x64")
    {
        var refusal = await Assert.ThrowsAsync<CliException>(() => PullAsync(name, platform));
        Assert.True(refusal.Message.Contains(reason, StringComparison.Ordinal), refusal.Message);
        Assert.Equal(exit, refusal.ExitCode);
    }

    public void LogIn(string key, string password) => Write(".docker/config.json", JsonSerializer.Serialize(
        new { auths = new Dictionary<string, object> { [key] = new { auth = Basic(password) } } }));

    public string Write(string name, string text)
    {
        var file = new FileInfo(Path.Join(Home, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
        if (!OperatingSystem.IsWindows())
            file.UnixFileMode = FileTree.OwnerOnly;
        return file.FullName;
    }

    public void Dispose() => FileTree.Delete(Home);
}
