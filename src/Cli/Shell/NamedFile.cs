using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>Validates and reads local files that are named on the command line.</summary>
static class NamedFile
{
    /// <summary>Returns the path if the file exists.</summary>
    /// <param name="path">As it was given.</param>
    /// <param name="hint">What to name instead.</param>
    /// <exception cref="CliException">It does not exist; the message has the full path.</exception>
    public static string Require(string path, string hint)
    {
        if (File.Exists(path))
            return path;
        var full = Path.GetFullPath(path);
        throw new CliException(ExitCode.NotFound, "NoFile",
            Directory.Exists(full) ? $"{full} is a folder, not a file" : $"there is no file {full}", hint);
    }

    /// <summary>Returns the path if a file exists or can be created there.</summary>
    /// <param name="path">As it was given.</param>
    /// <param name="hint">What to name instead.</param>
    /// <exception cref="CliException">The path is a folder, or its parent does not exist.</exception>
    public static string RequireFolder(string path, string hint)
        => Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))) && !Directory.Exists(path)
            ? path
            : Require(path, hint);

    /// <summary>The text of a file; <c>-</c> is standard input.</summary>
    public static async Task<string> ReadTextAsync(string file, int bytesMax, CancellationToken cancel)
    {
        try
        {
            return TextFile.Read(await ReadAsync(file, bytesMax, cancel), isStrict: true);
        }
        catch (DecoderFallbackException)
        {
            throw new CliException(ExitCode.Usage, "NoText", $"{file} is not valid text",
                "save it as UTF-8, or use base64");
        }
    }

    /// <summary>All bytes of a file; <c>-</c> is standard input.</summary>
    /// <exception cref="CliException">It cannot be read, or is too large.</exception>
    public static async Task<byte[]> ReadAsync(string file, int bytesMax, CancellationToken cancel)
    {
        try
        {
            await using var stream = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            using var bytes = new MemoryStream();
            var buffer = new byte[1 << 16];
            for (int read; (read = await stream.ReadAsync(buffer, cancel)) > 0;)
            {
                if (bytes.Length + read > bytesMax)
                {
                    throw new CliException(ExitCode.Usage, "TooLarge",
                        $"{file} has more than {bytesMax} bytes", "split it");
                }
                await bytes.WriteAsync(buffer.AsMemory(0, read), cancel);
            }
            return bytes.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "NoFile", $"{file} cannot be read: {e.Message}", "check the path");
        }
    }
}
