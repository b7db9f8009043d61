namespace QuilActors.Protocols.Services.Apps;

/// <summary>This node's copy of a volume, as a primary, a standby or a tool's temporary copy. It begins empty. Paths
/// are relative to the volume's root. After a failure of the copy itself, every call fails.</summary>
/// <remarks>Chunks hold records, and <see cref="IPageReader.Pages"/> counts them in blocks. Changes are recorded
/// whether attached or not, but only an attached copy makes writers wait for rounds. A snapshot is always available and
/// fuzzy: it is valid with the batches from a position that was committed before its first read, to that of a round
/// which began after its last. Its image is exact only if nothing changed meanwhile.</remarks>
interface IVolumeFile : IDatabaseFile
{
    /// <summary>As of the last call, including changes that have not been read.</summary>
    VolumeState State { get; }

    /// <summary>Null for a copy that always has all of its content.</summary>
    IVolumeExtents? Extents => null;

    /// <summary>Beyond this, writes fail with <c>ENOSPC</c>. It takes effect with the next call.</summary>
    long BytesMax { get; set; }

    /// <summary>Called on any thread when writers wait for the next round.</summary>
    Action? OnRoundWanted { get; set; }

    /// <summary>Like <see cref="IDatabaseFile.ReadChangesAsync"/>. While output waits for rounds, they stay small.
    /// </summary>
    /// <param name="allowsBulk">Whether the batch may have bulk objects.</param>
    Task<IPageReader?> ReadRoundAsync(bool hasOutput, bool allowsBulk) => ReadChangesAsync(CheckpointMode.Never);

    /// <summary>Loads the last checkpoint. The files may be ahead of it, so replay the log to its head, and verify
    /// only there.</summary>
    /// <returns>Null if there is none; the copy is then empty.</returns>
    Task<VolumeCheckpoint?> ResumeAsync();

    /// <summary>Closes the copy, and deletes all of its content.</summary>
    Task DiscardAsync() => Task.CompletedTask;

    /// <summary>Like <see cref="IDatabaseFile.RestoreAsync"/>, but continues from the present content.</summary>
    Task ReplayAsync(Func<IPageWriter, Task> write);

    /// <summary>Syncs the files and saves the metadata. Replay keeps a checkpoint, and any other change deletes it.
    /// </summary>
    /// <returns>False if the content is not that of the position.</returns>
    Task<bool> TrySaveAsync(VolumeCheckpoint checkpoint);

    /// <summary>Replaces a folder with the content of a tar file, which may be compressed with gzip. Only for a
    /// temporary copy, which a failure leaves incomplete.</summary>
    /// <param name="folder">Empty for the whole volume.</param>
    /// <exception cref="Refusal">The archive is invalid or too large.</exception>
    Task ImportAsync(string folder, Stream tar);

    /// <summary>Writes a folder as a tar file, with an empty NAME.lost for each lost file. Only for a temporary copy.
    /// </summary>
    Task ExportAsync(string folder, Stream tar);

    /// <summary>Writes all files to a tar file in the copy's folder. No sandbox may be running.</summary>
    /// <returns>Its path.</returns>
    Task<string> SaveArchiveAsync();

    /// <returns>Zero if the path is not a regular file.</returns>
    Task<long> SizeOfAsync(string path);

    /// <returns>False if the path is not a regular file. Links are never followed.</returns>
    Task<bool> TryReadFileAsync(string path, Stream content);

    /// <summary>Creates or replaces a file and its parents, within one batch. No sandbox may be running.</summary>
    /// <param name="content">Null deletes the file, if there is one.</param>
    Task WriteFileAsync(string path, Stream? content);

    /// <summary>For a rescue: judges the files that were replayed since the last call. The first call only begins.
    /// </summary>
    Task JudgeWritesAsync(Doubt doubt) => throw new NotSupportedException();

    /// <summary>Ends a rescue, and names the files in doubt.</summary>
    /// <param name="mends">Whether records were left out, so that names and attributes may not agree.</param>
    Task<NamedFiles> EndRescueAsync(bool mends) => throw new NotSupportedException();

    /// <summary>Mounts the volume for a program of the node, such as a SQL session.</summary>
    Task<VolumeAccess> AccessAsync();
}

/// <summary>Which of the files that a batch has changed are in doubt.</summary>
enum Doubt : byte
{
    None,
    Written,

    /// <summary>Also those whose attributes it has changed, since a part of it is lost.</summary>
    Changed,
}

/// <summary>This node's copies of volumes. They are only a cache of the logs. Thread-safe.</summary>
interface IVolumeFiles
{
    /// <summary>The error code of a member that cannot mount volumes.</summary>
    const string Unsupported = "VolumeUnsupported";

    /// <summary>Tries a mount, and remembers a success. Temporary copies need none.</summary>
    /// <returns>The cause and the remedy; null if volumes work.</returns>
    Task<string?> FindProblemAsync(CancellationToken cancel);

    /// <summary>Closes the app's previous copy, if it is still open. It does not block.</summary>
    IVolumeFile Open(long serial);

    /// <summary>Whether the disk has content of the app.</summary>
    bool HasCopy(long serial) => false;

    /// <summary>Whether that content dates from shared snapshots, and is not encrypted.</summary>
    bool HasPlainCopy(long serial) => false;

    /// <summary>Marks it as a last copy, without opening it.</summary>
    void KeepCopy(long serial)
    {
    }

    /// <summary>A copy that records no changes, and is deleted when disposed.</summary>
    IVolumeFile OpenTemporary();

    /// <summary>A temporary copy of what a host has written. It is parsed in a sandbox without the node's keys.
    /// </summary>
    IVolumeFile OpenConfined();

    /// <summary>Closes and deletes the copies of the apps whose serials match. A last copy is only closed.</summary>
    Task DeleteAsync(Func<long, bool> isRemoved);
}

/// <summary>Identifies the content of a volume. The default value is an empty one.</summary>
/// <param name="Bytes">Of the blocks that are not all zeros.</param>
/// <param name="Files">The names of files, folders and links.</param>
readonly record struct VolumeState(long Bytes, long Files, ulong Checksum)
{
    public const int BlockBytes = 4_096;
    public const long DefaultBytesMax = 10L << 30, FilesMax = 1_000_000;

    public DatabaseImage ToImage() => new(BlockBytes, (int)(Bytes / BlockBytes), Checksum, ImageKind.Volume, Files);
}

/// <param name="LogId">The <see cref="DatabaseRow.Id"/> that the position belongs to.</param>
sealed record VolumeCheckpoint(long LogId, DatabasePosition Position)
{
    /// <summary>Null if the copy has no extents.</summary>
    public ExtentBase? Base { get; init; }
}

/// <param name="Prefix">Put before a command, it runs that where the volume is mounted.</param>
/// <param name="Root">The volume's root for that command. The app controls the links below it.</param>
sealed record VolumeAccess(IReadOnlyList<string> Prefix, string Root);

/// <summary>The folders of a volume that a sandbox sees. A new one first receives the archives' files at its path,
/// within one batch.</summary>
sealed record VolumeMounts(IVolumeFile Volume, IReadOnlyList<VolumeMount> Mounts)
{
    /// <summary>If set, it is told before the start of up to 20 files of the archives that the volume lacks or has
    /// with other content, by their paths in the sandbox.</summary>
    public Action<IReadOnlyList<string>>? OnHidden { get; init; }

    /// <summary>Null unless a mount is /app, which the sandbox fills instead.</summary>
    public KeptApp? App { get; init; }
}

/// <summary>The version whose files a volume at /app gets.</summary>
/// <param name="Content">Changes with those files.</param>
/// <param name="Updates">False for a further process, which finds them there.</param>
sealed record KeptApp(string Content, long DeployedAt, bool Updates);

/// <param name="Path">In the sandbox: absolute and normalised, and not inside another mount.</param>
/// <param name="Folder">In the volume.</param>
sealed record VolumeMount(string Path, string Folder)
{
    /// <summary>The volume mirrors the sandbox, so a later version may keep a parent or a child instead.</summary>
    public static VolumeMount At(string path) => new(path, path.TrimStart('/'));
}
