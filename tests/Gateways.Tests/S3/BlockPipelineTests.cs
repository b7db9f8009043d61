using System.Collections.Concurrent;
using System.Threading.Channels;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.S3;

/// <summary>Uploads and downloads of several blocks, whose answers the test gives in the order that it chooses.
/// </summary>
public sealed class BlockPipelineTests
{
    const int Block = FilesLimits.BlockBytes;

    static readonly FilesFailed Lost = new(FilesError.Integrity, "the block is lost");

    readonly Channel<(uint Number, TaskCompletionSource<object> Answer)> _asked
        = Channel.CreateUnbounded<(uint, TaskCompletionSource<object>)>();

    readonly ConcurrentQueue<object> _others = new();
    readonly FakeFiles _files = new();
    WriteWindow _window = new(static () => TimeSpan.Zero);

    FilesClient Client => new((message, _) =>
    {
        if (((message as StoreBlock)?.Number ?? (message as ReadBlock)?.Number) is not { } number)
        {
            _others.Enqueue(message);
            return Task.FromResult(_files.Answer(message));
        }
        var answer = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        _asked.Writer.TryWrite((number, answer));
        return answer.Task;
    })
    { WriteWindow = _window };

    [Theory]
    [InlineData(1, 100, 0)]
    [InlineData(50, 48, 9)]
    [InlineData(300, 48, WriteWindow.ExtraMax)]
    [InlineData(3000, 0.4, 0)]
    public void The_window_follows_the_link(int roundTripMs, double blocksPerSecond, int extra)
    {
        var window = new WriteWindow(() => TimeSpan.FromMilliseconds(roundTripMs));
        for (var round = 0; round < 3; round++)
        {
            var blocks = Enumerable.Range(0, 4 + window.Extra).ToList();
            var took = TimeSpan.FromSeconds(Math.Max(roundTripMs / 1000.0, blocks.Count / blocksPerSecond));
            blocks.ForEach(_ => window.OnSent());
            blocks.ForEach(_ => window.OnAnswered(took));
        }
        Assert.Equal(extra, Enumerable.Range(0, 100).Count(_ => window.TryBorrow()));
    }

    [Fact]
    public async Task An_upload_fills_a_wide_window_and_a_failure_returns_it()
    {
        _files.Answer(new CreateBucket("docs"));
        _window = new WriteWindow(static () => TimeSpan.FromMilliseconds(300));
        MeasureFastLink();
        var upload = new BlockWriter(Client, new BlockBuffers(4, TimeProvider.System), TimeProvider.System).PutAsync(
            new BeginUpload("docs", "a", "", new Dictionary<string, string>()),
            static (buffer, _) => ValueTask.FromResult(buffer.Length), static () => new BodyEnd(new byte[16]), default);
        var answers = await NextAsync(4 + WriteWindow.ExtraMax);
        Assert.False(_window.TryBorrow());

        foreach (var answer in answers.Values)
            answer.SetResult(Lost);
        await Assert.ThrowsAsync<FilesException>(() => upload.WaitAsync(Hang.Limit));
        Assert.Equal(0, _window.Extra);
        MeasureFastLink();
        Assert.Equal(WriteWindow.ExtraMax, Enumerable.Range(0, 100).Count(_ => _window.TryBorrow()));

        void MeasureFastLink()
        {
            _window.OnSent();
            _window.OnAnswered(TimeSpan.FromMilliseconds(1));
        }
    }

    [Fact]
    public async Task A_failed_upload_is_aborted_after_its_last_answer_and_frees_its_buffers()
    {
        const int InFlight = FilesLimits.BlocksInFlightMax / 2;
        _files.Answer(new CreateBucket("docs"));
        var buffers = new BlockBuffers(InFlight, TimeProvider.System);
        var upload = new BlockWriter(Client, buffers, TimeProvider.System).PutAsync(
            new BeginUpload("docs", "a", "", new Dictionary<string, string>()),
            static (buffer, _) => ValueTask.FromResult(buffer.Length), static () => new BodyEnd(new byte[16]), default);
        var answers = await NextAsync(InFlight);
        answers[1].SetResult(Lost);
        // The failed block frees its place, and no further block of the endless body takes it.
        await buffers.EnterAsync(default).WaitAsync(Hang.Limit);
        Assert.DoesNotContain(_others, message => message is AbortUpload);

        foreach (var (number, answer) in answers)
            answer.TrySetResult(new BlockStored(number));
        var failure = await Assert.ThrowsAsync<FilesException>(() => upload.WaitAsync(Hang.Limit));
        Assert.Equal(Lost.Message, failure.Message);
        Assert.IsType<AbortUpload>(_others.Last());
        Assert.All(Enumerable.Range(1, InFlight - 1), _ => Assert.True(buffers.EnterAsync(default).IsCompleted));
    }

    [Fact]
    public async Task A_block_that_awaits_room_is_repeated_until_the_node_gives_a_reason()
    {
        _files.Answer(new CreateBucket("docs"));
        using var body = new MemoryStream(new byte[1]);
        var upload = new BlockWriter(Client, new BlockBuffers(1, TimeProvider.System), TimeProvider.System).PutAsync(
            new BeginUpload("docs", "a", "", new Dictionary<string, string>()), body.ReadAsync,
            static () => new BodyEnd(new byte[16]), default);
        (await NextAsync(1))[0].SetResult(FilesFailed.AwaitsRoom);
        (await NextAsync(1))[0].SetResult(Lost);
        Assert.Equal(Lost.Error, (await Assert.ThrowsAsync<FilesException>(() => upload.WaitAsync(Hang.Limit))).Error);
    }

    [Fact]
    public async Task A_download_writes_the_blocks_before_a_lost_one_in_order_and_none_after_it()
    {
        var info = new ObjectInfo("docs", "a", 3 * Block, "", "", default, FilesLimits.NoNotes, default, 3);
        using var output = new MemoryStream();
        var download = new BlockReader(Client).CopyAsync(info, 0, info.Size, output, default);
        var answers = await NextAsync(3);
        answers[2].SetResult(new BlockRead(2, Filled(3)));
        answers[1].SetResult(Lost);
        answers[0].SetResult(new BlockRead(0, Filled(1)));
        await Assert.ThrowsAsync<FilesException>(() => download.WaitAsync(Hang.Limit));
        Assert.Equal(Filled(1), output.ToArray());
    }

    [Fact]
    public async Task Only_a_few_downloads_at_a_time_read_far_ahead()
    {
        var (shared, granted, end) = (new ReadAhead(), new List<int>(), new TaskCompletionSource());
        Task[] running = [BeginAsync(), BeginAsync(), BeginAsync()];
        end.SetException(new IOException("the client is gone"));
        await Assert.ThrowsAsync<IOException>(() => Task.WhenAll(running));
        await Assert.ThrowsAsync<IOException>(BeginAsync);
        Assert.Equal([ReadAhead.FarBlocks, ReadAhead.FarBlocks, ReadAhead.NearBlocks, ReadAhead.FarBlocks], granted);

        Task BeginAsync() => shared.DownloadAsync(ahead =>
        {
            granted.Add(ahead);
            return end.Task;
        });
    }

    [Fact]
    public async Task A_read_over_the_limit_waits_for_an_earlier_one()
    {
        var (shared, slow) = (new ReadAhead(), new TaskCompletionSource<BlockRead>());
        for (var i = 0; i < ReadAhead.ReadsMax; i++)
            _ = shared.ReadAsync(() => slow.Task, default);
        var next = shared.ReadAsync(static () => Task.FromResult(new BlockRead(7, default)), default);
        Assert.False(next.IsCompleted);
        slow.SetCanceled();
        Assert.Equal(7u, (await next.WaitAsync(Hang.Limit)).Number);
    }

    static byte[] Filled(byte value) => [.. Enumerable.Repeat(value, Block)];

    async Task<Dictionary<uint, TaskCompletionSource<object>>> NextAsync(int count)
    {
        var answers = new Dictionary<uint, TaskCompletionSource<object>>();
        while (answers.Count < count)
        {
            var (number, answer) = await _asked.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);
            answers.Add(number, answer);
        }
        return answers;
    }
}
