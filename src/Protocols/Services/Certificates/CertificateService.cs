using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Certificates;

/// <summary>The table service that shares ACME certificates between the nodes. It lets one node at a time order for a
/// host, and keeps the time of the next order, so that neither restarts nor more nodes add requests to the CA.
/// </summary>
sealed class CertificateService(TableTransaction tx, Input input)
{
    public const string Alarm = "certificate", Prefix = "certificate/", AccountKey = "acme-account";
    public const int Level = ChainLevel.Safety;

    /// <summary>The lease of an order, and the first pause after a failure.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    const string IndexPrefix = "certificate-change/", RevisionKey = "certificate-revision";
    const string Topic = "certificate changes";
    const int PageMax = 32, ErrorCharsMax = 500;
    const long BackoffMaxMs = 6 * TimeSpan.MillisecondsPerHour, RetryAfterMaxMs = 7 * TimeSpan.MillisecondsPerDay;

    static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    OrderStep Step => field ??= CertificateJson.Default.Decode<OrderStep>(input);

    public JsonObject Run(string action) => action switch
    {
        nameof(CertificateCalls.Watch) => CertificateJson.Default.ToOutput(Watch()),
        nameof(CertificateCalls.Begin) => CertificateJson.Default.ToOutput(Begin()),
        nameof(CertificateCalls.Publish) => Save(Leased() with { KeyAuthorization = Step.KeyAuthorization }),
        nameof(CertificateCalls.Complete) => Complete(Step.Certificate!),
        nameof(CertificateCalls.Fail) => Fail(Leased(), Step.Error!),
        nameof(CertificateCalls.Renew) => Renew(),
        _ => throw Refusal.UnknownAction(action),
    };

    public static void OnAlarm(TableTransaction tx, string host) => Remove(tx, host);

    /// <summary>Ends any running order and makes a new one due. The certificate is served until then.</summary>
    public void OrderAgain(CertificateRow row)
        => Save(row with { Order = null, KeyAuthorization = null, NextOrder = tx.Now });

    static void Remove(TableTransaction tx, string host)
    {
        if (tx.Get<CertificateRow>(Prefix + host) is not { } row)
            return;
        tx.Remove(Prefix + host);
        tx.Remove(IndexPrefix + TableTransaction.Sorted(row.Revision));
        tx.ClearAlarm(row.DeleteAt, Alarm, host);
    }

    static long BackoffMs(int attempts)
        => Math.Min((long)Lease.TotalMilliseconds << Math.Min(attempts - 1, 16), BackoffMaxMs);

    CertificateChanges Watch()
    {
        var (known, latest) = (input.Number("Revision", 0, long.MaxValue), tx.Get<long>(RevisionKey));
        if (known == latest)
            tx.Waits = (Topic, WaitMax);
        // A node is ahead only if the table was restored from a backup. It then starts over.
        var after = known <= latest ? known.Value : 0;
        var page = tx.Rows.Under(IndexPrefix, TableTransaction.Sorted(after + 1)).Take(PageMax)
            .Select(entry => Find(tx.Read<string>(entry))!).ToList();
        var reached = page.Count == PageMax ? page[^1].Revision : latest;
        return new(reached, page, reached < latest, tx.Now);
    }

    AcmeAccount Begin()
    {
        tx.RequireLevel(Level, "ACME");
        var row = Find(Step.Host) ?? new(Step.Host);
        if (row.Order != Step.Order)
        {
            if (tx.Now < row.NextOrder)
                throw new Refusal(CertificateCalls.NotDue, $"no order is due for {row.Host}");
            if (row.Certificate is null)
                tx.RequireAdminSpace();
            Save(row with
            {
                Order = Step.Order,
                KeyAuthorization = null,
                Attempts = row.Attempts + 1,
                NextOrder = tx.Now + (long)Lease.TotalMilliseconds,
            });
        }
        if (tx.Rows[AccountKey] is null)
            tx.Put(AccountKey, Step.Account!);
        return tx.Get<AcmeAccount>(AccountKey)!;
    }

    /// <summary>Also accepts a newer certificate from an order that lost its lease, since CAs ration them.</summary>
    JsonObject Complete(IssuedCertificate issued)
    {
        if (Find(Step.Host) is { } row && row.Order != Step.Order && row.Certificate?.NotAfter >= issued.NotAfter)
            return [];
        var renewal = issued.NotAfter - ((issued.NotAfter - issued.NotBefore) / 3);
        // With a wrong clock, each new certificate could be due at once.
        var next = renewal > tx.Now ? renewal : tx.Now + BackoffMaxMs;
        return Save(new(Step.Host) { Certificate = issued, NextOrder = next });
    }

    JsonObject Fail(CertificateRow row, string error) => Save(row with
    {
        Order = null,
        KeyAuthorization = null,
        Error = error[..Math.Min(error.Length, ErrorCharsMax)],
        NextOrder = tx.Now + Math.Clamp(Step.RetryAfterMs, BackoffMs(row.Attempts), RetryAfterMaxMs),
    });

    JsonObject Renew() => Find(input.Required("Host")) is { } row && !row.IsOrdering(tx.Now)
        ? Save(row with { NextOrder = tx.Now }) : [];

    CertificateRow? Find(string host) => tx.Get<CertificateRow>(Prefix + host);

    CertificateRow Leased() => Find(Step.Host) is { } row && row.Order == Step.Order ? row
        : throw new Refusal(CertificateCalls.NotDue, $"this order for {Step.Host} has ended");

    JsonObject Save(CertificateRow row)
    {
        Remove(tx, row.Host);
        row = row with { Revision = tx.NextNumber() };
        tx.Put(Prefix + row.Host, row);
        tx.Put(IndexPrefix + TableTransaction.Sorted(row.Revision), row.Host);
        tx.Put(RevisionKey, row.Revision);
        tx.SetAlarm(row.DeleteAt, Alarm, row.Host);
        tx.Wake(Topic);
        return [];
    }
}
