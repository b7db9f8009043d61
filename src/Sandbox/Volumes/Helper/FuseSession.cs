using System.Buffers;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Serves one mount. An operation is in the log before its caller gets the reply, and none waits for the
/// network while it holds the lock. Call all but <see cref="Serve"/> under the lock.</summary>
sealed class FuseSession
{
    readonly Dictionary<long, byte[]> _withheld = [];
    readonly SafeFileHandle _device;
    readonly LocalCopy _copy;
    readonly ObjectFetcher _fetcher;
    readonly Lock _gate;
    readonly Action _wantRound;
    readonly ParkedRequests _parked;

    /// <summary>The serving thread sends its replies outside the lock, so other threads need a buffer of their own.
    /// </summary>
    Lazy<Handler> _late = null!;
    bool _hasAsked;

    public FuseSession(SafeFileHandle device, LocalCopy copy, ObjectFetcher fetcher, Lock gate, Action wantRound)
    {
        (_device, _copy, _fetcher, _gate, _wantRound) = (device, copy, fetcher, gate, wantRound);
        _parked = new(copy, fetcher, gate, message => AnswerLate(message, waitsForDisk: false));
    }

    public RoundWindow Window { get; } = new();

    public bool HasEnded { get; private set; }

    /// <summary>Returns when the mount is gone. An exception leaves the lock taken, so that no round can read half an
    /// operation; the process must then end.</summary>
    public void Serve(FileOperations files, IdMap ids)
    {
        var (input, own) = (new byte[FuseRequest.BytesMax], NewHandler());
        _late = new(NewHandler);
        while (FuseDevice.Receive(_device, input) is > 0 and var length)
        {
            _gate.Enter();
            var hasEnded = HasEnded;
            var message = input.AsSpan(0, length);
            var reply = hasEnded || _parked.TryPark(message) ? [] : Handle(message, own, waitsForDisk: false);
            _gate.Exit();
            if (hasEnded)
                break;
            Send(reply);
        }
        lock (_gate)
            End();
        _device.Dispose();

        Handler NewHandler()
        {
            var reply = new FuseReply(new byte[FuseRequest.BytesMax]);
            return new(new(files, ids, reply), reply);
        }
    }

    public void ReleaseWriters()
    {
        foreach (var reply in _withheld.Values)
            FuseDevice.Send(_device, reply);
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
        foreach (var inode in _copy.Store.Inodes.Where(static one => one.Lookups > 0).ToList())
            _copy.Store.Forget(inode, inode.Lookups);
    }

    void AnswerLate(byte[] message, bool waitsForDisk) => Send(HasEnded
        ? _late.Value.Reply.Finish(new FuseRequest(message).Unique, FileError.Io)
        : Handle(message, _late.Value, waitsForDisk));

    /// <returns>Empty if there is no reply, or it comes later.</returns>
    ReadOnlySpan<byte> Handle(ReadOnlySpan<byte> message, Handler handler, bool waitsForDisk)
    {
        var request = new FuseRequest(message);
        // The caller has a signal, and could not even be killed while it waits.
        if (request.Operation == FuseOperation.Interrupt)
            return _withheld.Remove(request.I64(), out var withheld) ? withheld : [];
        var before = _copy.UnreadBytes;
        if (Run(message, handler, waitsForDisk) is not { } error)
        {
            handler.Reply.Reset();
            return [];
        }
        _copy.RequireBoundedLog();
        var reply = handler.Reply.Finish(request.Unique, error);
        if (!_copy.IsAttached || _copy.UnreadBytes <= Math.Max(before, Window.Bytes))
            return reply;
        _withheld[request.Unique] = reply.ToArray();
        if (!_hasAsked)
            _wantRound();
        _hasAsked = true;
        return [];
    }

    FileError? Run(ReadOnlySpan<byte> message, Handler handler, bool waitsForDisk)
    {
        var request = new FuseRequest(message);
        _fetcher.Prepared = _parked.Fetched;
        try
        {
            return request.Operation == FuseOperation.Read ? Read(message, handler.Reply, waitsForDisk)
                : handler.Protocol.Handle(request);
        }
        catch (UnreadableExtentException unreadable)
        {
            if (!unreadable.IsPending)
                return FileError.Io;
            _parked.Park(message, unreadable.Key);
            return null;
        }
        finally
        {
            _fetcher.Prepared = null;
        }
    }

    /// <returns>Null if another thread waits for the disk, and replies.</returns>
    FileError? Read(ReadOnlySpan<byte> message, FuseReply reply, bool waitsForDisk)
    {
        var request = new FuseRequest(message);
        if (_copy.Store.Find(request.Inode) is not { } inode)
            return FileError.NotFound;
        var (offset, wanted) = request.Range();
        var length = (int)Math.Clamp(inode.Attributes.Size - offset, 0, wanted);
        _copy.Store.Extents.NoteUse(inode, offset);
        // Objects that were fetched for it must be used now.
        if (_copy.Store.Editor.TryRead(inode, offset, reply.Append(length), waitsForDisk || _parked.Fetched.Count > 0))
            return FileError.None;
        var unread = Array.FindAll(ExtentTable.Overlapping(inode, offset, offset + length), one => one.LacksSums);
        var from = Math.Min(offset, unread.FirstOrDefault()?.From ?? offset);
        var to = Math.Max(offset + length, unread.LastOrDefault()?.To ?? 0);
        var (kept, range) = (message.ToArray(), new UpcomingRead(inode.Id, from, (int)(to - from)));
        ThreadPool.QueueUserWorkItem(_ => ReadFromDisk(kept, range));
        return null;
    }

    /// <summary>Fills the page cache outside the lock. The content is verified under it, where it cannot change.
    /// </summary>
    void ReadFromDisk(byte[] message, UpcomingRead range)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(range.Length);
        _copy.Content.Prefetch(range, buffer);
        ArrayPool<byte>.Shared.Return(buffer);
        _gate.Enter();
        AnswerLate(message, waitsForDisk: true);
        _gate.Exit();
    }

    void Send(ReadOnlySpan<byte> reply)
    {
        try
        {
            if (!reply.IsEmpty)
                FuseDevice.Send(_device, reply);
        }
        catch (ObjectDisposedException)
        {
            // The mount is gone.
        }
    }

    sealed record Handler(FuseProtocol Protocol, FuseReply Reply);
}
