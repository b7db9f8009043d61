using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Services.Certificates;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Certificates;

/// <summary>Keeps copies of ACME certificates across restarts. Each has a file, which is named by the hash of its
/// host: a version byte, then the encrypted JSON of a <see cref="CertificateRow"/>. Not thread-safe.</summary>
/// <param name="warn">Is told of files that cannot be used, and once of each failure to write.</param>
sealed class CertificateFolder(string folder, StorageKey key, Action<string> warn)
{
    const byte Version = 1;
    const int FileBytesMax = 1 << 20;
    const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The chain in each intact file, by the file's name; null for any other file.</summary>
    readonly Dictionary<string, string?> _files = [];
    bool _isFailing;

    static ReadOnlySpan<byte> Context => "qa/certificate-copy/v1\0"u8;

    public List<CertificateRow> Read()
    {
        var rows = new List<CertificateRow>();
        try
        {
            foreach (var file in Directory.Exists(folder) ? new DirectoryInfo(folder).GetFiles() : [])
            {
                var row = file.Length <= FileBytesMax ? Decode(File.ReadAllBytes(file.FullName)) : null;
                if (row is { Certificate: not null } && NameOf(row.Host) == file.Name)
                    rows.Add(row);
                else
                    warn($"{file.FullName} is damaged or has another key; it is replaced from the service table");
                _files[file.Name] = null;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            warn($"certificates are served only once the service table has been read: {e.Message}");
        }
        rows.ForEach(row => _files[NameOf(row.Host)] = row.Certificate!.Chain);
        return rows;
    }

    /// <summary>Makes the files match these rows. The next call repeats what has failed.</summary>
    public void Save(IEnumerable<CertificateRow> rows)
    {
        var wanted = rows.ToDictionary(static row => NameOf(row.Host));
        try
        {
            foreach (var name in _files.Keys.Except(wanted.Keys).ToList())
            {
                File.Delete(Path.Combine(folder, name));
                _files.Remove(name);
            }
            foreach (var (name, row) in wanted)
            {
                if (_files.GetValueOrDefault(name) != row.Certificate!.Chain)
                    Write(name, row);
            }
            _isFailing = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
                warn($"certificates cannot be stored, so HTTPS needs a majority after a restart: {e.Message}");
            _isFailing = true;
        }
    }

    static string NameOf(string host) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(host)));

    CertificateRow? Decode(byte[] file) => file is [Version, ..] && key.Decrypt(file.AsSpan(1), Context) is { } json
        ? JsonSerializer.Deserialize(json, CertificateJson.Default.CertificateRow) : null;

    void Write(string name, CertificateRow row)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(folder);
        else
            Directory.CreateDirectory(folder, OwnerOnly);
        var json = JsonSerializer.SerializeToUtf8Bytes(row, CertificateJson.Default.CertificateRow);
        AtomicFile.Replace(Path.Combine(folder, name), [Version, .. key.Encrypt(json, Context)], isSecret: true);
        _files[name] = row.Certificate!.Chain;
    }
}
