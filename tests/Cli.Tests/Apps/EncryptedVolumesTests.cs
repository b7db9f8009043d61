using QuilActors.Host.Apps;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Cli.Tests.Apps;

public sealed class EncryptedVolumesTests : IDisposable
{
    static readonly byte[] Content = [.. new byte[600_000], .. "a secret"u8];

    readonly string _root = Directory.CreateTempSubdirectory("quil-volumes-").FullName;
    readonly List<string> _warnings = [];
    long _spareBytes = long.MaxValue;

    string Folder => $"{_root}/volumes/1";

    EncryptedVolumes Volumes => new(new(new byte[32]), () => _spareBytes, _warnings.Add) { DiskFaults = Faults };

    DiskFaults Faults { get; } = new();

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [ProcessFact(FilesApp.Needs)]
    public void Dirty_content_stays_plain_until_it_fits_and_then_comes_back_from_one_encrypted_file()
    {
        var checkpoint = Save();
        _spareBytes = 0;
        Volumes.EncryptAll($"{_root}/volumes");
        Assert.Contains("stays in plain text", Assert.Single(_warnings));

        _spareBytes = long.MaxValue;
        Volumes.EncryptAll($"{_root}/volumes");
        Volumes.EncryptAll($"{_root}/volumes");
        var stored = File.ReadAllBytes(Assert.Single(Directory.GetFileSystemEntries(Folder)));
        Assert.Equal(-1, stored.AsSpan().IndexOf("secret"u8));

        Volumes.Decrypt(Folder);
        var copy = new LocalCopy(Folder, isLogged: false);
        Assert.Equal(checkpoint, copy.Resume());
        var tree = new VolumeTree(copy.Files);
        Assert.Equal(Content, tree.Read(tree.Find(["file"])!).SelectMany(part => part.ToArray()).ToArray());
    }

    [ProcessFact(FilesApp.Needs)]
    [Trait("wrong-bit", "Encrypted copies")]
    public void A_cut_file_or_a_wrong_bit_leaves_an_empty_copy()
    {
        Save();
        Volumes.EncryptAll($"{_root}/volumes");
        var stored = File.ReadAllBytes($"{Folder}/encrypted");
        foreach (var damaged in (byte[][])[stored[..^1], Flip(0), Flip(stored.Length / 2), Flip(stored.Length - 1)])
        {
            File.WriteAllBytes($"{Folder}/encrypted", damaged);
            var before = Faults.Found.Count;

            Volumes.Decrypt(Folder);

            Assert.Empty(Directory.GetFileSystemEntries(Folder));
            Assert.Equal(before + 1, Faults.Found.Count);
        }

        byte[] Flip(int at) => [.. stored[..at], (byte)(stored[at] ^ 1), .. stored[(at + 1)..]];
    }

    [ProcessFact(FilesApp.Needs)]
    public void The_content_of_a_crashed_copy_outlives_a_start_and_a_stop()
    {
        Save();
        File.Delete($"{Folder}/checkpoint");
        Sandbox.LastCopies.Mark(Folder, isLastCopy: true);

        Volumes.EncryptAll($"{_root}/volumes", isStarting: true);
        Assert.True(Directory.Exists($"{Folder}/content"));
        Volumes.EncryptAll($"{_root}/volumes");
        Assert.Single(Directory.GetFileSystemEntries(Folder));
        Volumes.Decrypt(Folder);

        Assert.Null(new LocalCopy(Folder, isLogged: false).Resume());
        Assert.Equal(Content, File.ReadAllBytes($"{Folder}/replaced/0/00/2")[..Content.Length]);
    }

    [ProcessFact(FilesApp.Needs)]
    public void An_interrupted_stop_names_the_plain_copy_and_the_next_start_deletes_its_partial_result()
    {
        Save();
        File.WriteAllText($"{Folder}/encrypted.new", "part");
        EncryptedVolumes.WarnOfPlain($"{_root}/volumes", _warnings.Add);

        Volumes.EncryptAll($"{_root}/volumes", isStarting: true);
        Assert.False(File.Exists($"{Folder}/encrypted.new"));

        Volumes.EncryptAll($"{_root}/volumes");
        EncryptedVolumes.WarnOfPlain($"{_root}/volumes", _warnings.Add);
        Assert.StartsWith($"{Folder} stays in plain text", Assert.Single(_warnings));
    }

    VolumeCheckpoint Save()
    {
        var copy = new LocalCopy(Directory.CreateDirectory(Folder).FullName, isLogged: false);
        new VolumeTree(copy.Files).ReplaceFile(["file"], new MemoryStream(Content));
        var checkpoint = new VolumeCheckpoint(7, new(1, 2, copy.Settle().ToImage())) { Base = new(1, true, 1) };
        Assert.True(copy.TrySave(checkpoint));
        return checkpoint;
    }
}
