namespace QuilActors.Sandbox;

/// <summary>QuickJS, its side modules and the prelude, which the build embeds if npm is installed.</summary>
static class JavaScriptFiles
{
    public const string Remedy = "install Node.js 26 or later with npm, then build quil again";

    const string Prefix = "js/";

    public static bool IsAvailable => Names.Contains("prelude.bin");

    static IEnumerable<string> Names =>
        from name in typeof(JavaScriptFiles).Assembly.GetManifestResourceNames()
        where name.StartsWith(Prefix, StringComparison.Ordinal)
        select name[Prefix.Length..];

    /// <exception cref="Refusal">This build has no JavaScript engine.</exception>
    public static Dictionary<string, byte[]> ReadCode() => IsAvailable
        ? Names.Where(name => Path.GetExtension(name) != ".txt").ToDictionary(name => name, Read)
        : throw new Refusal(
            IGuestRunner.InvalidCode, $"this node was built without npm, so it cannot run JavaScript; {Remedy}")
        { Reason = IGuestRunner.FaultOfNode };

    static byte[] Read(string name)
    {
        using var stream = typeof(JavaScriptFiles).Assembly.GetManifestResourceStream(Prefix + name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
