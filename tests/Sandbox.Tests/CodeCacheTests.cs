using Wasmtime;

namespace QuilActors.Sandbox.Tests;

public sealed class CodeCacheTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly WasmEngine _engine = new(EngineOptions.Metering);
    readonly List<string> _warnings = [];

    public void Dispose()
    {
        _engine.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public void Cached_code_is_used_only_while_the_folder_is_private()
    {
        Load("first");
        var first = Assert.Single(Directory.GetFiles(_folder));
        Load("second");
        File.Move(first, Directory.GetFiles(_folder).Single(file => file != first), overwrite: true);
        Assert.Equal("first", Load("second"));
        File.SetUnixFileMode(_folder, File.GetUnixFileMode(_folder) | UnixFileMode.GroupWrite);
        Assert.Equal("second", Load("second"));
        Assert.Contains("0700", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_file_is_replaced()
    {
        Load("first");
        var path = Assert.Single(Directory.GetFiles(_folder));
        var (intact, damaged) = (File.ReadAllBytes(path), File.ReadAllBytes(path));
        damaged[damaged.Length / 2] ^= 1;
        File.WriteAllBytes(path, damaged);
        Assert.Equal("first", Load("first"));
        Assert.Equal(intact, File.ReadAllBytes(path));
    }

    [Fact]
    public void An_entry_that_cannot_be_written_only_causes_a_warning()
    {
        Load("first");
        var path = Assert.Single(Directory.GetFiles(_folder));
        File.Delete(path);
        Directory.CreateDirectory(path);
        Assert.Equal("first", Load("first"));
        Assert.Single(_warnings);
    }

    [Fact]
    public void Old_code_makes_room_for_new_code()
    {
        Load("first");
        var first = Assert.Single(Directory.GetFiles(_folder));
        Load("second", bytesMax: new FileInfo(first).Length * 3 / 2);
        Assert.NotEqual(first, Assert.Single(Directory.GetFiles(_folder)));
    }

    [Theory]
    [InlineData(120, 4, null)]
    [InlineData(121, 1, "120 s of processor time")]
    [InlineData(1, 5, "4 GiB of memory")]
    [InlineData(450, 1, null, 30 << 20)]
    [InlineData(451, 1, "450 s of processor time", 30 << 20)]
    [InlineData(1, 14, null, 56 << 20)]
    [InlineData(1, 15, "14 GiB of memory", 56 << 20)]
    public void Compiling_is_limited(int seconds, long gibibytes, string? limit, int bytes = 1 << 20)
        => Assert.Equal(limit, Compiler.ExceededLimit(TimeSpan.FromSeconds(seconds), gibibytes << 30, bytes));

    /// <summary>Loads a module with the given export, and returns the export of the result.</summary>
    string Load(string export, long bytesMax = 1 << 20)
    {
        var bytes = Module.ConvertText($"(module (func (export \"{export}\")))");
        using var module = new CodeCache(_folder, _warnings.Add, bytesMax).Load(_engine, "a", bytes, isUserCode: false);
        return module.Exports[0].Name;
    }
}
