using System.Formats.Tar;
using System.Text;
using QuilActors.Cli.Tests.Os;

namespace QuilActors.Sandbox.Tests;

/// <summary>A slow test that starts real containers.</summary>
sealed class ContainerFactAttribute : FactAttribute
{
    public ContainerFactAttribute() => Skip = new VolumeFactAttribute().Skip
        ?? ClientFactAttribute.SkipReason("test -x /bin/busybox") ?? SubordinateIds.OfThisProcess.Problem;
}

sealed class RuncFactAttribute : FactAttribute
{
    public RuncFactAttribute() => Skip = new ContainerFactAttribute().Skip ?? RuncSupport.Find(new("")).Problem;
}

/// <summary>The machine's BusyBox, and a user <c>web</c> with a private folder.</summary>
static class TestImage
{
    const string Applets = "find mv rm setsid sort stty "
        + "sh cat chown grep hostname id ln ls mkdir nc sleep stat start-stop-daemon touch unshare wget httpd";

    public static Task<TestArchive> BusyBox => field ??= BuildAsync();

    /// <summary>A layer with the machine's <c>id</c> as a set-user-id program. BusyBox would drop that id.</summary>
    public static async Task<TestArchive> SetUserIdAsync()
    {
        var libraries = await Programs.QueryAsync("/usr/bin/ldd", ["/usr/bin/id"], default) ?? [];
        var tar = new MemoryStream();
        await using (var writer = new TarWriter(tar))
        {
            foreach (var path in libraries.SelectMany(x => x.Split()).Where(Path.IsPathRooted).Append("/usr/bin/id"))
                await writer.WriteEntryAsync(Entry(path, "4755", 0, await File.ReadAllBytesAsync(path)));
        }
        return new(tar.ToArray());
    }

    /// <summary>An imported layer whose <c>/capable/grep</c> asks for CHOWN and SYS_ADMIN.</summary>
    public static TestArchive WithCapabilities()
    {
        var attributes = new Dictionary<string, string>
        {
            ["SCHILY.xattr.security.capability"] = Encoding.ASCII.GetString([1, 0, 0, 2, 1, 0, 32, .. new byte[13]]),
        };
        using MemoryStream layer = new(), imported = new(), program = new(File.ReadAllBytes("/bin/busybox"));
        using (var writer = new TarWriter(layer, leaveOpen: true))
        {
            writer.WriteEntry(new GnuTarEntry(TarEntryType.Directory, "capable")
            { ModificationTime = DateTimeOffset.UnixEpoch.AddDays(1) });
            writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "capable/grep", attributes)
            { Mode = ArchiveEntry.Executable, DataStream = program });
        }
        var tree = new ImageTree();
        tree.Apply(layer);
        tree.Write(tree.List(0, 0), imported, default);
        return new(imported.ToArray());
    }

    static async Task<TestArchive> BuildAsync()
    {
        var libraries = await Programs.QueryAsync("/usr/bin/ldd", ["/bin/busybox"], default) ?? [];
        var tar = new MemoryStream();
        await using (var writer = new TarWriter(tar))
        {
            foreach (var path in libraries.SelectMany(line => line.Split()).Where(Path.IsPathRooted))
                await writer.WriteEntryAsync(Entry(path, "755", 0, await File.ReadAllBytesAsync(path)));
            TarEntry[] entries =
            [
                Entry("bin/busybox", "755", 0, await File.ReadAllBytesAsync("/bin/busybox")),
                .. Applets.Split().Select(name => Link($"bin/{name}", "busybox")),
                Text("etc/passwd", "644", 0, "root:x:0:0::/root:/bin/sh\nweb:x:33:33::/srv:/bin/sh"),
                Text("etc/group", "644", 0, "root:x:0:\nweb:x:33:\nmail:x:8:web"),
                Entry("tmp", "1777", 0), Entry("srv", "700", 33), Text("srv/page", "600", 33, "hello"),
                Link("var/run", "/run"),
            ];
            Array.ForEach(entries, writer.WriteEntry);
        }
        return new(tar.ToArray());
    }

    static GnuTarEntry Link(string path, string target) => new(TarEntryType.SymbolicLink, path) { LinkName = target };

    static GnuTarEntry Text(string path, string mode, int owner, string text)
        => Entry(path, mode, owner, Encoding.UTF8.GetBytes(text + '\n'));

    static GnuTarEntry Entry(string path, string mode, int owner, byte[]? content = null)
    {
        var entry = content is null ? new GnuTarEntry(TarEntryType.Directory, path)
            : new(TarEntryType.RegularFile, path) { DataStream = new MemoryStream(content) };
        (entry.Mode, entry.Uid, entry.Gid) = ((UnixFileMode)Convert.ToInt32(mode, 8), owner, owner);
        return entry;
    }
}
