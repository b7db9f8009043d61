using QuilActors.Crypto.Files;

namespace QuilActors.Host.Tests.Apps;

public sealed class SharedFileTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [SqliteFact]
    public void Reads_and_writes_go_to_their_offsets()
    {
        File.WriteAllText($"{_folder}/a", "abcdef");
        using var file = new SharedFile($"{_folder}/a");
        var read = new byte[3];

        RandomAccess.Write(file.Handle, "X"u8, 4);
        RandomAccess.Read(file.Handle, read, 3);

        Assert.Equal("dXf"u8, read);
    }
}
