using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Cli.Doctor;
using QuilActors.Crypto.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>What a CA's directory says about its terms and the time. Reading it registers and orders nothing.</summary>
/// <param name="Terms">The URL of the terms of service; null if there is none.</param>
sealed record CaProbe(string? Terms, params Finding[] Findings)
{
    const int ResponseBytesMax = 32 << 10;

    const string Fix = "allow outgoing HTTPS, and check --acme-directory; a private CA also needs --acme-ca-file";

    public static async Task<CaProbe> RunAsync(ServerSettings settings, TimeSpan timeout, CancellationToken cancel)
    {
        var (host, isOutOfPeriod) = (settings.AcmeDirectory.Host, false);
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectCallback = Connector.OpenAsync };
        if (settings.AcmeRoots is { } roots)
            handler.SslOptions.CertificateChainPolicy = TrustedRoots.PolicyOf(roots);
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
        {
            isOutOfPeriod = chain?.ChainStatus.Any(one => one.Status == X509ChainStatusFlags.NotTimeValid) == true;
            return errors == SslPolicyErrors.None;
        };
        using var http = new HttpClient(handler) { MaxResponseContentBufferSize = ResponseBytesMax, Timeout = timeout };
        http.DefaultRequestHeaders.Add("User-Agent", "QuilActors");
        var before = DateTimeOffset.UtcNow;
        try
        {
            using var response = (await http.GetAsync(settings.AcmeDirectory, cancel)).EnsureSuccessStatusCode();
            var clock = response.Headers.Date is { } date ? Preflight.Clock(host, before, date, DateTimeOffset.UtcNow)
                : MachineChecks.Clock(DateTime.UtcNow);
            return Of(host, await response.Content.ReadAsStringAsync(cancel), clock);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancel.IsCancellationRequested)
        {
            return new(null, isOutOfPeriod
                ? Finding.Fault(Preflight.ClockCheck,
                    $"this machine's clock reads {before:u}, when the certificate of {host} is not valid",
                    Preflight.ClockFix)
                : Finding.Fault(Preflight.CaCheck, $"cannot read {settings.AcmeDirectory}: {CauseOf(e)}", Fix));
        }
    }

    public static CaProbe Of(string host, string directory, Finding clock)
    {
        try
        {
            var json = JsonNode.Parse(directory);
            var meta = json?["newOrder"] is null ? throw new JsonException() : json["meta"];
            return new((string?)meta?["termsOfService"], clock, (bool?)meta?["externalAccountRequired"] == true
                ? Finding.Fault(Preflight.CaCheck, $"{host} requires external account binding", "choose another CA")
                : Finding.Good(Preflight.CaCheck, $"{host} answers"));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return new(null, clock, Finding.Fault(Preflight.CaCheck, $"{host} did not send an ACME directory", Fix));
        }
    }

    static string CauseOf(Exception e)
        => e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? "there is no TLS connection with a trusted certificate" : e.Message;
}
