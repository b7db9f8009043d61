using System.Security.Cryptography;
using System.Text;
using QuilActors.Crypto.Files;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Files that hold secrets: mode 0600, written whole or not at all, refused when others can read them.
/// </summary>
static class SecretFile
{
    static readonly string[] NeighbourKeys = ["cluster.key", "node.key", "../node.key", "../keys/cluster.key"];

    /// <summary>Writes to a temporary file in the same folder, then renames.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        OwnerOnly.MakeFolder(Path.GetDirectoryName(path)!);
        AtomicFile.Replace(path, content.ToArray(), isSecret: true);
    }

    /// <summary>Makes the name of a new or renamed file survive a power failure.</summary>
    internal static void SyncName(string path) => NativeFiles.SyncName(path);

    /// <summary>Restricts an existing file to its owner, if possible.</summary>
    public static void Close(string path) => OwnerOnly.TryClose(path);

    /// <summary>Reads a file, and unlocks its contents if they are locked.</summary>
    /// <exception cref="SetupException">The file is missing, stays locked, or others may read it.</exception>
    public static byte[] Read(string path)
    {
        if (!File.Exists(path))
        {
            throw new SetupException($"{path} does not exist",
                "copy it back from a backup; for a new network, create the node's files with `quil init` or `quil up`");
        }
        if (OwnerOnly.IsOpen(path))
            throw new SetupException($"{path} can be read by others", $"run: chmod 600 {path}");
        return KeyLock.Current.Read(path);
    }

    /// <summary>Reads 32 bytes kept as 64 hex digits, or makes new random ones when the file is missing.</summary>
    /// <exception cref="SetupException">The file holds something else.</exception>
    public static byte[] ReadOrCreateKey(string path)
    {
        if (File.Exists(path))
            return ReadKey(path);
        var key = RandomNumberGenerator.GetBytes(32);
        WriteKey(path, key);
        return key;
    }

    /// <summary>Writes a key file. It is locked if it was before, or if it is new and the home's keys are.</summary>
    internal static void WriteKeyFile(string path, ReadOnlySpan<byte> content)
    {
        var model = NeighbourKeys.Select(name => Path.GetFullPath(Path.Combine(path, "..", name))).Prepend(path)
            .FirstOrDefault(File.Exists);
        var isLocked = model is null ? KeyLock.Current.IsExplicit : KeyLock.IsLocked(model);
        // Reading refuses a wrong passphrase, under which the new key would be lost.
        if (isLocked && model is not null)
            KeyLock.Current.Read(model);
        else if (isLocked)
            KeyLock.Current.OnNewLock?.Invoke(path);
        Write(path, isLocked ? KeyLock.Current.Lock(content) : content);
        if (!isLocked)
            KeyLock.Current.ReportPlain(path);
    }

    internal static string RestoreHint(string path)
        => $"restore the key from the folder home of a backup: `cp FILE {path}`";

    internal static void WriteKey(string path, ReadOnlySpan<byte> key)
        => WriteKeyFile(path, HexLine(key));

    internal static byte[] HexLine(ReadOnlySpan<byte> bytes)
        => Encoding.ASCII.GetBytes(Convert.ToHexStringLower(bytes) + "\n");

    /// <exception cref="SetupException">The file is missing, accessible to others, or not 64 hex digits.</exception>
    public static byte[] ReadKey(string path)
    {
        var text = Encoding.ASCII.GetString(Read(path)).Trim();
        var key = new byte[32];
        if (text.Length != 64 || Convert.FromHexString(text, key, out _, out _) != System.Buffers.OperationStatus.Done)
            throw new SetupException($"{path} does not hold 64 hex digits", RestoreHint(path));
        return key;
    }
}
