namespace QuilActors.Hocon;

/// <summary>Controls what a document may access while it is loaded.</summary>
sealed record HoconOptions
{
    internal static HoconOptions Default { get; } = new();

    /// <summary>The value of an environment variable or null; default: the process environment.</summary>
    public Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;

    /// <summary>The bytes of the file at an absolute path, null when it is not there; default: the file system. An
    /// <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> means that it cannot be read.</summary>
    public Func<string, byte[]?> ReadFile { get; init; } = ReadFromDisk;

    /// <summary>If false, <c>include</c> is an error. Turn it off for untrusted input.</summary>
    public bool AllowIncludes { get; init; } = true;

    /// <summary>If false, <c>${..}</c> and <c>+=</c> are errors. Turn it off for untrusted input.</summary>
    public bool AllowSubstitutions { get; init; } = true;

    // Reads at most one byte past the limit, which is enough for the caller to reject an oversized file.
    static byte[]? ReadFromDisk(string path)
    {
        if (!File.Exists(path))
            return null;
        using var file = File.OpenRead(path);
        var bytes = new byte[HoconLimits.FileBytesMax + 1];
        var length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return bytes[..length];
    }
}
