using System.Buffers;
using System.Security.Cryptography;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary><c>state.marker</c> beside the node's key (version u8 = 1, stamp, flag), and <c>state.seal</c> in its data
/// folder, a file that is never changed and so identifies that folder.</summary>
sealed class StateMarkerFile : IStateMarkerStore
{
    public const string MarkerName = "state.marker", SealName = "state.seal";

    const byte Version = 1;
    const int MarkerBytes = 1 + RollbackCounter.Bytes + 1;

    readonly string _path;
    volatile Func<Task>? _settleRestore;
    bool _isCreated;

    /// <param name="data">Null if the journal is not in the data folder.</param>
    public StateMarkerFile(string keyFile, string? data)
    {
        _path = Beside(keyFile, MarkerName);
        FolderIdentity = data is null ? 0 : IdentityOf(Path.Combine(data, SealName));
        if (new FileInfo(_path) is not { Exists: true, Length: MarkerBytes })
            return;
        var reader = new CanonicalReader(File.ReadAllBytes(_path));
        if (reader.U8() == Version)
            Marker = new StateMarker(RollbackCounter.Read(ref reader), reader.Flag());
    }

    public ulong FolderIdentity { get; }

    public StateMarker Marker { get; private set; }

    public bool IsRestored => _settleRestore is not null;

    /// <summary>Called whenever the node records that it is the only member.</summary>
    public Action? OnAlone { get; set; }

    /// <summary>Also reads the <see cref="RestoreMark"/> of the journal.</summary>
    public static async Task<StateMarkerFile> OpenAsync(string keyFile, string? data, IKeySlots slots)
    {
        var file = new StateMarkerFile(keyFile, data);
        if (await RestoreMark.ReadAsync(slots) is { IsPending: true } mark)
            file._settleRestore = () => slots.Write(RestoreMark.SlotId, (mark with { IsPending = false }).ToArray());
        return file;
    }

    /// <summary>Call it before the journal of a member with peers is opened. If that is about to lose commits, which
    /// may be votes, the folder must count as restored, so that the node catches up as a learner.</summary>
    public static void BreakSealIfCommitsAreLost(string data, Action<string> say)
    {
        if (WalCheck.FindDamage(Path.Combine(data, DataFolder.JournalFile)) is not { } damage)
            return;
        File.Delete(Path.Combine(data, SealName));
        SecretFile.SyncName(Path.Combine(data, SealName));
        say($"the disk has returned wrong bytes: {damage}, so this node catches up from the others; check that disk");
    }

    /// <summary>The path of a file that belongs to one key. The keys of several nodes may share a folder.</summary>
    public static string Beside(string keyFile, string name) => Path.GetFileName(keyFile) == "node.key"
        ? Path.Combine(Path.GetDirectoryName(keyFile)!, name)
        : $"{keyFile}.{name}";

    public Task WriteAsync(StateMarker marker)
    {
        Marker = marker;
        if (!marker.HasPeers)
            OnAlone?.Invoke();
        var output = new ArrayBufferWriter<byte>(MarkerBytes);
        var writer = new CanonicalWriter(output);
        writer.U8(Version);
        marker.Stamp.Write(writer);
        writer.Flag(marker.HasPeers);
        return Task.Run(async () =>
        {
            // A marker is written only after the journal has stored that the node is a learner.
            if (_settleRestore is { } settle)
                await settle();
            _settleRestore = null;
            Store(output.WrittenSpan);
        });
    }

    // A write within one sector is atomic, and changes far fewer blocks than a new file and a rename.
    void Store(ReadOnlySpan<byte> bytes)
    {
        if (!_isCreated || new FileInfo(_path) is not { Exists: true, Length: MarkerBytes })
        {
            SecretFile.Write(_path, bytes);
            _isCreated = true;
            return;
        }
        using var file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, bytes, 0);
        DiskSyncs.Sync(file);
    }

    static ulong IdentityOf(string seal)
    {
        if (new FileInfo(seal) is not { Exists: true, Length: sizeof(ulong) })
            SecretFile.Write(seal, RandomNumberGenerator.GetBytes(sizeof(ulong)));
        return BitConverter.ToUInt64(File.ReadAllBytes(seal)) ^ FileIdentity.Of(seal);
    }
}
