using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>Obtains a certificate with a new key for one host, by the HTTP-01 challenge.</summary>
/// <param name="publish">Makes every node answer the challenge with the given key authorization.</param>
sealed class AcmeOrder(AcmeSession session, string host, Func<string, Task> publish, TimeProvider time)
{
    static readonly TimeSpan PollMin = TimeSpan.FromSeconds(1), PollMax = TimeSpan.FromSeconds(20);

    /// <exception cref="AcmeException">The order failed.</exception>
    public async Task<IssuedCertificate> RunAsync(CancellationToken cancel)
    {
        try
        {
            await session.OpenAsync(cancel);
            var order = await session.PostAsync(AcmeSession.UrlOf(session.Directory?["newOrder"], "newOrder"),
                new() { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) },
                cancel);
            foreach (var authorization in order.Json["authorizations"]?.AsArray() ?? [])
                await AuthorizeAsync(AcmeSession.UrlOf(authorization, "authorizations"), cancel);
            return await FinalizeAsync(AcmeSession.UrlOf(order.Location?.OriginalString, "Location"), cancel);
        }
        catch (HttpRequestException e)
        {
            throw new AcmeException($"a request to the CA failed: {e.GetBaseException().Message}");
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or CryptographicException or ArgumentException)
        {
            throw new AcmeException($"the CA's response is malformed: {e.Message}");
        }
    }

    static JsonNode? ChallengeOf(JsonNode authorization)
        => authorization["challenges"]?.AsArray().FirstOrDefault(static one => (string?)one?["type"] == "http-01");

    static long MillisecondsOf(DateTime time) => new DateTimeOffset(time).ToUnixTimeMilliseconds();

    async Task AuthorizeAsync(Uri url, CancellationToken cancel)
    {
        var authorization = (await session.PostAsync(url, null, cancel)).Json;
        if ((string?)authorization["status"] == "valid")
            return;
        var challenge = ChallengeOf(authorization) ?? throw new AcmeException("the CA offers no HTTP-01 challenge");
        await publish($"{challenge["token"]}.{session.Thumbprint}");
        if ((string?)challenge["status"] == "pending")
            await session.PostAsync(AcmeSession.UrlOf(challenge["url"], "url"), [], cancel);
        await PollAsync(url, "valid", cancel);
    }

    async Task<IssuedCertificate> FinalizeAsync(Uri url, CancellationToken cancel)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var order = await PollAsync(url, "ready", cancel);
        await session.PostAsync(
            AcmeSession.UrlOf(order["finalize"], "finalize"), new() { ["csr"] = SigningRequest(key) }, cancel);
        order = await PollAsync(url, "valid", cancel);
        var chain = await session.PostAsync(AcmeSession.UrlOf(order["certificate"], "certificate"), null, cancel);

        // A certificate that cannot be served must not replace one that can.
        var leaf = PemCertificates.ContextOf(chain.Text, key.ExportPkcs8PrivateKeyPem()).TargetCertificate;
        return leaf.MatchesHostname(host)
            ? new(chain.Text, key.ExportPkcs8PrivateKey(), leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: true),
                MillisecondsOf(leaf.NotBefore), MillisecondsOf(leaf.NotAfter))
            : throw new AcmeException("the CA sent a certificate for another name");
    }

    /// <summary>The subject is empty, because a common name is limited to 64 characters.</summary>
    string SigningRequest(ECDsa key)
    {
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build(critical: true));
        return Base64Url.EncodeToString(request.CreateSigningRequest());
    }

    async Task<JsonNode> PollAsync(Uri url, string wanted, CancellationToken cancel)
    {
        while (true)
        {
            var response = await session.PostAsync(url, null, cancel);
            var status = (string?)response.Json["status"];
            if (status == wanted)
                return response.Json;
            if (status is not ("pending" or "ready" or "processing"))
            {
                var error = (ChallengeOf(response.Json) ?? response.Json)["error"];
                throw new AcmeException($"the CA reports: {error?["detail"] ?? $"the order is {status}"}");
            }
            var pause = new TimeSpan(Math.Clamp(response.RetryAfter.Ticks, PollMin.Ticks, PollMax.Ticks));
            await Task.Delay(pause, time, cancel);
        }
    }
}
