using System.Security.Cryptography;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Gateways.Certificates;

/// <summary>The CA of a node's settings, over HTTPS.</summary>
/// <param name="table">Stores the progress of an order, so that any node can answer its challenge or resume it.</param>
sealed class AcmeAuthority(AcmeSettings settings, AskTable table, TimeProvider time) : ICertificateAuthority
{
    static readonly TimeSpan OrderTimeMax = CertificateService.Lease * 0.75, AdviceRetry = TimeSpan.FromHours(1);

    public string Directory { get; } = settings.Directory.AbsoluteUri;

    public (string Id, AcmeAccount Account) NewOrder()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return (RandomNumberGenerator.GetHexString(16), new(key.ExportPkcs8PrivateKey()));
    }

    public async Task<OrderStep> OrderAsync(
        OrderStep order, PlacedOrder? earlier, IssuedCertificate? replaced, CancellationToken cancel)
    {
        using var account = ECDsa.Create();
        account.ImportPkcs8PrivateKey(order.Account!.Key, out _);
        using var session = new AcmeSession(settings, account, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(OrderTimeMax);
        try
        {
            var issued = await new AcmeOrder(session, order, StoreAsync, time) { Replaces = replaced }
                .RunAsync(earlier, limit.Token);
            return order with { Certificate = issued, HasAdvice = AcmeRenewalInfo.IsOffered(session) };
        }
        catch (Exception e) when (!cancel.IsCancellationRequested
            && (e is Refusal or OperationCanceledException ? e : AcmeException.Of(e)) is { } fault)
        {
            return order with
            {
                Error = limit.IsCancellationRequested
                    ? $"the CA did not complete the order within {OrderTimeMax.TotalSeconds} s" : fault.Message,
                RetryAfterMs = (long)((e as AcmeException)?.RetryAfter ?? default).TotalMilliseconds,
            };
        }

        async Task StoreAsync(Call call) => (await table(call, limit.Token)).Open();
    }

    public async Task<RevocationOutcome> RevokeAsync(Revocation stolen, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(OrderTimeMax);
        return await AcmeRevocation.RunAsync(settings, stolen, time, limit.Token);
    }

    public async Task<(long? RenewAt, TimeSpan RetryAfter, string? Error)> AskAdviceAsync(
        IssuedCertificate certificate, CancellationToken cancel)
    {
        using var unused = ECDsa.Create();
        using var session = new AcmeSession(settings, unused, time);
        try
        {
            var (renewAt, retryAfter) = await AcmeRenewalInfo.AskAsync(session, certificate, cancel);
            return (renewAt, retryAfter, null);
        }
        catch (Exception e) when (!cancel.IsCancellationRequested
            && (e is OperationCanceledException ? new(e.Message) : AcmeException.Of(e)) is { } fault)
        {
            var pause = fault.IsFinal || fault.RetryAfter > AdviceRetry ? fault.RetryAfter : AdviceRetry;
            return (null, pause, fault.Message);
        }
    }
}
