using System.Text;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

/// <summary>The node bounds what it takes from a helper, which may have read a host's data.</summary>
public sealed class SubvertedHelperTests
{
    [Fact]
    public async Task A_key_that_is_too_long_ends_the_feed()
    {
        var (longest, asked) = (new string('a', ObjectList.KeyBytesMax), new List<string>());

        await ObjectFeed.RunAsync(new Requests($"{longest}\n{longest}a\nb\n"), key =>
        {
            asked.Add(key);
            return Task.FromResult(ReadOnlyMemory<byte>.Empty);
        });

        Assert.Equal([longest], asked);
    }

    [Fact]
    public async Task Too_many_unanswered_requests_end_the_feed()
    {
        var (slow, asked) = (new TaskCompletionSource<ReadOnlyMemory<byte>>(), 0);
        var requests = new Requests(string.Concat(Enumerable.Repeat("a\n", 30)));

        var feed = ObjectFeed.RunAsync(requests, _ =>
        {
            Interlocked.Increment(ref asked);
            return slow.Task;
        }, unansweredMax: 20);
        slow.SetResult(default);
        await feed;

        Assert.Equal(20, asked);
    }

    [Fact]
    public async Task A_selection_of_a_confined_copy_is_bounded()
    {
        var (page, pages) = (VolumeJson.Encode<SelectedObject[]>([new(new('a', 1 << 20), 0)]), 0);
        var client = Confined(() => ++pages < 200 ? page : "[]"u8.ToArray());

        await Assert.ThrowsAsync<DatabaseException>(() => client.SelectAsync(ObjectChoice.All, 0));
    }

    [Fact]
    public async Task A_confined_copy_may_send_only_plain_lists()
    {
        var chunk = ObjectList.EncodePlain([new("db/a", 1, false)]);
        var list = (await Confined(() => chunk).BeginSnapshotAsync()).Read(SnapshotPart.List, "db/");
        Assert.Equal(chunk, (await list.ReadAsync()).ToArray());

        var packed = new byte[100];
        Assert.True(System.IO.Compression.BrotliEncoder.TryCompress(chunk.AsSpan(1), packed, out var length));
        chunk = [1, 0, 0, 0, (byte)(chunk.Length - 1), .. packed[..length]];
        Assert.Single(ObjectList.Decode(chunk));

        await Assert.ThrowsAsync<DatabaseException>(list.ReadAsync);
    }

    static ExtentClient Confined(Func<byte[]> answer) => new(
        (_, _) => Task.FromResult(new VolumeAnswer(default, answer())), static () => default!,
        static () => DateTimeOffset.UnixEpoch)
    {
        IsConfined = true,
    };

    /// <summary>Discards the answers.</summary>
    sealed class Requests(string lines) : MemoryStream(Encoding.Latin1.GetBytes(lines))
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
            => default;
    }
}
