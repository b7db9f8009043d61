using System.Text;

namespace QuilActors.Host.Setup;

/// <summary>Reads a passphrase file or pipe, accepting byte order marks and any line endings.</summary>
static class PassphraseFile
{
    const int CharsMax = 4_096;

    /// <summary>The lines that are not empty, without the spaces around them; at least one.</summary>
    /// <exception cref="SetupException">The file is unreadable, empty, too long or not text.</exception>
    public static string[] ReadLines(string path)
    {
        const string Mend = "write the passphrase into it as one line of UTF-8";
        var text = new char[CharsMax + 1];
        int length;
        try
        {
            using var reader = new StreamReader(path, Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
            length = reader.ReadBlock(text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new SetupException($"the passphrase file {path} cannot be read: {e.Message}",
                "name a file that has the passphrase and that this user may read");
        }
        // Invalid bytes all decode to U+FFFD, so different passphrases would collide.
        if (length > CharsMax || text.AsSpan(0, length).ContainsAny('\0', '\ufffd'))
            throw new SetupException($"the passphrase file {path} is not text of up to {CharsMax} characters", Mend);
        var lines = new string(text, 0, length)
            .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return lines.Length > 0 ? lines : throw new SetupException($"the passphrase file {path} is empty", Mend);
    }
}
