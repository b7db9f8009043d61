using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Gateways.Apps;

/// <summary>Makes and checks the temporary copies of exports, imports and restores. Closing one deletes it.</summary>
sealed class DatabaseCopies
{
    /// <summary>Where the header says whether the file uses a rollback journal (1) or a write-ahead log (2).</summary>
    const int JournalModeOffset = 18;

    const int BufferBytes = 1 << 20;

    readonly string _folder;
    readonly Func<DiskUse, long> _spareBytes;
    readonly StartSql _startSql;

    /// <param name="folder">What a crash has left there is deleted.</param>
    /// <param name="spareBytes">The disk space that a use may still take.</param>
    public DatabaseCopies(string folder, Func<DiskUse, long> spareBytes, StartSql startSql)
    {
        (_folder, _spareBytes, _startSql) = (folder, spareBytes, startSql);
        foreach (var left in Directory.CreateDirectory(folder).EnumerateFiles())
            left.Delete();
        foreach (var left in Directory.GetDirectories(folder, $"*{IConfinedDatabases.FolderSuffix}"))
            Directory.Delete(left, recursive: true);
    }

    /// <summary>Null on a node that keeps no volumes.</summary>
    public Lazy<IVolumeFiles>? Volumes { get; init; }

    /// <summary>Null on a node that runs no processes.</summary>
    public Lazy<IConfinedDatabases>? Confined { get; init; }

    public DiskFaults? DiskFaults { get; init; }

    /// <summary>What a prune may store again. It needs that space twice.</summary>
    public long RepackBytes => _spareBytes(DiskUse.NewData) / 4;

    /// <summary>Without a write-ahead log, a file also opens in a read-only folder.</summary>
    public static void SetJournalMode(CheckedFile file, bool isWal)
    {
        if (file.Length > 0)
            file.ChangeHeader(JournalModeOffset, isWal ? [2, 2] : [1, 1]);
    }

    /// <param name="name">Null for a random one.</param>
    public CheckedFile Create(string? name = null)
    {
        var file = new FileStream(Path.Combine(_folder, name ?? Path.GetRandomFileName()), FileMode.CreateNew,
            FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file.SafeFileHandle, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return new(file) { OnWrongBytes = () => DiskFaults?.Note("a temporary copy") };
    }

    /// <summary>An empty copy of the kind that the plan restores.</summary>
    public ITemporaryCopy CreateFor(RestorePlan plan)
    {
        var image = plan.Snapshot.Position.Image;
        RequireSpace(DiskUse.ExistingData, plan.CopyBytes ?? Math.Max(image.Bytes, plan.Database.Head.Image.Bytes));
        var isHosted = plan.Database.WasHosted;
        if (image.IsVolume)
            return CreateVolume(isHosted);
        var confined = isHosted ? RequireConfined() : null;
        return new TemporaryDatabase(Create())
        {
            SpareBytes = () => _spareBytes(DiskUse.ExistingData),
            Confined = confined,
        };
    }

    public TemporaryVolume CreateVolume(bool isConfined = false)
    {
        var volumes = Volumes ?? throw new Refusal(Refusal.Invalid, "this node keeps no volumes; use another node");
        var files = isConfined ? volumes.Value.OpenConfined() : volumes.Value.OpenTemporary();
        files.BytesMax = VolumeRules.LimitMax;
        return new(files) { DiskFaults = DiskFaults, IsConfined = isConfined };
    }

    /// <summary>Replaces a folder of the copy, within the volume's limit and the disk's.</summary>
    public async Task UnpackAsync(TemporaryVolume volume, string folder, Stream tar, long bytesMax)
    {
        volume.Files.BytesMax = Math.Min(bytesMax, volume.Files.State.Bytes + _spareBytes(DiskUse.NewData));
        await volume.Files.ImportAsync(folder, tar);
    }

    /// <summary>Copies the database out of a volume, and lets SQLite recover it from its journals.</summary>
    public async Task ExtractAsync(TemporaryVolume volume, CheckedFile file, CancellationToken cancel)
    {
        await using CheckedFile wal = Create(file.Name + "-wal"), journal = Create(file.Name + "-journal"),
            index = Create(file.Name + "-shm");
        foreach (var (suffix, copy) in new[] { ("", file), ("-wal", wal), ("-journal", journal) })
        {
            var bytes = await volume.Files.SizeOfAsync(VolumeRules.DatabaseFile + suffix);
            // Other commands may take space meanwhile.
            copy.BeforeWrite = () => RequireSpace(DiskUse.ExistingData, bytes - copy.Length);
            copy.BeforeWrite();
            await volume.Files.TryReadFileAsync(VolumeRules.DatabaseFile + suffix, copy);
        }
        if (wal.Length + journal.Length == 0)
            return;
        // Recovery can add their pages to the file.
        RequireSpace(DiskUse.ExistingData, wal.Length + journal.Length);
        if (SqliteFormat.NamesSuperJournal(journal.Handle))
            throw new Refusal(Refusal.Failed, "a transaction across attached databases was unfinished; try again");
        await Task.Run(() => Array.ForEach([file, wal, journal], static copy => copy.VerifyAll()), cancel);
        var recovery = volume.IsConfined
            ? RequireConfined().RecoverAsync(file.Name, cancel) : RecoverAsync(file, cancel);
        if (await recovery is { } failure)
            throw new Refusal(Refusal.Failed, $"SQLite cannot open it: {failure}; use `quil app volume export`");
        await Task.Run(file.Rehash, cancel);
    }

    /// <summary>Stores an upload, so that it can be read more than once.</summary>
    public async Task SpoolAsync(CheckedFile file, Stream upload, long bytesMax, CancellationToken cancel)
    {
        var buffer = new byte[BufferBytes];
        while (await upload.ReadAtLeastAsync(buffer, BufferBytes, throwOnEndOfStream: false, cancel) is > 0 and var n)
        {
            if (file.Length + n > bytesMax)
                throw new Refusal(Refusal.OverLimit, $"the file may have {bytesMax >> 20} MiB");
            RequireSpace(DiskUse.NewData, n);
            await file.WriteAsync(buffer.AsMemory(0, n), cancel);
        }
    }

    /// <exception cref="Refusal">The upload is not an intact SQLite database.</exception>
    public async Task ReceiveAsync(CheckedFile file, Stream upload, CancellationToken cancel)
    {
        var magic = new byte[SqliteFormat.Magic.Length];
        var count = await upload.ReadAtLeastAsync(magic, magic.Length, throwOnEndOfStream: false, cancel);
        if (!magic.AsSpan(0, count).SequenceEqual(SqliteFormat.Magic))
            throw Input.Wrong("the file", "an unencrypted SQLite database; pipe SQL text into `quil app db shell`");
        await file.WriteAsync(magic, cancel);
        await SpoolAsync(file, upload, DatabaseLimits.BytesMax, cancel);
        SetJournalMode(file, isWal: false);
        if (await FindDamageAsync(file, cancel) is { } damage)
        {
            await Task.Run(file.VerifyAll, cancel);
            throw new Refusal(Refusal.Invalid, $"the file is damaged, so nothing was imported: {damage}; "
                + "copy a database that is in use with VACUUM INTO");
        }
        SetJournalMode(file, isWal: true);
    }

    IConfinedDatabases RequireConfined()
        => Confined?.Value ?? throw new Refusal(Refusal.Invalid, "this node runs no processes; use another node");

    /// <returns>Null unless it has failed.</returns>
    async Task<string?> RecoverAsync(CheckedFile file, CancellationToken cancel)
    {
        await using var sql = new SqlProcess(_startSql(file.Name));
        var lines = await sql.QueryAsync("PRAGMA schema_version; PRAGMA wal_checkpoint", cancel);
        return lines.Find(static line => line.Error is not null)?.Error;
    }

    /// <summary>A check cannot run if it needs a collation or function of the app, so weaker ones follow.</summary>
    async Task<string?> FindDamageAsync(CheckedFile file, CancellationToken cancel)
    {
        await using var sql = new SqlProcess(_startSql(file.Name));
        foreach (var check in (string[])["integrity_check(1)", "quick_check(1)", "quick_check(sqlite_schema)"])
        {
            var verdict = (await sql.QueryAsync($"PRAGMA {check}", cancel))
                .Select(static line => line.Error ?? line.Row?[0].ToString()).OfType<string>().First();
            if (verdict == "ok")
                return file.Length % SqliteFormat.SizeOf(file.Handle).PageSize == 0 ? null : "it is truncated";
            if (verdict.Split(' ') is not (["no", "such", ..] or ["unknown", "function:", ..]))
                return FailureText.Of(verdict);
        }
        return "its schema cannot be read";
    }

    void RequireSpace(DiskUse use, long bytes)
    {
        if (_spareBytes(use) < bytes)
        {
            throw new Refusal(Refusal.OverLimit,
                "this node has no disk space for a temporary copy of the data; free some, or use another node");
        }
    }
}
