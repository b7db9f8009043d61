using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>Asks a CA when to renew a certificate (ARI, RFC 9773). That is how a CA announces a revocation.</summary>
static class AcmeRenewalInfo
{
    const string Resource = "renewalInfo";

    public static bool IsOffered(AcmeSession session) => session.Directory?[Resource] is not null;

    /// <returns>Null if the certificate does not identify its issuer's key.</returns>
    public static string? IdOf(IssuedCertificate issued)
    {
        using var leaf = X509Certificate2.CreateFromPem(issued.Chain);
        return leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } key
            ? $"{Base64Url.EncodeToString(key.Span)}.{Base64Url.EncodeToString(leaf.SerialNumberBytes.Span)}" : null;
    }

    /// <returns>No time if the CA offers none, and when to ask again.</returns>
    /// <exception cref="AcmeException">The request failed. See also <see cref="AcmeException.Of"/>.</exception>
    public static async Task<(long? RenewAt, TimeSpan RetryAfter)> AskAsync(
        AcmeSession session, IssuedCertificate issued, CancellationToken cancel)
    {
        if ((await session.ReadDirectoryAsync(cancel))[Resource] is not { } offered || IdOf(issued) is not { } id)
            return default;
        var url = new Uri($"{AcmeSession.UrlOf(offered, Resource).OriginalString.TrimEnd('/')}/{id}");
        var response = await session.GetAsync(url, cancel);
        var window = response.Json["suggestedWindow"];
        if (TimeOf(window?["start"]) is not { } start || TimeOf(window?["end"]) is not { } end || end <= start)
            throw new AcmeException("the CA's response has no valid renewal window");
        // Certificates spread over the window, and each keeps its place whenever and wherever this is asked.
        var place = SHA256.HashData(Encoding.ASCII.GetBytes(id))[0];
        return (start + ((end - start) * place / (byte.MaxValue + 1)), response.RetryAfter);
    }

    static long? TimeOf(JsonNode? text) => DateTimeOffset.TryParse(
        (string?)text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time.ToUnixTimeMilliseconds() : null;
}
