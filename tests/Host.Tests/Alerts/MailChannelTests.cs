using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using QuilActors.Host.Alerts;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Alerts;

public sealed class MailChannelTests : IDisposable
{
    readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public MailChannelTests() => _listener.Start();

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(NetworkEvent.Server, "gone ops", true)]
    [InlineData(NetworkEvent.Server, "ops full", true)]
    [InlineData(NetworkEvent.Server, "gone full", false)]
    [InlineData(NetworkEvent.Test, "gone ops", false)]
    public async Task A_refused_mailbox_fails_a_test_but_keeps_no_alarm_from_the_others(
        string kind, string recipients, bool arrives)
    {
        var received = ReceiveAsync("STARTTLS");
        var failure = await SendAsync("", kind, recipients);
        Assert.Equal((arrives, arrives), (failure is null, (await received).Contains("Content-Type: text/plain")));
        Assert.DoesNotContain("STARTTLS", await received);
    }

    [Theory]
    [InlineData("STARTTLS", true)]
    [InlineData("STARTTLS\r\n250 AUTH PLAIN", false)]
    public async Task On_loopback_TLS_is_used_only_if_the_login_needs_it(string offer, bool usesTls)
    {
        var sending = SendAsync("ops@example.org:a b/c#d@e@", NetworkEvent.Test, "ops");
        var received = await ReceiveAsync(offer) + (usesTls ? await ReceiveAsync(offer) : "");
        Assert.Null(await sending);
        Assert.Equal(usesTls, received.Contains("STARTTLS"));
        Assert.Contains(Convert.ToBase64String("\0ops@example.org\0a b/c#d@e"u8), received);
    }

    [Theory]
    [InlineData("https://a@b.test:c@host.test/d@e?f@g", "https://a%40b.test:c@host.test/d@e?f@g")]
    [InlineData("https://a%40b:c@host.test", "https://a%40b:c@host.test")]
    [InlineData("https://host.test/d@e", "https://host.test/d@e")]
    public void The_login_of_an_HTTP_URL_ends_before_its_path(string typed, string stored)
        => Assert.Equal(stored, AlertChannel.EncodeLogin(AlertChannel.Ntfy, typed));

    static async Task<Stream> SecureAsync(Stream plain)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var secure = new SslStream(plain);
        await secure.AuthenticateAsServerAsync(new CertificateRequest("CN=other.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow));
        return secure;
    }

    Task<SendFailure?> SendAsync(string login, string kind, string recipients)
    {
        var url = AlertChannel.EncodeLogin(AlertChannel.Smtp, $"smtp://{login}{_listener.LocalEndpoint}");
        var channel = new AlertChannel("ops", AlertChannel.Smtp, url)
        {
            From = "quil@example.org",
            To = [.. recipients.Split(' ').Select(name => $"{name}@example.org")],
        };
        Assert.Null(channel.FindFault());
        return new AlertPorts("example.org", new(), TimeProvider.System)
            .SendAsync(channel, new("1-2", [new(kind, "n2", "<b>cause</b>")]), default);
    }

    /// <param name="offer">The extensions before STARTTLS. Afterwards it offers AUTH.</param>
    async Task<string> ReceiveAsync(string offer)
    {
        using var client = await _listener.AcceptTcpClientAsync().WaitAsync(Hang.Limit);
        Stream stream = client.GetStream();
        var (reader, text, isData) = (new StreamReader(stream), "", false);
        await ReplyAsync("220 mock");
        while (await reader.ReadLineAsync() is { } line)
        {
            text += line;
            if (isData && line != ".")
                continue;
            isData = line == "DATA";
            await ReplyAsync(line.Split(' ')[0] switch
            {
                "EHLO" => $"250-mock\r\n250{(offer.Contains('\n') ? '-' : ' ')}{offer}",
                "STARTTLS" => "220 ready",
                "AUTH" => "235 accepted",
                "DATA" => "354 ready",
                _ => line.Contains("gone@") ? "550 unknown" : line.Contains("full@") ? "452 full" : "250 done",
            });
            if (line == "STARTTLS")
                (reader, offer) = (new(stream = await SecureAsync(stream)), "AUTH PLAIN");
        }
        return text;

        ValueTask ReplyAsync(string reply) => stream.WriteAsync(Encoding.ASCII.GetBytes($"{reply}\r\n"));
    }
}
