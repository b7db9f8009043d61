using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The program of the helper, which holds one copy of a volume. The mount is not in its namespace, so it
/// cannot wait for itself. Any failure but a <see cref="Refusal"/> ends the process, since the store and its log may
/// then differ.</summary>
/// <param name="signals">Brings descriptors from the node, and tells it that a round is wanted.</param>
[SupportedOSPlatform("linux")]
sealed class VolumeServer(LocalCopy copy, ObjectFetcher fetcher, Lock gate, SafeFileHandle signals)
{
    /// <summary>The exit code is this plus the <see cref="DatabaseFault"/>.</summary>
    public const int FirstFaultCode = 64;

    public const int WrongBytesCode = FirstFaultCode - 1;

    public const string LockFile = "lock";

    const int SignalsDescriptor = 0, RequestsDescriptor = 3, SnapshotsDescriptor = 4, ObjectsDescriptor = 5;
    const int TransferBytes = 64 << 10;

    static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(10);

    readonly RecordChunk _chunk = new();
    FuseSession? _mount;

    VolumeTree Tree => new(copy.Files);

    public static int Run(string folder, bool isLogged) => Run(folder, isLogged, Own(SignalsDescriptor),
        [Own(RequestsDescriptor), Own(SnapshotsDescriptor), Own(ObjectsDescriptor)]);

    /// <summary>Holds a temporary copy, below the folder that the node deletes.</summary>
    public static int RunConfined()
    {
        var signals = Own(SignalsDescriptor);
        Descriptors.Receive(signals, new byte[1], out var sockets);
        return Run($"{ProcessSpec.DataPath}/copy", isLogged: false, signals, sockets);
    }

    static SafeFileHandle Own(int descriptor) => new(descriptor, ownsHandle: true);

    /// <param name="sockets">For requests, snapshots and objects.</param>
    static int Run(string folder, bool isLogged, SafeFileHandle signals, SafeFileHandle[] sockets)
    {
        Directory.CreateDirectory(folder, FileTree.OwnerOnly);
        // Keeps a second helper out of the folder.
        using var owned = File.OpenHandle(
            $"{folder}/{LockFile}", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        var fetcher = new ObjectFetcher(VolumeChannel.StreamOf(sockets[2]));
        var copy = new LocalCopy(folder, isLogged) { Fetch = fetcher.Get, FindPart = fetcher.FindPart };
        var gate = new Lock();
        AppDomain.CurrentDomain.UnhandledException += (_, thrown) => Abort((Exception)thrown.ExceptionObject, copy);
        var server = new VolumeServer(copy, fetcher, gate, signals);
        using VolumeChannel requests = new(sockets[0]), snapshots = new(sockets[1]);
        // Either may be busy when the node ends.
        using var orphaned = new SemaphoreSlim(0);
        StartThread("requests", () => requests.Serve(server.Answer), orphaned);
        StartThread("snapshots", () => snapshots.Serve(new SnapshotServer(copy, gate).Answer), orphaned);
        StartThread("objects", fetcher.Receive, orphaned);
        var memory = new HelperMemory();
        while (!orphaned.Wait(TrimInterval))
        {
            fetcher.Trim();
            memory.TrimIfGrown();
        }
        Environment.Exit(0);
        return 0;
    }

    static void StartThread(string name, Action work, SemaphoreSlim? ended = null) => new Thread(() =>
    {
        work();
        ended?.Release();
    })
    { Name = name, IsBackground = true }.Start();

    /// <summary>It runs before the failed thread releases any lock.</summary>
    static void Abort(Exception fault, LocalCopy copy)
    {
        var cause = fault is InvalidDataException
            ? DatabaseException.Damaged(fault.Message) : DatabaseException.From(fault);
        Console.Error.WriteLine(cause.About(ImageKind.Volume).Message);
        try
        {
            // A full disk or a damaged log says nothing against the files.
            if (cause.Fault == DatabaseFault.Unavailable)
                copy.Distrust();
        }
        catch (Exception second) when (FileTree.IsFileError(second))
        {
            Console.Error.WriteLine(second.Message);
        }
        Environment.Exit(fault is WrongBytesException ? WrongBytesCode : FirstFaultCode + (int)cause.Fault);
    }

    static string PathOf(ReadOnlySpan<byte> body) => ByteNames.FromText(VolumeJson.Decode<string>(body));

    (VolumeReply, ReadOnlyMemory<byte>) Answer(VolumeRequest request, ReadOnlyMemory<byte> body)
    {
        VolumeReply reply;
        lock (gate)
        {
            copy.Shares = request.Shares;
            copy.SetLimits(request.BytesMax, request.SpareBytes);
            try
            {
                var result = Handle(request.Verb, body.Span);
                reply = Status();
                if (request.Verb is not (VolumeVerb.FirstChanges or VolumeVerb.NextChanges))
                    return (reply, result);
            }
            catch (Exception fault) when (VolumeRefusal.Of(fault) is { } refused)
            {
                return (Status() with { IsRefused = true }, VolumeJson.Encode(refused));
            }
        }
        var (content, bytes, isBulk) = copy.Taken.Next(_chunk);
        return (reply with { RecordBytes = bytes, HasMore = copy.Taken.Bytes > 0, IsBulk = isBulk }, content);
    }

    VolumeReply Status() => new(copy.Settle(), copy.UnreadBytes, _mount is { HasEnded: false }) { Usage = copy.Usage };

    byte[] Handle(VolumeVerb verb, ReadOnlySpan<byte> body)
    {
        // The kernel's caches would not see these changes.
        if (verb is VolumeVerb.Resume or VolumeVerb.Clear or VolumeVerb.Replay or VolumeVerb.Mount
            or VolumeVerb.Import or VolumeVerb.WriteFile or VolumeVerb.DeleteFile)
            _mount?.End();
        switch (verb)
        {
            case VolumeVerb.Reuse:
                return VolumeJson.Encode(copy.TryReuse(VolumeJson.Decode<DatabaseImage>(body)));
            case VolumeVerb.Resume:
                return VolumeJson.Encode(copy.Resume());
            case VolumeVerb.Save:
                return VolumeJson.Encode(copy.TrySave(VolumeJson.Decode<VolumeCheckpoint>(body)));
            case VolumeVerb.Seed:
                return VolumeJson.Encode(Seed(VolumeJson.Decode<SeedRequest>(body)));
            case VolumeVerb.Import or VolumeVerb.Export or VolumeVerb.ReadFile or VolumeVerb.WriteFile:
                return VolumeJson.Encode(TryTransfer(verb, PathOf(body)));
            case VolumeVerb.FileSize:
                return VolumeJson.Encode(FindFile(PathOf(body))?.Attributes.Size ?? 0);
            case VolumeVerb.EndRescue:
                return VolumeJson.Encode(copy.EndRescue(mends: body is [1]));
            case VolumeVerb.JudgeWrites:
                copy.JudgeWrites((Doubt)body[0]);
                break;
            case VolumeVerb.Clear:
                copy.Clear();
                break;
            case VolumeVerb.BeginBulk:
                copy.Store.Batch = VolumeJson.Decode<BatchObjects>(body);
                break;
            case VolumeVerb.Replay:
                copy.Replay(_chunk.Decode(body));
                break;
            case VolumeVerb.CloseGaps:
                copy.CloseGaps(VolumeJson.Decode<DatabaseImage>(body));
                break;
            case VolumeVerb.Attach or VolumeVerb.Detach:
                copy.IsAttached = verb == VolumeVerb.Attach;
                _mount?.ReleaseWriters();
                break;
            case VolumeVerb.FirstChanges:
                copy.TakeChanges(allowsBulk: body is [_, 1]);
                _mount?.Window.OnRound(copy.Taken.Bytes, Stopwatch.GetElapsedTime(0), hasOutput: body is [1, _]);
                _mount?.ReleaseWriters();
                break;
            case VolumeVerb.DeleteFile:
                Tree.DeleteIfPresent(VolumeTree.Split(PathOf(body)));
                break;
            case VolumeVerb.Mount:
                Mount(VolumeJson.Decode<IdMap>(body));
                break;
        }
        return [];
    }

    void Mount(IdMap ids)
    {
        var files = copy.Files;
        var mount = _mount = new(ReceiveDescriptor(), copy, fetcher, gate, () => Descriptors.Send(signals, [1], []));
        StartThread("fuse", () => mount.Serve(files, ids));
    }

    string[] Seed(SeedRequest request)
    {
        var seeders = request.Seeds.Select(seed => new VolumeSeeder(Tree, seed)).ToList();
        seeders.ForEach(static seeder => seeder.RequireNoConflict());
        foreach (var seeder in seeders.Where(static one => one.IsNeeded))
        {
            if (seeder.ChangesCachedFolder && !request.KeepsMount)
                _mount?.End();
            seeder.Seed();
        }
        return [.. seeders.SelectMany(static seeder => seeder.FindHidden()).Take(request.HiddenMax)];
    }

    /// <returns>False if there is no file to read.</returns>
    bool TryTransfer(VolumeVerb verb, string path)
    {
        using var socket = VolumeChannel.StreamOf(ReceiveDescriptor());
        using var content = new BufferedStream(socket, TransferBytes);
        if (verb == VolumeVerb.Import)
            new VolumeTar(Tree, path).Import(content, StartsAsGzip(socket.Socket));
        else if (verb == VolumeVerb.Export)
            new VolumeExport(Tree, path, copy.HasRoomForExport).Write(content);
        else if (verb == VolumeVerb.WriteFile)
            Tree.ReplaceFile(VolumeTree.Split(path), content);
        else if (FindFile(path) is { } file)
            Tree.CopyTo(file, content);
        else
            return false;
        return true;

        static bool StartsAsGzip(Socket socket)
        {
            var first = new byte[1];
            return socket.Receive(first, SocketFlags.Peek) == 1 && first is [0x1F];
        }
    }

    Inode? FindFile(string path)
        => Tree.Find(VolumeTree.Split(path)) is { Attributes.Kind: InodeKind.File } file ? file : null;

    SafeFileHandle ReceiveDescriptor() => Descriptors.Receive(signals, new byte[1], out var passed) > 0
        && passed is [var descriptor] ? descriptor : throw new IOException("the node sent no descriptor");
}
