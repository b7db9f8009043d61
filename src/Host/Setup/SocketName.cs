using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Host.Setup;

/// <summary>Works around the limit of about 100 bytes on Unix socket paths with a temporary symlink to the folder. It
/// can be disposed as soon as the socket is open.</summary>
sealed class SocketName : IDisposable
{
    /// <summary>macOS allows 104 bytes including the terminating zero, Linux 108.</summary>
    const int BytesMax = 103;

    readonly string? _link;

    /// <param name="path">Where the socket is or will be; empty for none.</param>
    public SocketName(string path)
    {
        Short = path;
        if (Encoding.UTF8.GetByteCount(path) <= BytesMax)
            return;
        _link = Path.Combine(Path.GetTempPath(), "quil-" + RandomNumberGenerator.GetHexString(16, lowercase: true));
        Directory.CreateSymbolicLink(_link, Path.GetDirectoryName(path)!);
        Short = Path.Combine(_link, Path.GetFileName(path));
    }

    /// <summary>The path to bind or connect to.</summary>
    public string Short { get; }

    public void Dispose()
    {
        if (_link is not null)
            File.Delete(_link);
    }
}
