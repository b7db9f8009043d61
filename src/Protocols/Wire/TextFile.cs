using System.Text;

namespace QuilActors.Protocols.Wire;

/// <summary>Turns the bytes of a file into text as <c>File.ReadAllText</c> does: they are UTF-8, unless a byte order
/// mark names another encoding. The mark is no part of the text, and the stream stays open.</summary>
static class TextFile
{
    /// <summary>It declares the mark, since the reader would otherwise switch to a lenient decoder there.</summary>
    static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <param name="isStrict">Invalid UTF-8 causes a <see cref="DecoderFallbackException"/>, and not U+FFFD.</param>
    public static TextReader Open(Stream bytes, bool isStrict = false)
        => new StreamReader(bytes, isStrict ? Strict : Encoding.UTF8, leaveOpen: true);

    /// <inheritdoc cref="Open" path="/param"/>
    public static string Read(byte[] bytes, bool isStrict = false) => Read(new MemoryStream(bytes), isStrict);

    /// <inheritdoc cref="Open" path="/param"/>
    public static string Read(Stream bytes, bool isStrict = false)
    {
        using var reader = Open(bytes, isStrict);
        return reader.ReadToEnd();
    }

    public static string ReadStart(Stream bytes, int charsMax)
    {
        using var reader = Open(bytes);
        var text = new char[charsMax];
        return new(text, 0, reader.ReadBlock(text));
    }
}
