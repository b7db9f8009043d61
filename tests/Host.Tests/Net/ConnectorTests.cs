using System.Net;
using System.Net.Sockets;
using QuilActors.Crypto.Net;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Net;

[Collection("sockets")]
public sealed class ConnectorTests
{
    static readonly TimeSpan Never = TimeSpan.FromHours(1);

    [Fact]
    public void Both_families_are_tried_in_turn()
        => Assert.Equal(["::1", "1.1.1.1", "::2", "1.1.1.2", "::3"], Connector.Interleave(
            "::1 ::2 ::3 1.1.1.1 1.1.1.2".Split(' ').Select(IPAddress.Parse)).Select(address => $"{address}"));

    [Fact]
    public async Task The_next_address_is_tried_at_once_when_one_refuses()
    {
        using var listener = Listen("127.0.0.2");
        var end = (IPEndPoint)listener.LocalEndPoint!;
        using var socket = await Connector.ConnectAsync(
            [IPAddress.Parse("127.0.0.3"), end.Address], end.Port, Never, TimeProvider.System, default);
        Assert.Equal(end.Port, ((IPEndPoint)socket.RemoteEndPoint!).Port);
    }

    [Fact]
    public async Task An_address_that_does_not_answer_does_not_keep_the_others_waiting()
    {
        // Its queue is full: the system leaves further connections without an answer.
        using var mute = Listen("127.0.0.2", backlog: 0);
        var end = (IPEndPoint)mute.LocalEndPoint!;
        using var good = Listen("127.0.0.3", port: end.Port);
        using var first = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await first.ConnectAsync(end);
        using var socket = await Connector.ConnectAsync([end.Address, IPAddress.Parse("127.0.0.3")], end.Port,
            TimeSpan.FromMilliseconds(1), TimeProvider.System, default).WaitAsync(Hang.Limit);
        Assert.Equal(good.LocalEndPoint, Plain(socket.RemoteEndPoint!));
    }

    [Fact]
    public async Task Where_none_answers_the_last_cause_is_told()
    {
        using var refusing = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        var end = (IPEndPoint)refusing.LocalEndPoint!;
        var fault = await Assert.ThrowsAsync<SocketException>(
            () => Connector.ConnectAsync([end.Address, end.Address], end.Port, Never, TimeProvider.System, default));
        Assert.Equal(SocketError.ConnectionRefused, fault.SocketErrorCode);
    }

    static Socket Listen(string address, int backlog = 8, int port = 0)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Parse(address), port));
        socket.Listen(backlog);
        return socket;
    }

    static IPEndPoint Plain(EndPoint end)
        => new(((IPEndPoint)end).Address.MapToIPv4(), ((IPEndPoint)end).Port);
}
