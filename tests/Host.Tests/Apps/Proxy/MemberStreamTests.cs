using QuilActors.Protocols.Transport;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

public sealed class MemberStreamTests : IAsyncLifetime
{
    TestMember First { get; } = new(1, EchoAsync);

    TestMember Second { get; } = new(2, EchoAsync);

    public Task InitializeAsync()
    {
        (First.Other, Second.Other) = (Second, First);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await First.DisposeAsync();
        await Second.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Streams_outnumber_one_connection_and_stay_out_of_the_peer_network(bool isBehindNat)
    {
        Second.IsBehindNat = isBehindNat;
        for (var i = 0; i < TransportLimits.YamuxStreamsMax; i++)
            await OpenAsync(First, Second);
        Assert.Equal("hello||", await PingAsync(First, Second));
        Assert.Equal("hello||", await PingAsync(Second, First));
        Assert.Equal(2, First.End.Transport.ConnectionCount);
        Assert.Equal(0, First.End.Inbound.Reader.Count + Second.End.Inbound.Reader.Count);
    }

    [Fact]
    public async Task A_stream_needs_membership_and_the_cluster_key()
    {
        await using var stranger = new TestMember(3, EchoAsync) { Other = Second };
        await Assert.ThrowsAsync<IOException>(() => OpenAsync(stranger, Second));

        await using var keyless = new TestMember(4, EchoAsync, clusterKey: 1) { Other = Second };
        Second.Other = keyless;
        Assert.Empty(await (await OpenAsync(keyless, Second)).ReadToEndAsync());
    }

    [Fact]
    public async Task Streams_end_when_their_peer_leaves()
    {
        using var wire = await OpenAsync(First, Second);
        Second.Other = null;
        Assert.Empty(await wire.ReadToEndAsync());
    }

    [Fact]
    [Trait("speed", "slow")]
    public async Task Streams_end_when_their_peer_is_silent()
    {
        using var wire = await OpenAsync(First, Second);
        Second.IsSilent = true;
        Assert.Empty(await wire.ReadToEndAsync());
    }

    static Task EchoAsync(Stream stream, CancellationToken cancel) => stream.CopyToAsync(stream, 64, cancel);

    static async Task<HttpWire> OpenAsync(TestMember from, TestMember to)
        => new(await from.Streams.OpenAsync(to.Key, default).WaitAsync(Hang.Limit));

    static async Task<string> PingAsync(TestMember from, TestMember to)
    {
        using var wire = await OpenAsync(from, to);
        await wire.SendAsync("hello||");
        return await wire.ReadAsync();
    }
}
