using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Apps;

/// <summary>Adds what the command line has found out to the app.conf that it uploads.</summary>
static class ConfText
{
    /// <param name="settings">They override the file's. Those without a value are left out.</param>
    public static byte[] With(byte[]? conf, params (string Key, string? Value)[] settings)
    {
        var text = TextFile.Read(conf ?? []);
        var first = text.Split('\n', StringSplitOptions.TrimEntries)
            .FirstOrDefault(static line => line is not ("" or ['#', ..] or ['/', '/', ..]));
        var lines = settings.Where(static one => one.Value is not null)
            .Select(static one => $"\n{one.Key} = \"{JsonEncodedText.Encode(one.Value!)}\"");
        // The whole file may be in braces.
        var end = first is ['{', ..] ? Math.Max(0, text.LastIndexOf('}')) : text.Length;
        return Encoding.UTF8.GetBytes(text.Insert(end, string.Concat(lines) + '\n'));
    }
}
