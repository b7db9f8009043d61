using System.Net;
using System.Net.Sockets;
using System.Text;
using QuilActors.Host.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Tests.Alerts;

public sealed class MailChannelTests
{
    [Theory]
    [InlineData(NetworkEvent.Server, "gone ops", true)]
    [InlineData(NetworkEvent.Server, "gone", false)]
    [InlineData(NetworkEvent.Test, "gone ops", false)]
    public async Task A_deleted_mailbox_fails_a_test_but_keeps_no_alarm_from_the_others(
        string kind, string recipients, bool arrives)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var channel = new AlertChannel("ops", AlertChannel.Smtp, $"smtp://{listener.LocalEndpoint}")
        {
            From = "quil@example.org",
            To = [.. recipients.Split(' ').Select(name => $"{name}@example.org")],
        };
        var received = ReceiveAsync(listener);
        var failure = await new AlertPorts("example.org", new(), TimeProvider.System)
            .SendAsync(channel, new("1-2", [new(kind, "n2", "<b>cause</b>")]), default);
        Assert.Equal((arrives, arrives), (failure is null, (await received).Contains("Content-Type: text/plain")));
    }

    static async Task<string> ReceiveAsync(TcpListener listener)
    {
        using var client = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        var (text, isData) = ("", false);
        await ReplyAsync(220);
        while (await reader.ReadLineAsync() is { } line)
        {
            text += line;
            if (isData && line != ".")
                continue;
            isData = line == "DATA";
            await ReplyAsync(isData ? 354 : line.Contains("gone@") ? 550 : 250);
        }
        return text;

        ValueTask ReplyAsync(int code) => client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{code} mock\r\n"));
    }
}
