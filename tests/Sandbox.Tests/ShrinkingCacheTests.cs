namespace QuilActors.Sandbox.Tests;

public sealed class ShrinkingCacheTests : IDisposable
{
    static readonly DateTime Now = new(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    readonly string _folder = Directory.CreateTempSubdirectory("quil-caches-").FullName;

    public void Dispose() => FileTree.Delete(_folder);

    [Fact]
    public void The_oldest_build_cache_gives_way_once()
    {
        var caches = new BuildCaches(_folder);
        foreach (var age in (int[])[1, 2, 3])
        {
            caches.Open($"{age}");
            Write($"{age}/kibibytes", age);
        }
        caches.Trim(long.MaxValue, Now, []);

        Assert.Equal(30 << 10, caches.ShrinkAtNextTrim(1));
        caches.Trim(long.MaxValue, Now, []);
        caches.Trim(long.MaxValue, Now, []);

        Assert.Equal(["1", "2"], caches.Names().Order());
    }

    [Fact]
    public void Compiled_code_gives_way_unless_it_was_just_loaded()
    {
        foreach (var age in (int[])[0, 2, 3])
            Write($"{age}.quilcode", age);

        Assert.Equal(2, CodeCache.Shrink(_folder, 1, Now));
        Assert.Equal(0, CodeCache.Shrink(_folder, long.MaxValue, Now));

        Assert.Equal("0.quilcode", Path.GetFileName(Assert.Single(Directory.GetFiles(_folder))));
    }

    void Write(string name, int ageHours)
    {
        File.WriteAllText(Path.Join(_folder, name), "10");
        File.SetLastWriteTimeUtc(Path.Join(_folder, name), Now.AddHours(-ageHours));
    }
}
