using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.S3;

/// <summary>What a request leaves on its connection, and what slow clients leave to others.</summary>
[Collection("net")]
public class ConnectionTests
{
    const string Closes = "\r\nConnection: close\r\n";

    static async Task<S3Server> StartAsync(S3Settings? settings = null)
    {
        var server = await S3Server.StartAsync(settings);
        using var client = server.Client();
        Assert.Equal("200", await client.TryAsync("PUT", "/docs"));
        return server;
    }

    [Theory]
    [InlineData("/none/a", "asphalts", "404")]
    [InlineData("/none/a", "", "404")]
    [InlineData("/docs/a?unsigned", "asphalts", "403")]
    public async Task A_refused_client_that_waits_to_go_on_is_told_that_the_connection_closes(
        string target, string body, string status)
    {
        await using var server = await StartAsync();
        using var connection = new KeptConnection(server.Url);
        await connection.ExpectAsync("PUT", target, body);
        var answer = await connection.ReadAsync();
        Assert.StartsWith($"HTTP/1.1 {status}", answer, StringComparison.Ordinal);
        Assert.Contains(Closes, answer, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("hello")]
    public async Task A_client_that_waits_to_go_on_is_told_so_also_with_an_empty_body(string body)
    {
        await using var server = await StartAsync();
        using var connection = new KeptConnection(server.Url);
        for (var i = 0; i < 3; i++)
        {
            await connection.ExpectAsync("PUT", "/docs/a", body);
            Assert.Equal("HTTP/1.1 100 Continue\r\n\r\n", await connection.ReadAsync());
            await connection.WriteAsync(body);
            var answer = await connection.ReadAsync();
            Assert.StartsWith("HTTP/1.1 200", answer, StringComparison.Ordinal);
            Assert.DoesNotContain(Closes, answer, StringComparison.Ordinal);
        }
        Assert.StartsWith("HTTP/1.1 200", await connection.SendAsync("GET", "/docs/a", ""), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/none/a", 3)]
    [InlineData("/none/a", 3_000_000)]
    [InlineData("/docs/a?unsigned", 3_000_000)]
    public async Task A_refused_body_that_is_on_its_way_leaves_the_connection_fit(string target, int length)
    {
        await using var server = await StartAsync();
        using var connection = new KeptConnection(server.Url);
        for (var i = 0; i < 3; i++)
        {
            Assert.StartsWith("HTTP/1.1 200", await connection.SendAsync("PUT", "/docs/b", "x"));
            var answer = await connection.SendAsync("PUT", target, new string('x', length));
            Assert.StartsWith(target[1] == 'n' ? "HTTP/1.1 404" : "HTTP/1.1 403", answer, StringComparison.Ordinal);
            Assert.DoesNotContain(Closes, answer, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_refused_body_that_is_too_long_to_read_closes_the_connection()
    {
        await using var server = await StartAsync();
        using var connection = new KeptConnection(server.Url);
        var body = new string('x', ClientBody.RestBytesMax + 1);
        await connection.WriteAsync(connection.Head("PUT", "/none/a", body));
        var answer = await connection.ReadAsync();
        Assert.StartsWith("HTTP/1.1 404", answer, StringComparison.Ordinal);
        Assert.Contains(Closes, answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_falls_silent_is_told_and_leaves_no_upload()
    {
        await using var server = await StartAsync(new S3Settings { SilenceMax = TimeSpan.FromMilliseconds(100) });
        using var connection = new KeptConnection(server.Url);
        await connection.WriteAsync(connection.Head("PUT", "/docs/a", "hello") + "he");
        var answer = await connection.ReadAsync();
        Assert.StartsWith("HTTP/1.1 400", answer, StringComparison.Ordinal);
        Assert.Contains(Closes, answer, StringComparison.Ordinal);
        Assert.True(await connection.IsClosedAsync());
        Assert.Equal(0, server.Files.OpenUploads);
    }

    [Theory]
    [InlineData("GET")]
    [InlineData("PUT")]
    public async Task A_client_is_answered_before_its_patience_ends(string method)
    {
        await using var server = await StartAsync(new S3Settings { AnswerMax = TimeSpan.FromMilliseconds(100) });
        using var client = server.Client();
        server.Files.Pause = static message => message is HeadObject or CompleteUpload
            ? new TaskCompletionSource().Task
            : Task.CompletedTask;
        Assert.Equal("503 SlowDown", await client.TryAsync(method, "/docs/a", []));
        await Eventually.TrueAsync(() => Task.FromResult(server.Files.OpenUploads == 0));
    }

    [Fact]
    public async Task A_body_needs_no_length_if_its_end_can_be_seen()
    {
        await using var server = await StartAsync();
        using var connection = new KeptConnection(server.Url);
        var head = connection.Head("PUT", "/docs/a", "hello");
        await connection.WriteAsync(head.Replace("Content-Length: 5", "Transfer-Encoding: chunked")
            + "2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", await connection.ReadAsync(), StringComparison.Ordinal);
        await connection.WriteAsync(head.Replace("Content-Length: 5\r\n", ""));
        Assert.StartsWith("HTTP/1.1 411", await connection.ReadAsync(), StringComparison.Ordinal);
        Assert.Contains("<Code>MissingContentLength<", connection.Body, StringComparison.Ordinal);
        using var client = server.Client();
        using var read = await client.SendAsync("GET", "/docs/a");
        Assert.Equal("hello", await read.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Uploads_over_slow_lines_leave_room_for_others()
    {
        await using var server = await StartAsync(
            new S3Settings { Limits = new AdmissionLimits { BodyBlocksMax = 1 } });
        var body = new string('x', 3_000_000);
        var slow = new List<KeptConnection>();
        try
        {
            for (var i = 0; i < 2 * new AdmissionLimits().RunningPerAccountMax; i++)
            {
                slow.Add(new KeptConnection(server.Url));
                await slow[i].WriteAsync(slow[i].Head("PUT", $"/docs/slow{i}", body) + "x");
            }
            using var raw = new RawClient(server.Url);
            await raw.UntilAsync(() => server.Files.OpenUploads == slow.Count);
            using var connection = new KeptConnection(server.Url);
            Assert.StartsWith("HTTP/1.1 200", await connection.SendAsync("PUT", "/docs/a", body));
            Assert.StartsWith("HTTP/1.1 200", await connection.SendAsync("GET", "/docs/a", ""));
            await slow[0].WriteAsync(body[1..]);
            Assert.StartsWith("HTTP/1.1 200", await slow[0].ReadAsync());
        }
        finally
        {
            slow.ForEach(connection => connection.Dispose());
        }
    }

    [Fact]
    public async Task The_admin_port_keeps_the_same_rules()
    {
        await using var server = await AdminServer.StartAsync();
        var authorised = $"Host: 127.0.0.1\r\nAuthorization: Bearer {AdminServer.Token}\r\n";
        using var refused = new KeptConnection(server.Url);
        await refused.WriteAsync("PUT /api/v1/objects/none/a HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 5\r\n"
            + "Expect: 100-continue\r\n\r\n");
        Assert.Contains(Closes, await refused.ReadAsync(), StringComparison.Ordinal);
        using var kept = new KeptConnection(server.Url);
        await kept.WriteAsync($"PUT /api/v1/objects/none/a HTTP/1.1\r\n{authorised}Content-Length: 5\r\n\r\nhello"
            + $"GET /api/v1/config HTTP/1.1\r\n{authorised}\r\n");
        Assert.StartsWith("HTTP/1.1 404", await kept.ReadAsync(), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 200", await kept.ReadAsync(), StringComparison.Ordinal);
    }
}

public class BlockWriterTests
{
    [Fact]
    public async Task A_slow_block_is_spoken_of_until_it_is_there()
    {
        var files = new FakeFiles();
        files.Answer(new CreateBucket("docs"));
        var asked = new List<string>();
        var client = new FilesClient((message, _) =>
        {
            asked.Add(message.GetType().Name);
            return Task.FromResult(files.Answer(message));
        });
        var time = new SteppedTime();
        var buffers = new BlockBuffers(1, TimeProvider.System);
        var left = 5;
        await new BlockWriter(client, buffers, time).PutAsync(
            new BeginUpload("docs", "a", "", new Dictionary<string, string>()),
            (buffer, _) =>
            {
                time.Now += BlockWriter.KeepEvery / 2;
                return ValueTask.FromResult(left-- > 0 ? 1 : 0);
            }, () => new BodyEnd(new byte[16]), CancellationToken.None);
        Assert.Equal(["BeginUpload", "KeepUpload", "KeepUpload", "StoreBlock", "CompleteUpload"], asked);
    }

    [Fact]
    public async Task A_block_takes_little_memory_until_it_is_its_turn()
    {
        var time = new SteppedTime();
        var buffers = new BlockBuffers(1, time);
        BodyBlock first = Filled(1), second = Filled(2);
        await buffers.GrowAsync(first, default);
        Assert.Equal(BodyBlock.FirstBytes, first.Bytes.Span.Count((byte)1));
        Assert.Equal(FilesLimits.BlockBytes - BodyBlock.FirstBytes, first.Room.Length);
        var waits = buffers.GrowAsync(second, default);
        Assert.False(waits.IsCompleted);
        Assert.Null(second.Lent);
        // It is read and waits for a place on the way to the replicas.
        await buffers.EnterAsync(default);
        var enters = buffers.EnterAsync(default);
        Assert.False(enters.IsCompleted);
        buffers.Leave();
        await enters;
        buffers.EndTurn(first);
        await waits;
        Assert.Equal(BodyBlock.FirstBytes, second.Bytes.Span.Count((byte)2));
    }

    [Fact]
    public async Task A_slow_sender_loses_its_turn_while_the_replicas_have_little_to_do()
    {
        var time = new SteppedTime();
        var buffers = new BlockBuffers(1, time);
        BodyBlock slow = Filled(1), next = Filled(2);
        await buffers.GrowAsync(slow, default);
        await buffers.EnterAsync(default);
        var waits = buffers.GrowAsync(next, default);
        time.Now += BlockBuffers.TurnMax;
        buffers.PassSlow();
        Assert.False(waits.IsCompleted);
        buffers.Leave();
        buffers.PassSlow();
        await waits;
        // Its turn is not given back a second time.
        buffers.EndTurn(slow);
        Assert.False(buffers.GrowAsync(Filled(3), default).IsCompleted);
    }

    static BodyBlock Filled(byte value)
    {
        var block = new BodyBlock();
        block.Room.Span.Fill(value);
        block.Add(block.Room.Length);
        return block;
    }

    sealed class SteppedTime : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
