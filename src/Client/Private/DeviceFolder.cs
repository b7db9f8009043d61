using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Client.Private;

/// <summary>The folder of one device. Its file <c>device</c> has the relay's URL and a key, optionally under a
/// passphrase. That key encrypts and authenticates everything else.</summary>
sealed class DeviceFolder
{
    public const string Spaces = "spaces";

    const string FileName = "device";
    const int KeyBytes = 32, UrlBytesMax = 2_048, BoxBytesMax = 256;

    readonly byte[] _key, _storedKey;
    readonly bool _isLocked;
    readonly Entropy _entropy;

    DeviceFolder(string path, Uri relay, byte[] key, byte[] storedKey, bool isLocked, Entropy entropy)
        => (Root, Relay, _key, _storedKey, _isLocked, _entropy) = (path, relay, key, storedKey, isLocked, entropy);

    public string Root { get; }

    public required DeviceClock Clock { get; init; }

    public Uri Relay { get; private set; }

    static ReadOnlySpan<byte> Header => "quil-private-device/1\n"u8;

    /// <summary>After a setup that has failed, this keeps the key, so that a link can be claimed again.</summary>
    public static DeviceFolder Create(string path, Uri relay, PrivateOptions options)
    {
        var isRepeated = File.Exists(Path.Combine(path, FileName));
        if (!isRepeated && Directory.EnumerateFileSystemEntries(path).Select(Path.GetFileName)
            .Any(static name => name is not ("lock" or FileName + ".new")))
        {
            throw new PrivateException(PrivateError.Conflict, $"{path} has other contents, but no file '{FileName}'",
                "choose an empty folder");
        }
        var key = (isRepeated ? KeyOfEarlierSetup(path, options) : null) ?? options.Entropy(KeyBytes);
        var stored = options.Passphrase is { } phrase ? PassphraseBox.Close(phrase, key, Header, options.Entropy) : key;
        var folder = new DeviceFolder(path, relay, key, stored, options.Passphrase is not null, options.Entropy)
        { Clock = new(options) };
        folder.MoveTo(relay);
        return folder;
    }

    public static DeviceFolder Open(string path, PrivateOptions options)
    {
        var (url, isLocked, stored) = ReadFile(path);
        if (!isLocked && options.Passphrase is not null)
        {
            throw new PrivateException(PrivateError.Conflict, $"{path} is not locked, although a passphrase is given",
                "give none, or lock it with `quil encryption lock`");
        }
        return new(path, new(url), isLocked ? Unlock(path, stored, options) : stored, stored, isLocked, options.Entropy)
        { Clock = new(options) };
    }

    public static bool Exists(string path) => File.Exists(Path.Combine(path, FileName));

    /// <summary>Needs no passphrase.</summary>
    public static bool IsLockedAt(string path) => ReadFile(path).IsLocked;

    /// <summary>Stores the key under another passphrase, or under none.</summary>
    public void Relock(string? passphrase) => new DeviceFolder(Root, Relay, _key,
        passphrase is null ? _key : PassphraseBox.Close(passphrase, _key, Header, _entropy), passphrase is not null,
        _entropy)
    { Clock = Clock }.MoveTo(Relay);

    /// <summary>Creates a folder durably, and for its owner only.</summary>
    public static void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
            return;
        // .NET would give the missing parents the default mode, and their names include the ids of spaces.
        if (Path.GetDirectoryName(path) is [_, ..] parent)
            CreateDirectory(parent);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        NativeFiles.SyncName(path);
    }

    public static PrivateException Damaged(string file) => new(PrivateError.Damaged, $"{file} is damaged",
        "if it is under 'spaces', delete that space's folder, and it is downloaded again unless it is forgetful; "
        + "otherwise set up a new folder with a link or `quil private recover URL`");

    /// <summary>A subfolder whose key is never stored, so that nothing in it outlives this process.</summary>
    public DeviceFolder Scratch(string name)
    {
        var path = Path.Combine(Root, name);
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
        CreateDirectory(path);
        return new(path, Relay, _entropy(KeyBytes), [], isLocked: false, _entropy) { Clock = Clock };
    }

    /// <summary>Stores another URL of the relay.</summary>
    public void MoveTo(Uri relay)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new CanonicalWriter(output);
        writer.Raw(Header);
        writer.Text(relay.AbsoluteUri);
        writer.Flag(_isLocked);
        writer.Bytes(_storedKey);
        writer.U32(BinaryPrimitives.ReverseEndianness(Checksum.Of(output.WrittenSpan)));
        AtomicFile.Replace(Path.Combine(Root, FileName), output.WrittenSpan.ToArray(), isSecret: true);
        Relay = relay;
    }

    /// <summary>The claim of a welcome. It derives from the stored key, so a repeated join has the same one.</summary>
    public byte[] ClaimOf(Bytes32 welcome) => Kdf.Derive(_key, welcome.ToArray(), "qa/space/device/claim\0"u8, 16);

    /// <param name="file">Binds the box to the file's place in the folder.</param>
    public byte[] Wrap(string file, ReadOnlySpan<byte> plain) => Seal.Wrap(_key, plain, PlaceOf(file), _entropy);

    public byte[] Unwrap(string file, ReadOnlySpan<byte> box)
        => Seal.Unwrap(_key, box, PlaceOf(file)) ?? throw Damaged(file);

    static (string Url, bool IsLocked, byte[] StoredKey) ReadFile(string path)
    {
        var file = Path.Combine(path, FileName);
        var bytes = File.Exists(file) ? File.ReadAllBytes(file) : [];
        if (!bytes.AsSpan().StartsWith(Header) || Checksum.Of(bytes) != 0)
            throw Damaged(file);
        var reader = new CanonicalReader(bytes.AsSpan()[Header.Length..^sizeof(uint)]);
        var fields = (reader.Text(UrlBytesMax), reader.Flag(), reader.Bytes(BoxBytesMax).ToArray());
        return reader.Complete ? fields : throw Damaged(file);
    }

    /// <summary>Null if that setup had another passphrase, or none.</summary>
    static byte[]? KeyOfEarlierSetup(string path, PrivateOptions options)
    {
        try
        {
            return Open(path, options with { AskPassphrase = null })._key;
        }
        catch (PrivateException) when (!Directory.EnumerateDirectories(path).Any())
        {
            return null;
        }
    }

    static byte[] Unlock(string path, byte[] box, PrivateOptions options)
    {
        string[] spellings = options.Passphrase is { } phrase ? [phrase] : [.. options.AskPassphrase?.Invoke() ?? []];
        return spellings.Select(one => PassphraseBox.Open(one, box, Header)).FirstOrDefault(key => key is not null)
            ?? throw new PrivateException(PrivateError.Locked,
                spellings.Length == 0 ? $"{path} is locked, and no passphrase was given"
                    : $"wrong passphrase for {path}",
                "give the passphrase that the folder was locked with");
    }

    byte[] PlaceOf(string file) => Encoding.UTF8.GetBytes(Path.GetRelativePath(Root, file).Replace('\\', '/'));
}
