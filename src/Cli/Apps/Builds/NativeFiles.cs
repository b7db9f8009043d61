namespace QuilActors.Cli.Apps;

/// <summary>Finds the platform to which machine code ties a build.</summary>
static class NativeFiles
{
    const int HeaderBytes = 20, MachineOffset = 18;

    /// <param name="local">The platform of the build.</param>
    /// <returns>Null if the build runs anywhere.</returns>
    public static string? PlatformOf(IEnumerable<TreeEntry> own, IEnumerable<TreeEntry> dependencies, string local)
    {
        // The app's own program may be cross-compiled. Foreign code in a package is merely unused.
        var targets = Platforms(own, local).ToHashSet();
        return targets.Contains(local) || Platforms(dependencies, local).Contains(local) ? local
            : targets.Count == 1 ? targets.First() : null;
    }

    static IEnumerable<string> Platforms(IEnumerable<TreeEntry> entries, string local)
        => entries.Where(MayBeNative).Select(entry => PlatformOf(entry, local)).OfType<string>();

    /// <summary>Skips the folders in which packages ship code for every platform, and .NET's unused launcher.</summary>
    static bool MayBeNative(TreeEntry entry) => entry.Length >= HeaderBytes
        && entry.Info.Extension is "" or ".node" or ".so" or ".pyd" or ".bin"
        && !entry.Path.Split('/').Any(static name => name is "runtimes" or "prebuilds")
        && !File.Exists($"{entry.Info.FullName}.runtimeconfig.json");

    static string? PlatformOf(TreeEntry entry, string local)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        using var file = File.OpenHandle(entry.Info.FullName);
        RandomAccess.Read(file, header, 0);
        if (header.StartsWith("\u007fELF"u8))
            return header[MachineOffset] switch { 0x3E => "linux-x64", 0xB7 => "linux-arm64", _ => null };
        var isMachOOrWindows = header is [0xCF, 0xFA, 0xED, 0xFE, ..] or [(byte)'M', (byte)'Z', ..];
        return isMachOOrWindows && !local.StartsWith("linux", StringComparison.Ordinal) ? local : null;
    }
}
