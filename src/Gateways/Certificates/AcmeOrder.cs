using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>Obtains a certificate with a new key for one host, by the HTTP-01 challenge. Each step follows from the
/// order's state at the CA, so an order can be resumed at any point. CAs ration certificates.</summary>
/// <param name="store">Sends a call to the service table, and throws if it is refused.</param>
sealed class AcmeOrder(AcmeSession session, OrderStep lease, Func<Call, Task> store, TimeProvider time)
{
    /// <summary>An order that the CA never completes must not block its host.</summary>
    const int ResumptionsMax = 8;

    static readonly TimeSpan PollMin = TimeSpan.FromSeconds(1), PollMax = TimeSpan.FromSeconds(60);

    /// <summary>The certificate that this one renews. A CA may exempt such an order from its limits.</summary>
    public IssuedCertificate? Replaces { get; init; }

    /// <param name="earlier">An unfinished order; null if there is none.</param>
    /// <exception cref="AcmeException">The order failed. See also <see cref="AcmeException.Of"/>.</exception>
    public async Task<IssuedCertificate> RunAsync(PlacedOrder? earlier, CancellationToken cancel)
    {
        await session.OpenAsync(cancel);
        if (earlier is not null && await TryReadAsync(earlier, cancel) is { } state)
        {
            var issued = await FinishAsync(earlier with { Resumptions = earlier.Resumptions + 1 }, state, cancel);
            if (issued.NotAfter > time.GetUtcNow().ToUnixTimeMilliseconds())
                return issued;
        }
        var order = await PlaceAsync(cancel);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var url = AcmeSession.UrlOf(order.Location?.OriginalString, "Location");
        return await FinishAsync(
            new($"{session.Account}", url.OriginalString, key.ExportPkcs8PrivateKey()), order.Json, cancel);
    }

    static string? StatusOf(JsonNode? resource) => (string?)resource?["status"];

    static JsonNode? ChallengeOf(JsonNode authorization)
        => authorization["challenges"]?.AsArray().FirstOrDefault(static one => (string?)one?["type"] == "http-01");

    static long MillisecondsOf(DateTime time) => new DateTimeOffset(time).ToUnixTimeMilliseconds();

    /// <summary>A CA may try only one of a name's addresses.</summary>
    static string RemedyFor(JsonNode challenge)
    {
        if ((string?)challenge["error"]?["type"] != "urn:ietf:params:acme:error:connection")
            return "";
        var tried = challenge["validationRecord"] is JsonArray and [.., JsonObject last] ? last["addressUsed"] : null;
        return (tried is null ? "" : $"; it tried {tried}") + "; every address of the name must answer on port 80, "
            + "so remove those of servers that are down from DNS";
    }

    async Task<AcmeResponse> PlaceAsync(CancellationToken cancel)
    {
        var request = new JsonObject
        {
            ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = lease.Host }),
        };
        if (Replaces is not null && AcmeRenewalInfo.IsOffered(session) && AcmeRenewalInfo.IdOf(Replaces) is { } id)
        {
            try
            {
                request["replaces"] = id;
                return await session.PostAsync("newOrder", request, cancel);
            }
            catch (AcmeException e) when (e.IsFinal || e.Status == HttpStatusCode.InternalServerError)
            {
                // Another order has replaced it already, or it is from another account or CA.
                request.Remove("replaces");
            }
        }
        return await session.PostAsync("newOrder", request, cancel);
    }

    /// <summary>Null if the order cannot be resumed.</summary>
    async Task<JsonNode?> TryReadAsync(PlacedOrder placed, CancellationToken cancel)
    {
        if (placed.Account != $"{session.Account}" || placed.Resumptions >= ResumptionsMax)
            return null;
        try
        {
            var order = (await session.PostAsync(new Uri(placed.Url), null, cancel)).Json;
            return StatusOf(order) is "pending" or "ready" or "processing" or "valid" ? order : null;
        }
        catch (AcmeException e) when (e.IsFinal)
        {
            return null;
        }
    }

    /// <summary>Sends a request that moves a resource to its next state. The CA refuses its repetition after a lost
    /// response, so the state decides whether it has failed.</summary>
    async Task AdvanceAsync(Uri resource, string state, Uri url, JsonObject payload, CancellationToken cancel)
    {
        try
        {
            await session.PostAsync(url, payload, cancel);
        }
        catch (AcmeException e) when (e.IsFinal)
        {
            if (StatusOf((await session.PostAsync(resource, null, cancel)).Json) == state)
                throw;
        }
    }

    async Task AuthorizeAsync(Uri url, CancellationToken cancel)
    {
        var authorization = (await session.PostAsync(url, null, cancel)).Json;
        if (StatusOf(authorization) == "valid")
            return;
        var challenge = ChallengeOf(authorization) ?? throw new AcmeException("the CA offers no HTTP-01 challenge");
        await store(CertificateCalls.Publish(lease, $"{challenge["token"]}.{session.Thumbprint}"));
        if (StatusOf(challenge) == "pending" && AcmeSession.UrlOf(challenge["url"], "url") is var answer)
            await AdvanceAsync(answer, "pending", answer, [], cancel);
        await PollAsync(url, "valid", cancel);
    }

    async Task<IssuedCertificate> FinishAsync(PlacedOrder placed, JsonNode order, CancellationToken cancel)
    {
        await store(CertificateCalls.Publish(lease, placed));
        var url = new Uri(placed.Url);
        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(placed.Key, out _);
        if (StatusOf(order) == "pending")
        {
            foreach (var authorization in order["authorizations"]?.AsArray() ?? [])
                await AuthorizeAsync(AcmeSession.UrlOf(authorization, "authorizations"), cancel);
            order = await PollAsync(url, "ready", cancel);
        }
        if (StatusOf(order) == "ready" && AcmeSession.UrlOf(order["finalize"], "finalize") is var finalize)
            await AdvanceAsync(url, "ready", finalize, new() { ["csr"] = SigningRequest(key) }, cancel);
        order = await PollAsync(url, "valid", cancel);
        var chain = await session.PostAsync(AcmeSession.UrlOf(order["certificate"], "certificate"), null, cancel);

        // A certificate that cannot be served must not replace one that can.
        var leaf = PemCertificates.ContextOf(chain.Text, key.ExportPkcs8PrivateKeyPem()).TargetCertificate;
        return leaf.MatchesHostname(lease.Host)
            ? new(chain.Text, key.ExportPkcs8PrivateKey(), leaf.GetNameInfo(X509NameType.SimpleName, forIssuer: true),
                MillisecondsOf(leaf.NotBefore), MillisecondsOf(leaf.NotAfter))
            : throw new AcmeException("the CA sent a certificate for another name");
    }

    /// <summary>The subject is empty, because a common name is limited to 64 characters.</summary>
    string SigningRequest(ECDsa key)
    {
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(lease.Host);
        request.CertificateExtensions.Add(names.Build(critical: true));
        return Base64Url.EncodeToString(request.CreateSigningRequest());
    }

    async Task<JsonNode> PollAsync(Uri url, string wanted, CancellationToken cancel)
    {
        while (true)
        {
            var response = await session.PostAsync(url, null, cancel);
            var status = StatusOf(response.Json);
            if (status == wanted)
                return response.Json;
            if (status is not ("pending" or "ready" or "processing"))
            {
                var failed = ChallengeOf(response.Json) ?? response.Json;
                throw new AcmeException(
                    $"the CA reports: {failed["error"]?["detail"] ?? $"the order is {status}"}{RemedyFor(failed)}");
            }
            if (response.RetryAfter > PollMax)
                throw new AcmeException("the CA is still working on the order", response.RetryAfter);
            await Task.Delay(response.RetryAfter > PollMin ? response.RetryAfter : PollMin, time, cancel);
        }
    }
}
