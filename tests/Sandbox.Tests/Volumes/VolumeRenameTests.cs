using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

/// <summary>The rules of rename(2) and rmdir(2) that protect files, without a mount.</summary>
public sealed class VolumeRenameTests
{
    readonly MemoryVolume _volume = new();

    Inode Root => _volume.Store.Root;

    [Theory]
    [InlineData("Replace", "full", "NotEmpty", "empty full full/file moved")]
    [InlineData("Replace", "empty", "None", "empty full full/file")]
    [InlineData("Replace", "moved", "None", "empty full full/file moved")]
    [InlineData("NoReplace", "empty", "Exists", "empty full full/file moved")]
    [InlineData("NoReplace", "new", "None", "empty full full/file new")]
    [InlineData("Exchange", "new", "NotFound", "empty full full/file moved")]
    [InlineData("Exchange", "full", "None", "empty full moved moved/file")]
    public void A_folder_replaces_only_an_empty_one(string mode, string target, string error, string paths)
    {
        CreateFolders();

        Assert.Equal(error, $"{_volume.Files.Rename(Root, "moved", Root, target, Enum.Parse<RenameMode>(mode))}");
        Assert.Equal(paths, Paths());
    }

    [Fact]
    public void Only_an_empty_folder_is_removed()
    {
        CreateFolders();

        Assert.Equal(FileError.NotEmpty, _volume.Files.Remove(Root, "full"));
        Assert.Equal(FileError.None, _volume.Files.Remove(Root, "empty"));
        Assert.Equal("full full/file moved", Paths());
    }

    void CreateFolders()
    {
        foreach (var name in new[] { "empty", "full", "moved" })
            _volume.Files.Create(Root, name, InodeAttributes.Folder);
        _volume.Files.Create(_volume.Store.Find(Root, "full")!, "file", InodeAttributes.Of(InodeKind.File, 0));
    }

    string Paths() => string.Join(' ',
        from name in new[] { "empty", "full", "moved", "new" }
        let folder = _volume.Store.Find(Root, name)
        where folder is not null
        select _volume.Store.Find(folder, "file") is null ? name : $"{name} {name}/file");
}
