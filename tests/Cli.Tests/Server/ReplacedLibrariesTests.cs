using QuilActors.Host.Servers;

namespace QuilActors.Cli.Tests.Server;

public sealed class ReplacedLibrariesTests : IDisposable
{
    readonly string _maps = Path.GetTempFileName();

    public void Dispose() => File.Delete(_maps);

    [Theory]
    [InlineData("/usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)", "libssl.so.3")]
    [InlineData("/usr/lib/x86_64-linux-gnu/libssl.so.3", null)]
    [InlineData("/memfd:doublemapper (deleted)", null)]
    [InlineData("/var/cache/quil/code.so (deleted)", null)]
    public void Only_a_deleted_library_of_the_system_asks_for_a_restart(string path, string? library)
    {
        File.WriteAllLines(_maps, ["7f00-7f01 rw-p 00000000 00:00 0", $"7f01-7f02 r-xp 00001000 fe:00 17   {path}"]);

        Assert.Equal(library, new ReplacedLibraries(TimeProvider.System, _maps).Find());
    }
}
