using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>A host's access to objects and archives through one member, each on a stream of its own. Every failure is a
/// <see cref="Refusal"/>, with <see cref="Refusal.Unavailable"/> if a retry may succeed. Thread-safe.</summary>
sealed class MemberContent(ActorSystem system, IHostConnection connection)
{
    /// <summary>The transfers of other archives can take long.</summary>
    static readonly TimeSpan TurnWaitMax = TimeSpan.FromMinutes(10);

    static readonly TimeSpan TurnPause = TimeSpan.FromMilliseconds(250);

    /// <inheritdoc cref="IAppObjects.GetAsync"/>
    public Task<AppObject?> GetAsync(string key, int bytesMax, Func<int, byte[]>? allocate, CancellationToken cancel)
        => ExchangeAsync(Request(HostFrameKind.Get, key, bytesMax), async (frames, ended) =>
            (await ReadReplyAsync(frames, ended)).Read(HostMessages.ReadObjects) is not [var info] ? null
                : new AppObject(
                    info, (await frames.ReadAsync(bytesMax, ended, allocate)).Expect(HostFrameKind.Data).Body),
            cancel);

    /// <summary>The content is sent once the member has room for it. A key that exists keeps its content.</summary>
    /// <returns>Always true, since only a repetition uses a key again.</returns>
    public Task<bool> PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancel)
        => ExchangeAsync(Request(HostFrameKind.Put, key, content.Length), async (frames, ended) =>
        {
            await ReadReplyAsync(frames, ended);
            await frames.WriteAsync(new HostFrame(HostFrameKind.Data, 0, content), ended);
            await ReadReplyAsync(frames, ended);
            return true;
        }, cancel);

    /// <inheritdoc cref="IAppObjects.ListAsync"/>
    public Task<IReadOnlyList<AppObjectInfo>> ListAsync(string prefix, string? after, CancellationToken cancel)
        => ExchangeAsync<IReadOnlyList<AppObjectInfo>>(
            HostFrame.Of(HostFrameKind.List, writer =>
            {
                writer.Text(prefix);
                writer.Text(after ?? "");
            }),
            static async (frames, ended) => (await ReadReplyAsync(frames, ended)).Read(HostMessages.ReadObjects),
            cancel);

    /// <inheritdoc cref="IAppArchives.ReadAsync"/>
    public async Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel)
    {
        var deadline = system.Scheduler.MonotonicClock + TurnWaitMax;
        while (true)
        {
            try
            {
                await UseAsync(Request(HostFrameKind.Archive, file.Sha256, file.Size), async (frames, ended) =>
                {
                    using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
                    await using var content = new ArchiveStream(frames, hash, ended);
                    await read(content);
                    await content.VerifyAsync(file);
                    return true;
                }, cancel);
                return;
            }
            catch (Refusal busy) when (busy.Reason == HostMessages.Busy && system.Scheduler.MonotonicClock < deadline)
            {
                await system.Delay(TurnPause);
            }
        }
    }

    /// <summary>Runs the upload of a snapshot, for which the members keep room meanwhile.</summary>
    /// <exception cref="Refusal">It does not fit, and the upload has not begun.</exception>
    public Task<T> WithRoomAsync<T>(string app, long bytes, Func<Task<T>> upload, CancellationToken cancel)
        => UseAsync(Request(HostFrameKind.Room, app, bytes), (_, _) => upload(), cancel);

    static HostFrame Request(HostFrameKind kind, string name, long bytes) => HostFrame.Of(kind, writer =>
    {
        writer.Text(name);
        writer.I64(bytes);
    });

    static async Task<HostFrame> ReadReplyAsync(FrameStream frames, CancellationToken cancel)
        => (await frames.ReadAsync(HostLimits.MemberFrameBytesMax, cancel)).Expect();

    static async Task<T> RefusingAsync<T>(Func<Task<T>> transfer, CancellationToken cancel)
    {
        try
        {
            return await transfer();
        }
        catch (Exception fault) when (FrameStream.IsEnd(fault))
        {
            cancel.ThrowIfCancellationRequested();
            Background.Stopping.ThrowIfCancellationRequested();
            throw new Refusal(Refusal.Unavailable, $"a transfer with a member failed: {fault.Message}");
        }
    }

    /// <summary>The member limits the time, and the connection of a silent one is closed.</summary>
    Task<T> ExchangeAsync<T>(
        HostFrame request, Func<FrameStream, CancellationToken, Task<T>> exchange, CancellationToken cancel)
        => RefusingAsync(async () =>
        {
            using var running = new TimeLimit(system, null, cancel);
            await using var stream = await connection.OpenAsync(HostStream.Content, running.Token);
            var frames = new FrameStream(stream);
            await frames.WriteAsync(request, running.Token);
            return await exchange(frames, running.Token);
        }, cancel);

    /// <summary>Runs the caller's work once the member has agreed. Its exceptions, as of a full disk, stay its own.
    /// </summary>
    async Task<T> UseAsync<T>(
        HostFrame request, Func<FrameStream, CancellationToken, Task<T>> use, CancellationToken cancel)
    {
        using var running = new TimeLimit(system, null, cancel);
        var ended = running.Token;
        await using var stream = await RefusingAsync(() => connection.OpenAsync(HostStream.Content, ended), cancel);
        var frames = new FrameStream(stream);
        await RefusingAsync(async () =>
        {
            await frames.WriteAsync(request, ended);
            return await ReadReplyAsync(frames, ended);
        }, cancel);
        return await use(frames, ended);
    }

    /// <summary>The content ends only with a reply, which the member sends once it has verified the hash.</summary>
    sealed class ArchiveStream(FrameStream frames, IncrementalHash hash, CancellationToken ended) : Stream
    {
        ReadOnlyMemory<byte> _unread;
        byte[] _buffer = [];
        bool _isComplete;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        /// <summary>Skips what the reader has left. The member's check does not cover the way from there.</summary>
        public async Task VerifyAsync(AppFile file)
        {
            while (!_isComplete)
                await ReadFrameAsync();
            if (Convert.ToHexStringLower(hash.GetHashAndReset()) != file.Sha256)
                throw new Refusal(Refusal.Unavailable, $"{file.Path} has arrived with other content than was deployed");
        }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            cancellationToken.ThrowIfCancellationRequested();
            while (_unread.IsEmpty && !_isComplete)
                await ReadFrameAsync();
            var count = Math.Min(buffer.Length, _unread.Length);
            _unread[..count].CopyTo(buffer);
            _unread = _unread[count..];
            return count;
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
            => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        async Task ReadFrameAsync()
        {
            var frame = await RefusingAsync(
                () => frames.ReadAsync(HostLimits.MemberFrameBytesMax, ended, Reuse).AsTask(), ended);
            _isComplete = frame.Kind == HostFrameKind.Reply;
            _unread = _isComplete ? default : frame.Expect(HostFrameKind.Data).Body;
            hash.AppendData(_unread.Span);
        }

        byte[] Reuse(int size) => _buffer.Length >= size ? _buffer : _buffer = new byte[size];
    }
}
