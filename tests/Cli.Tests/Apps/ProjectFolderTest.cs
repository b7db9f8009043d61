using System.Text;
using QuilActors.Cli.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Base class of the tests that look at a process app's folder, without a node.</summary>
public abstract class ProjectFolderTest : IAsyncLifetime
{
    protected string Folder { get; } = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return Task.CompletedTask;
    }

    /// <param name="files">Each is a path, optionally followed by <c>|</c> and its text.</param>
    protected void Write(params string[] files)
    {
        foreach (var parts in files.Select(file => file.Split('|', 2)))
            Write(parts[0], Encoding.UTF8.GetBytes(parts.ElementAtOrDefault(1) ?? ""));
    }

    protected void Write(string path, byte[] content)
    {
        var file = new FileInfo(Path.Combine(Folder, path));
        file.Directory!.Create();
        File.WriteAllBytes(file.FullName, content);
    }

    private protected ProcessProject Load(DeployFlags? flags = null) => ProcessProject.Load(Folder, flags ?? new())!;
}
