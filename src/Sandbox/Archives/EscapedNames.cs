using System.Buffers;
using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>Carries file names that are not UTF-8 through archives and .NET's paths. Each such byte becomes a private
/// character from U+10FE80 to U+10FEFF, so none stands for a slash or a dot.</summary>
static class EscapedNames
{
    const int Base = 0x10FE00;

    public static string ToText(ReadOnlySpan<byte> name)
    {
        var text = new StringBuilder(name.Length);
        Span<char> chars = stackalloc char[2];
        while (!name.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(name, out var rune, out var length) != OperationStatus.Done || IsEscape(rune))
                (rune, length) = (new(Base + name[0]), 1);
            text.Append(chars[..rune.EncodeToUtf16(chars)]);
            name = name[length..];
        }
        return text.ToString();
    }

    public static byte[] ToBytes(string text) => [.. text.EnumerateRunes()
        .SelectMany(rune => IsEscape(rune) ? [(byte)(rune.Value - Base)] : Encoding.UTF8.GetBytes($"{rune}"))];

    public static bool IsEscaped(string text) => !Ascii.IsValid(text) && text.EnumerateRunes().Any(IsEscape);

    /// <summary>Gives unpacked files their real names. The deepest come first, so that no path leads through a renamed
    /// entry, which could be a link.</summary>
    public static void Restore(string folder, IEnumerable<string> paths)
    {
        var escaped = paths.Where(path => IsEscaped(Path.GetFileName(path)));
        foreach (var path in escaped.OrderByDescending(one => one.Count('/')).Select(one => Path.Join(folder, one)))
        {
            var name = Path.GetFileName(path);
            Inodes.Rename(path, [.. Encoding.UTF8.GetBytes(path[..^name.Length]), .. ToBytes(name)]);
        }
    }

    static bool IsEscape(Rune rune) => rune.Value - Base is >= 0x80 and <= 0xFF;
}
