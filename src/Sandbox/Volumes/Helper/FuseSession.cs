using System.Buffers;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Serves one mount. An operation is in the log before its caller gets the reply. Call all but
/// <see cref="Serve"/> under the lock.</summary>
sealed class FuseSession(SafeFileHandle device, LocalCopy copy, ObjectFetcher fetcher, Lock gate, Action wantRound)
{
    readonly Dictionary<long, byte[]> _withheld = [];
    bool _hasAsked;

    public RoundWindow Window { get; } = new();

    public bool HasEnded { get; private set; }

    /// <summary>Whether rounds are running, for which writers can wait.</summary>
    public bool IsAttached { get; set; }

    /// <summary>Returns when the mount is gone. An exception leaves the lock taken, so that no round can read half an
    /// operation; the process must then end.</summary>
    public void Serve(FileOperations files, IdMap ids)
    {
        // This thread sends its replies outside the lock, so parked requests need a buffer of their own.
        var (input, own, late) = (new byte[FuseRequest.BytesMax], NewHandler(), new Lazy<Handler>(NewHandler));
        var parked = new ParkedRequests(copy, fetcher, gate, message => Send(HasEnded
            ? late.Value.Reply.Finish(new FuseRequest(message).Unique, FileError.Io)
            : Handle(new(message), late.Value)));
        while (FuseDevice.Receive(device, input) is > 0 and var length)
        {
            gate.Enter();
            var hasEnded = HasEnded;
            var message = input.AsSpan(0, length);
            var reply = hasEnded || parked.TryPark(message) ? [] : Handle(new(message), own);
            gate.Exit();
            if (hasEnded)
                break;
            Send(reply);
        }
        lock (gate)
            End();
        device.Dispose();

        Handler NewHandler()
        {
            var reply = new FuseReply(new byte[FuseRequest.BytesMax]);
            return new(new(files, ids, reply), reply);
        }
    }

    public void ReleaseWriters()
    {
        foreach (var reply in _withheld.Values)
            FuseDevice.Send(device, reply);
        _withheld.Clear();
        _hasAsked = false;
    }

    /// <summary>Handles no further request, and drops the kernel's references.</summary>
    public void End()
    {
        if (HasEnded)
            return;
        HasEnded = true;
        ReleaseWriters();
        foreach (var inode in copy.Store.Inodes.Where(static one => one.Lookups > 0).ToList())
            copy.Store.Forget(inode, inode.Lookups);
    }

    /// <returns>Empty if there is no reply, or it comes later.</returns>
    ReadOnlySpan<byte> Handle(FuseRequest request, Handler handler)
    {
        // The caller has a signal, and could not even be killed while it waits.
        if (request.Operation == FuseOperation.Interrupt)
            return _withheld.Remove(request.I64(), out var withheld) ? withheld : [];
        var before = copy.UnreadBytes;
        if (Run(request, handler) is not { } error)
            return [];
        copy.RequireBoundedLog();
        var reply = handler.Reply.Finish(request.Unique, error);
        if (!IsAttached || copy.UnreadBytes <= Math.Max(before, Window.Bytes))
            return reply;
        _withheld[request.Unique] = reply.ToArray();
        if (!_hasAsked)
            wantRound();
        _hasAsked = true;
        return [];
    }

    FileError? Run(FuseRequest request, Handler handler)
    {
        try
        {
            return request.Operation == FuseOperation.Read ? Read(request, handler.Reply)
                : handler.Protocol.Handle(request);
        }
        catch (UnreadableExtentException)
        {
            return FileError.Io;
        }
    }

    /// <returns>Null if another thread waits for the disk, and replies.</returns>
    FileError? Read(FuseRequest request, FuseReply reply)
    {
        if (copy.Store.Find(request.Inode) is not { } inode)
            return FileError.NotFound;
        var (offset, wanted) = request.Range();
        var length = (int)Math.Clamp(inode.Attributes.Size - offset, 0, wanted);
        var bytes = reply.Append(length);
        copy.Store.Extents.NoteUse(inode, offset);
        var isOnDisk = inode.LocalBlocks > 0 && ExtentTable.Absent(inode, offset, offset + length) is [];
        if (!isOnDisk)
            copy.Store.Read(inode, offset, bytes);
        if (!isOnDisk || copy.Content.TryReadCached(inode.Id, offset, bytes))
            return FileError.None;
        reply.Reset();
        var (unique, file) = (request.Unique, copy.Content.Open(inode.Id));
        inode.DiskReads++;
        ThreadPool.QueueUserWorkItem(_ =>
        {
            ReadFromDisk(unique, file, offset, length);
            lock (gate)
                inode.DiskReads--;
        });
        return null;
    }

    void ReadFromDisk(long unique, SafeFileHandle file, long offset, int length)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(FuseReply.HeaderBytes + length);
        var reply = new FuseReply(buffer);
        using (file)
            ContentFiles.Read(file, offset, reply.Append(length));
        Send(reply.Finish(unique, FileError.None));
        ArrayPool<byte>.Shared.Return(buffer);
    }

    void Send(ReadOnlySpan<byte> reply)
    {
        try
        {
            if (!reply.IsEmpty)
                FuseDevice.Send(device, reply);
        }
        catch (ObjectDisposedException)
        {
            // The mount is gone.
        }
    }

    sealed record Handler(FuseProtocol Protocol, FuseReply Reply);
}
