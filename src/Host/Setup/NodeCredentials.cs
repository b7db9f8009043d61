using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Host.Setup;

/// <summary>A node's root access key, TLS authority and admin token, which it replaces after a rotation that reports a
/// theft. The first two are derived from that epoch's key, so all members get the same, also one that was away. A
/// small file records the last epoch that was applied, so that a later change by the operator stays. Thread-safe.
/// </summary>
sealed class NodeCredentials : IAccessKeys
{
    public const string EpochFile = "key-epoch.json";

    const int LockAttemptsMax = 100, LockPauseMs = 50;

    readonly (string Keys, string AccessKey, string Token) _paths;
    readonly NodeKeyRing _ring;
    readonly Lock _gate = new();
    volatile Root _root;
    volatile uint _epoch;
    string? _problem;

    /// <param name="keysFolder">That of the cluster key.</param>
    public NodeCredentials(NodeKeyRing ring, string keysFolder, string accessKeyFile, string tokenFile)
    {
        (_ring, _paths) = (ring, (keysFolder, accessKeyFile, tokenFile));
        (_root, Token) = (new Root(AccessKey.Read(accessKeyFile)), new NodeToken(ReadOrCreateToken(tokenFile)));
        Refresh();
    }

    public NodeToken Token { get; }

    /// <inheritdoc cref="TemporaryKeys.FingerprintOf"/>
    public uint RootFingerprint => Current.Fingerprint;

    public AccessKey RootKey => Current.Key;

    Root Current
    {
        get
        {
            Refresh();
            return _root;
        }
    }

    public static string ReadOrCreateToken(string path)
    {
        if (!File.Exists(path))
            SecretFile.Write(path, Encoding.ASCII.GetBytes(NewToken()));
        return Encoding.ASCII.GetString(SecretFile.Read(path)).Trim();
    }

    /// <summary>Records the epoch to which the credentials beside this file belong.</summary>
    public static void WriteEpoch(string path, uint epoch)
        => SecretFile.Write(path, Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{epoch}\n")));

    public string? Secret(string accessKeyId) => RootKey is var key
        && string.Equals(accessKeyId, key.AccessKeyId, StringComparison.Ordinal) ? key.SecretAccessKey : null;

    /// <summary>Applies the rotations that the node has learned of.</summary>
    /// <returns>Why a file is out of date. The stolen root key and token are refused all the same.</returns>
    public string? Refresh()
    {
        if (_epoch == _ring.Current.Epoch)
            return _problem;
        lock (_gate)
        {
            if (_ring.Current is var ring && ring.Epoch != _epoch)
            {
                var (shared, own) = (Try(() => RefreshShared(ring)), Try(() => RefreshToken(ring)));
                (_problem, _epoch) = (shared ?? own, ring.Epoch);
            }
            return _problem;
        }
    }

    static string NewToken() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    static uint ReadEpoch(string path) => File.Exists(path)
        && uint.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out var epoch) ? epoch : 0;

    static string? Try(Action write)
    {
        try
        {
            write();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SetupException)
        {
            return $"cannot update the key files after a rotation: {e.Message}; make their folder writable, and "
                + "restart the node";
        }
    }

    /// <summary>The nodes of one home share the folder, and would use the same temporary files.</summary>
    static FileStream LockFile(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return File.Open(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (attempt < LockAttemptsMax && File.Exists(path))
            {
                Thread.Sleep(LockPauseMs);
            }
        }
    }

    void RefreshShared(KeyRing ring)
    {
        var (marker, theft) = (Path.Combine(_paths.Keys, EpochFile), ring.History.CompromisedEpoch);
        _root = new Root(
            ReadEpoch(marker) < theft ? AccessKey.Derive(ring.KeyOf(theft).Span) : AccessKey.Read(_paths.AccessKey));
        if (ReadEpoch(marker) >= ring.Epoch)
            return;
        using var held = LockFile(Path.ChangeExtension(marker, "lock"));
        var applied = ReadEpoch(marker);
        if (applied < theft)
        {
            SecretFile.WriteKeyFile(_paths.AccessKey, _root.Key.ToJson());
            LocalAuthority.Replace(_paths.Keys, ring.KeyOf(theft).Span);
        }
        WriteEpoch(marker, Math.Max(applied, ring.Epoch));
    }

    void RefreshToken(KeyRing ring)
    {
        var (marker, theft) = ($"{_paths.Token}.{EpochFile}", ring.History.CompromisedEpoch);
        if (ReadEpoch(marker) >= theft)
            return;
        Token.Value = NewToken();
        SecretFile.Write(_paths.Token, Encoding.ASCII.GetBytes(Token.Value));
        WriteEpoch(marker, theft);
    }

    sealed class Root(AccessKey key)
    {
        public AccessKey Key => key;

        public uint Fingerprint { get; } = TemporaryKeys.FingerprintOf(key.SecretAccessKey);
    }
}
