using QuilActors.Actors.Hosts;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Tests.Hosts;

public sealed class HostFrameTests
{
    const int BytesMax = 200_000;

    static readonly (HostFrame Frame, Func<HostFrame, HostFrame> Copy)[] Messages =
    [
        (HostMessages.ToFrame(new Call("app-db", "Append", Call.Root, "", [1, 2, 3])),
            frame => HostMessages.ToFrame(frame.Read(HostMessages.ReadCall))),
        (new HostLogLine("shop", 7, 2, "[web.1] grüß").ToFrame(), frame => frame.Read(HostLogLine.Read).ToFrame()),
        (HostSample.ToFrame([new("shop", 7, 1_000, 1 << 20)]),
            frame => HostSample.ToFrame(frame.Read(HostSample.ReadAll))),
        (HostMessages.ToFrame([new AppObjectInfo("db/1", "tag", 5)]),
            frame => HostMessages.ToFrame(frame.Read(HostMessages.ReadObjects))),
        (new HostWelcome("h1", "web").ToFrame(), frame => frame.Read(HostWelcome.Read).ToFrame()),
        (new MemberSettings([new(default, "n1", [new(HostKind.Ip4, "192.0.2.1", 8336)])], [4]).ToFrame(),
            frame => frame.Read(MemberSettings.Read).ToFrame()),
    ];

    [Fact]
    public async Task A_frame_is_its_kind_its_id_its_length_and_its_body()
    {
        var call = HostMessages.ToFrame(new Call("s", "A", "admin", "http://origin", [9])) with { Id = 258 };

        Assert.Equal("11" + "00000102" + "0000000F" + "0000000173" + "0000000141" + "0000000109",
            Convert.ToHexString(await WriteAsync([call])));
    }

    [Fact]
    public async Task Frames_of_any_size_arrive_in_order_and_a_cut_stream_yields_only_whole_ones()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            int[] sizes = [0, 1, 100, 30_000, (64 << 10) - HostFrame.HeadBytes, (64 << 10) - 8, BytesMax];
            HostFrame[] sent = [.. random.GetItems(sizes, 8).Select((size, id) => Noise(random, size, id))];
            var bytes = await WriteAsync(sent);
            var cut = seed % 2 == 0 ? bytes.Length : random.Next(bytes.Length);

            var received = await ReadAllAsync(bytes[..cut]);

            var end = 0;
            Assert.Equal(sent.TakeWhile(one => (end += one.Bytes) <= cut).Select(Text), received.Select(Text));
        }
    }

    [Theory]
    [InlineData(BytesMax + 1u)]
    [InlineData(0x8000_0000u)]
    [InlineData(uint.MaxValue)]
    public async Task A_length_over_the_limit_is_refused_before_anything_is_allocated(uint length)
    {
        using var stream = new MemoryStream(Convert.FromHexString($"0300000000{length:X8}00"));

        await Assert.ThrowsAsync<IOException>(async () => await new FrameStream(stream).ReadAsync(
            BytesMax, default, _ => throw new InvalidOperationException("it has allocated")));
        Assert.Equal(HostFrame.HeadBytes, stream.Position);
    }

    [Fact]
    public void A_message_may_gain_fields_but_not_lose_a_byte()
    {
        foreach (var (frame, copy) in Messages)
        {
            Assert.Equal(Text(frame), Text(copy(frame with { Body = (byte[])[.. frame.Body.Span, 1, 2] })));
            for (var length = 0; length < frame.Body.Length; length++)
                Assert.Throws<Refusal>(() => copy(frame with { Body = frame.Body[..length] }));
        }
    }

    [Fact]
    public async Task Altered_bytes_end_the_stream_or_are_refused_and_cause_no_other_failure()
    {
        var (intact, refused) = (await WriteAsync([.. Messages.Select(one => one.Frame)]), 0);
        for (var seed = 0; seed < 2_000; seed++)
        {
            var (random, bytes) = (new Random(seed), intact.ToArray());
            for (var left = random.Next(1, 4); left > 0; left--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            foreach (var (frame, message) in (await ReadAllAsync(bytes)).Zip(Messages))
            {
                Assert.NotEmpty(frame.ToRefusal().Code);
                if (Record.Exception(() => message.Copy(frame)) is { } fault)
                    refused += Assert.IsType<Refusal>(fault).Code == Refusal.Invalid ? 1 : 0;
            }
        }
        Assert.True(refused > 100);
    }

    [Fact]
    public void The_longest_line_of_a_process_fits_into_a_frame() => Assert.InRange(
        new HostLogLine("shop", 1, 1, new('\uFFFD', 1 << 20)).ToFrame().Body.Length,
        3 * OutputLines.LogLineBytesMax, HostLimits.HostFrameBytesMax);

    static HostFrame Noise(Random random, int size, int id)
    {
        var body = new byte[size];
        random.NextBytes(body);
        return new(HostFrameKind.Data, (uint)id, body);
    }

    static string Text(HostFrame frame) => $"{frame.Kind} {frame.Id} {Convert.ToBase64String(frame.Body.Span)}";

    static async Task<byte[]> WriteAsync(HostFrame[] frames)
    {
        using var stream = new MemoryStream();
        await new FrameStream(stream).WriteAsync(frames, default);
        return stream.ToArray();
    }

    static async Task<List<HostFrame>> ReadAllAsync(byte[] bytes)
    {
        using var stream = new MemoryStream(bytes);
        var (frames, received) = (new FrameStream(stream), new List<HostFrame>());
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            while (true)
                received.Add(await frames.ReadAsync(BytesMax, default));
        });
        return received;
    }
}
