namespace QuilActors.Sandbox.Tests;

public sealed class MachineRuntimesTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_folder_that_cannot_be_reached_counts_as_absent()
    {
        // Unlike a missing permission, a loop of links also stops root.
        var link = File.CreateSymbolicLink($"{_folder}/loop", "loop");
        var runtimes = await MachineRuntimes.FindAsync($"{link.FullName}/bin", default);
        Assert.True(runtimes.IsCurrent);
        link.Delete();
        Directory.CreateDirectory($"{link.FullName}/bin");
        Assert.False(runtimes.IsCurrent);
    }
}
