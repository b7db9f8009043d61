using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>Compiled modules on disk, shared by the runners of one user. They are native code, so the folder is ignored
/// unless it is private. An unusable cache only costs time.</summary>
sealed class CodeCache(string folder, Action<string> warn, long bytesMax = 1L << 30)
{
    const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    const string Extension = ".quilcode";

    /// <summary>Creates the folder if necessary, and tells whether only its owner has access.</summary>
    public static bool TryCreatePrivate(string folder)
    {
        try
        {
            return OperatingSystem.IsWindows()
                ? Directory.CreateDirectory(folder).Exists
                : (Directory.CreateDirectory(folder, OwnerOnly).UnixFileMode & ~UnixFileMode.SetGroup) == OwnerOnly;
        }
        catch (Exception fault) when (IsFileError(fault))
        {
            return false;
        }
    }

    /// <summary>Deletes about this many bytes of the modules that no runner has loaded for an hour.</summary>
    /// <returns>The size of those that are left.</returns>
    public static long Shrink(string folder, long bytes, DateTime now)
    {
        var (left, files) = (0L, Directory.Exists(folder) ? new DirectoryInfo(folder).GetFiles("*" + Extension) : []);
        foreach (var file in files.Where(one => now - one.LastWriteTimeUtc >= TimeSpan.FromHours(1))
            .OrderBy(static one => one.LastWriteTimeUtc))
        {
            if (bytes <= 0)
            {
                left += file.Length;
                continue;
            }
            bytes -= file.Length;
            file.Delete();
        }
        return left;
    }

    /// <exception cref="Refusal">The module could not be compiled.</exception>
    public Module Load(WasmEngine engine, string name, byte[] module, bool isUserCode)
    {
        if (!TryCreatePrivate(folder))
        {
            warn($"compiled code is not cached, because {folder} is not a folder with mode 0700");
            return Module.Deserialize(engine.Native, name, Compiler.Compile(engine.Options, name, module, isUserCode));
        }
        var key = JoinedHash.Of(engine.Id.ToArray(), SHA256.HashData(module));
        var path = Path.Combine(folder, $"{key}.{RuntimeInformation.RuntimeIdentifier}{Extension}");
        if (TryRead(engine, name, path) is { } cached)
            return cached;
        using var compiling = TryLock(path + ".lock");
        if (TryRead(engine, name, path) is { } compiledMeanwhile)
            return compiledMeanwhile;
        var code = Compiler.Compile(engine.Options, name, module, isUserCode);
        TryWrite(path, code);
        return Module.Deserialize(engine.Native, name, code);
    }

    static bool IsFileError(Exception fault) => fault is IOException or UnauthorizedAccessException;

    /// <summary>Null if the file is missing, incomplete, damaged or made for another processor.</summary>
    static Module? TryRead(WasmEngine engine, string name, string path)
    {
        try
        {
            var file = File.ReadAllBytes(path).AsSpan();
            if (file.Length < Bytes32.Length || !file.StartsWith(SHA256.HashData(file[Bytes32.Length..])))
                return null;
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return Module.Deserialize(engine.Native, name, file[Bytes32.Length..]);
        }
        catch (Exception fault) when (IsFileError(fault) || fault is WasmtimeException)
        {
            return null;
        }
    }

    /// <summary>Waits while another runner compiles the same module. The lock only avoids duplicate work.</summary>
    static FileStream? TryLock(string path)
    {
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < TimeSpan.FromMinutes(2); Thread.Sleep(100))
        {
            try
            {
                return new(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None, 0, FileOptions.DeleteOnClose);
            }
            catch (Exception fault) when (IsFileError(fault))
            {
                if (fault is UnauthorizedAccessException || !File.Exists(path))
                    break;
            }
        }
        return null;
    }

    void TryWrite(string path, byte[] code)
    {
        try
        {
            DeleteLeastRecentlyUsed(bytesMax - code.Length);
            using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.Read);
            file.Write(SHA256.HashData(code));
            file.Write(code);
        }
        catch (Exception fault) when (IsFileError(fault))
        {
            warn($"compiled code is not cached: {fault.Message}");
        }
    }

    void DeleteLeastRecentlyUsed(long bytesToKeep)
    {
        var files = new DirectoryInfo(folder).GetFiles("*" + Extension);
        foreach (var file in files.OrderByDescending(file => file.LastWriteTimeUtc))
        {
            bytesToKeep -= file.Length;
            if (bytesToKeep < 0)
                file.Delete();
        }
    }
}
