using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Encryption;

/// <summary>Locks and unlocks the key files of stopped nodes. Each file is replaced atomically, and repeating an
/// interrupted run completes it.</summary>
static class HomeLock
{
    /// <summary>The files that exist. The operator's own, which other programs may read too, count only if a restore
    /// has left them locked.</summary>
    public static List<string> FilesOf(NodeSettings settings)
    {
        var (node, tls) = (settings.Node, settings.Gateway.Certificate);
        string?[] own = !settings.IsMember ? [node.KeyFile] :
        [
            node.ClusterKeyFile, node.AccessKeyFile, Beside(node.ClusterKeyFile, "tls-ca.key"),
            node.KeyFile, Beside(node.KeyFile, "authority.key"), settings.Cluster?.Certificate,
        ];
        string?[] operators = [settings.Journal.Postgres.PasswordFile, tls.KeyFile, tls.CertificateFile];
        return [.. own.OfType<string>().Where(File.Exists).Concat(operators.OfType<string>().Where(KeyLock.IsLocked))
            .Select(static path => RealPath.Of(Path.GetFullPath(path)) ?? path)];
    }

    /// <param name="paths">The key files.</param>
    /// <param name="next">The lock that all files get; null leaves them unlocked.</param>
    /// <returns>The number of files.</returns>
    /// <exception cref="SetupException">If the passphrase is missing or wrong, nothing has changed.</exception>
    public static int Apply(IEnumerable<string> paths, KeyLock? next)
    {
        try
        {
            var files = paths.Distinct().ToDictionary(static path => path,
                path => KeyLock.Current.TryRead(path) ?? next?.TryRead(path) ?? KeyLock.Current.Read(path));
            foreach (var (path, content) in files)
                SecretFile.Write(path, next?.Lock(content) ?? content);
            return files.Count;
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    static string Beside(string file, string name) => Path.Combine(Path.GetDirectoryName(file)!, name);
}
