using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;

namespace QuilActors.Host.Setup;

/// <summary>Locks and unlocks the contents of key files with one passphrase. A locked file has a header line, then in
/// Base64: an Argon2id salt, the encrypted contents, and a checksum that tells damage from a wrong passphrase. The
/// files of a home share a salt, so a process derives the key once. Thread-safe.</summary>
/// <param name="ask">Called at most once, when the passphrase is needed. Returns null if there is none.</param>
sealed class KeyLock(Func<Passphrase?> ask)
{
    public const string Variable = "QUIL_PASSPHRASE";

    public const string Hint = $"type it at a terminal, or set {Variable}, {Variable}_FILE or {Variable}_COMMAND";

    const int ChecksumBytes = 4;

    static readonly AsyncLocal<KeyLock?> Ambient = new();

    readonly Lazy<Passphrase?> _passphrase = new(ask);
    readonly Dictionary<(string Salt, string Spelling), byte[]> _keys = [];
    Derivation? _first;
    bool _hasReportedPlain;

    /// <summary>For code that does not run in the flow of a command, such as a node's actors.</summary>
    public static KeyLock OfProcess { get; set; } = new(static () => Environment.GetEnvironmentVariable(Variable));

    /// <summary>The lock of the running command.</summary>
    public static KeyLock Current
    {
        get => Ambient.Value ?? OfProcess;
        set => Ambient.Value = value;
    }

    /// <summary>The command line has named a passphrase, which therefore locks a new home or backup.</summary>
    public bool IsExplicit { get; init; }

    /// <summary>Called with the first key file that stays in plain text.</summary>
    public Action<string>? OnPlain { get; init; }

    /// <summary>Called with the first key file of a node that this lock protects, before that is written.</summary>
    public Action<string>? OnNewLock { get; init; }

    /// <summary>Null if none is given or typed.</summary>
    public Passphrase? Passphrase => _passphrase.Value;

    /// <summary>The spelling that fits the files. Null until the passphrase was needed.</summary>
    public string? UsedPassphrase
        => _first?.Spelling ?? (_passphrase.IsValueCreated ? _passphrase.Value?.Preferred : null);

    static ReadOnlySpan<byte> Header => "quil-locked-key/1"u8;

    public static bool IsLocked(ReadOnlySpan<byte> stored) => stored.StartsWith(Header);

    public static bool IsLocked(string path) => File.Exists(path) && IsLocked(File.ReadAllBytes(path));

    public byte[] Lock(ReadOnlySpan<byte> content)
    {
        var passphrase = _passphrase.Value ?? throw new SetupException("locking keys needs a passphrase", Hint);
        var (salt, spelling) = _first ??= new(RandomNumberGenerator.GetBytes(Argon2id.SaltBytes), passphrase.Preferred);
        var key = KeyOf(salt, spelling);
        byte[] box = [.. salt, .. Seal.Wrap(key, content, Header, RandomNumberGenerator.GetBytes)];
        return [.. Header, .. Encoding.ASCII.GetBytes($"\n{Convert.ToBase64String([.. box, .. ChecksumOf(box)])}\n")];
    }

    /// <summary>Reads a file, whether it is locked or not.</summary>
    /// <exception cref="SetupException">The passphrase is missing or wrong, or the file is damaged.</exception>
    public byte[] Read(string path) => TryRead(path) ?? throw (UsedPassphrase is null
        ? new SetupException($"{path} is locked, and no passphrase was given", Hint, SetupFault.Locked)
        : new SetupException($"wrong passphrase: it does not unlock {path}",
            "the file is intact; give the passphrase that it was locked with", SetupFault.Locked));

    /// <summary>Refuses a wrong passphrase for this file, and one on the command line that would protect nothing.
    /// </summary>
    public void Verify(string path)
    {
        if (IsLocked(path))
            Read(path);
        else if (IsExplicit && File.Exists(path))
            throw new SetupException($"{path} is not locked", "run `quil encryption lock`, or give no passphrase");
        else if (File.Exists(path))
            ReportPlain(path);
    }

    public void ReportPlain(string path)
    {
        if (!Interlocked.Exchange(ref _hasReportedPlain, true))
            OnPlain?.Invoke(path);
    }

    /// <summary>Null if the passphrase is missing or wrong.</summary>
    public byte[]? TryRead(string path)
    {
        var stored = File.ReadAllBytes(path);
        if (!IsLocked(stored))
            return stored;
        var box = BoxOf(stored.AsSpan(Header.Length))
            ?? throw new SetupException($"{path} is damaged", SecretFile.RestoreHint(path), SetupFault.Damaged);
        var salt = box[..Argon2id.SaltBytes];
        return _passphrase.Value?.Open(spelling =>
        {
            var content = Seal.Unwrap(KeyOf(salt, spelling), box.AsSpan(salt.Length), Header);
            if (content is not null)
                _first ??= new(salt, spelling);
            return content;
        });
    }

    static byte[] ChecksumOf(ReadOnlySpan<byte> box) => SHA256.HashData(box)[..ChecksumBytes];

    static byte[]? BoxOf(ReadOnlySpan<byte> text)
        => Base64.IsValid(text) && Convert.FromBase64String(Encoding.ASCII.GetString(text)) is var bytes
            && bytes.Length > Argon2id.SaltBytes + ChecksumBytes && bytes[..^ChecksumBytes] is var box
            && bytes.AsSpan().EndsWith(ChecksumOf(box)) ? box : null;

    byte[] KeyOf(byte[] salt, string spelling)
    {
        lock (_keys)
        {
            var id = (Convert.ToHexString(salt), spelling);
            return _keys.GetValueOrDefault(id)
                ?? (_keys[id] = Argon2id.Derive(Encoding.UTF8.GetBytes(spelling), salt));
        }
    }

    /// <summary>The inputs of the key of the first file that was opened or locked. New files get the same.</summary>
    sealed record Derivation(byte[] Salt, string Spelling);
}
