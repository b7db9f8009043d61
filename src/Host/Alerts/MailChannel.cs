using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using QuilActors.Crypto.Net;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>Sends a message as plain-text mail. TLS is required, except to a relay on loopback.</summary>
static class MailChannel
{
    const int SubmissionPort = 587, TlsPort = 465, BodyBytesMax = 64 << 10;

    public static async Task SendAsync(
        AlertChannel channel, string network, AlertMessage message, CancellationToken cancel)
    {
        var url = new Uri(channel.Url);
        var (security, port) = url.Scheme == "smtps" ? (SecureSocketOptions.SslOnConnect, TlsPort)
            : (url.IsLoopback ? SecureSocketOptions.None : SecureSocketOptions.StartTls, SubmissionPort);
        using var mail = Compose(channel, network, message);
        using var client = new SmtpClient();
        // As for HTTPS: a revocation list that cannot be fetched must not hold back an alarm.
        (client.CheckCertificateRevocation, client.LocalDomain) = (false, network);
        port = url.Port > 0 ? url.Port : port;
        await ConnectAsync(client, url.IdnHost, port, security, cancel);
        if (url.UserInfo.Split(':', 2) is [var user, var password])
        {
            if (!client.IsSecure && client.Capabilities.Contains(SmtpCapability.StartTLS)
                && !client.Capabilities.Contains(SmtpCapability.Authentication))
            {
                await client.DisconnectAsync(quit: true, cancel);
                // Loopback is trusted even without TLS, and its servers often have self-signed certificates.
                client.ServerCertificateValidationCallback = (_, _, _, _) => url.IsLoopback;
                await ConnectAsync(client, url.IdnHost, port, SecureSocketOptions.StartTls, cancel);
            }
            await client.AuthenticateAsync(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password), cancel);
        }
        var isTest = message.Events is [{ Kind: NetworkEvent.Test }];
        await client.SendAsync(isTest ? new SmtpSendRequest(mail) : new LenientRequest(mail), cancel);
        await client.DisconnectAsync(quit: true, cancel);
    }

    static async Task ConnectAsync(
        SmtpClient client, string host, int port, SecureSocketOptions security, CancellationToken cancel)
    {
        var socket = await Connector.ConnectAsync(host, port, cancel);
        try
        {
            await client.ConnectAsync(socket, host, port, security, cancel);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    static MimeMessage Compose(AlertChannel channel, string network, AlertMessage message)
    {
        var mail = new MimeMessage
        {
            From = { new MailboxAddress("QuilActors", channel.From!) },
            Subject = AlertText.Title(network, message),
            MessageId = $"{message.Id}.{channel.Name}@{network}",
            Body = new TextPart("plain") { Text = AlertText.Body(network, message, BodyBytesMax) },
            Headers = { { "Auto-Submitted", "auto-generated" } },
        };
        mail.To.AddRange(channel.To!.Select(static address => new MailboxAddress("", address)));
        return mail;
    }

    /// <summary>A full or deleted mailbox must not keep the message from the other recipients.</summary>
    sealed class LenientRequest(MimeMessage mail) : SmtpSendRequest(mail)
    {
        string? _refusal;

        public override void OnRecipientNotAccepted(MailboxAddress recipient, SmtpResponse response)
            => _refusal ??= $"{recipient.Address}: {(int)response.StatusCode} {response.ResponseText}";

        public override void OnNoRecipientsAccepted()
            => throw new SendException($"the mail server accepts no recipient; {_refusal}");
    }
}
