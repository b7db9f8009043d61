using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Certificates;

/// <summary>The table service that shares ACME certificates between the nodes. It lets one node at a time order for a
/// host, and keeps the time of the next order, so that neither restarts nor more nodes add requests to the CA.
/// </summary>
sealed class CertificateService(TableTransaction tx, Input input)
{
    public const string Alarm = "certificate", Prefix = "certificate/", AccountKey = "acme-account";

    /// <summary>The lease of an order, and the first pause after a failure.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(2);

    const string IndexPrefix = "certificate-change/", RevisionKey = "certificate-revision";
    const string Topic = "certificate changes";
    const int PageMax = 32, ErrorCharsMax = 500;
    const long BackoffMaxMs = 6 * TimeSpan.MillisecondsPerHour, RetryAfterMaxMs = 7 * TimeSpan.MillisecondsPerDay;
    const long AdviceMinMs = TimeSpan.MillisecondsPerMinute, AdviceMaxMs = 12 * TimeSpan.MillisecondsPerHour;

    static readonly ExponentialBackoff Pauses = new(Lease, TimeSpan.FromMilliseconds(BackoffMaxMs));

    static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    readonly RevocationQueue _revocations = new(tx);

    OrderStep Step => field ??= CertificateJson.Default.Decode<OrderStep>(input);

    public JsonObject Run(string action) => action switch
    {
        nameof(CertificateCalls.Watch) => CertificateJson.Default.ToOutput(Watch()),
        nameof(CertificateCalls.Begin) => CertificateJson.Default.ToOutput(Begin()),
        nameof(CertificateCalls.Publish) => Publish(Leased()),
        nameof(CertificateCalls.Complete) => Complete(Step.Certificate!),
        nameof(CertificateCalls.Fail) => Fail(Leased(), Step.Error!),
        nameof(CertificateCalls.Renew) => Renew(),
        nameof(CertificateCalls.Advise) => Advise(CertificateJson.Default.Decode<RenewalAdvice>(input)),
        nameof(CertificateCalls.BeginRevocation) => CertificateJson.Default.ToOutput(BeginRevocation()),
        nameof(CertificateCalls.EndRevocation) => EndRevocation(),
        _ => throw Refusal.UnknownAction(action),
    };

    public static void OnAlarm(TableTransaction tx, string host) => Remove(tx, host);

    /// <summary>The pause after a failure: it doubles, unless the CA asks for more.</summary>
    public static long PauseMs(int attempts, long retryAfterMs)
        => Math.Clamp(retryAfterMs, Pauses.MillisecondsAt(attempts - 1), RetryAfterMaxMs);

    public static string Clip(string error) => error[..Math.Min(error.Length, ErrorCharsMax)];

    /// <summary>Has the account deactivated. The next order registers a new one.</summary>
    public void ReplaceStolenAccount()
    {
        if (tx.Get<AcmeAccount>(AccountKey) is not { } account)
            return;
        _revocations.Add(account);
        tx.Remove(AccountKey);
        Announce();
    }

    /// <summary>Has the certificate revoked, ends any running order and makes a new one due. The certificate is served
    /// until then.</summary>
    public void ReplaceStolen(CertificateRow row)
    {
        if (row.Certificate is { } issued)
            _revocations.Add(row.Host, issued);
        Save(row with { Order = null, KeyAuthorization = null, Placed = null, NextOrder = tx.Now });
    }

    static void Remove(TableTransaction tx, string host)
    {
        if (tx.Get<CertificateRow>(Prefix + host) is not { } row)
            return;
        tx.Remove(Prefix + host);
        tx.Remove(IndexPrefix + TableTransaction.Sorted(row.Revision));
        tx.ClearAlarm(row.DeleteAt, Alarm, host);
    }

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
        return new(reached, page, reached < latest, tx.Now) { Revocations = _revocations.Status() };
    }

    OrderLease Begin()
    {
        var row = Find(Step.Host) ?? new(Step.Host);
        if (row.Order != Step.Order)
        {
            var isChange = Step.ChangesAuthority && row.IsOfOtherAuthority(Step.Directory) && !row.IsOrdering(tx.Now);
            if (tx.Now < row.NextOrder && !isChange)
                throw new Refusal(CertificateCalls.NotDue, $"no order is due for {row.Host}");
            if (row.Certificate is null)
                tx.RequireAdminSpace();
            Save(row with
            {
                Order = Step.Order,
                Directory = Step.Directory,
                Attempts = isChange ? 1 : row.Attempts + 1,
                NextOrder = tx.Now + (long)Lease.TotalMilliseconds,
            });
        }
        if (tx.Rows[AccountKey] is null)
            tx.Put(AccountKey, Step.Account!);
        return new(tx.Get<AcmeAccount>(AccountKey)!.Key, row.Placed);
    }

    JsonObject Publish(CertificateRow row) => Save(row with
    {
        KeyAuthorization = Step.KeyAuthorization ?? row.KeyAuthorization,
        Placed = Step.Placed ?? row.Placed,
    });

    /// <summary>Also accepts a newer certificate from an order that lost its lease, since CAs ration them.</summary>
    JsonObject Complete(IssuedCertificate issued)
    {
        // The order began before a theft was reported, so its key was in the stolen table.
        if (Step.Account is { } used && tx.Get<AcmeAccount>(AccountKey)?.Key.SequenceEqual(used.Key) != true)
        {
            _revocations.Add(Step.Host, issued);
            Announce();
            return [];
        }
        var row = Find(Step.Host) ?? new(Step.Host);
        if (row.Order != Step.Order && row.Certificate is { } present
            && (present.NotAfter >= issued.NotAfter || row.IsOfOtherAuthority(Step.Directory)))
            return [];
        // With a wrong clock or wrong advice, each new certificate could be due at once.
        var (isDue, later) = (issued.UsualRenewal <= tx.Now, tx.Now + BackoffMaxMs);
        return Save(new(Step.Host)
        {
            Certificate = issued,
            Directory = Step.Directory,
            NextOrder = isDue ? later : issued.UsualRenewal,
            NextAdvice = Step.HasAdvice ? tx.Now : tx.Now + AdviceMaxMs,
            AdvisableFrom = isDue ? later
                : tx.Now < row.Certificate?.UsualRenewal ? Math.Min(later, issued.UsualRenewal) : 0,
        });
    }

    /// <summary>Also takes a certificate whose CA was not recorded to be from this one.</summary>
    JsonObject Advise(RenewalAdvice advice)
    {
        if (Find(advice.Host) is not { } row || row.Revision != advice.Revision || !row.TakesAdvice(tx.Now))
            return [];
        var pause = advice.RetryAfterMs > 0 ? Math.Clamp(advice.RetryAfterMs, AdviceMinMs, AdviceMaxMs) : AdviceMaxMs;
        return Save(row with
        {
            Directory = row.Directory ?? advice.Directory,
            NextAdvice = tx.Now + pause,
            NextOrder = advice.RenewAt is not { } advised ? row.NextOrder
                : Math.Max(Math.Min(advised, row.Certificate!.LatestRenewal), row.AdvisableFrom),
        });
    }

    /// <summary>The challenge is still answered, because a busy CA may validate it late.</summary>
    JsonObject Fail(CertificateRow row, string error) => Save(row with
    {
        Order = null,
        Error = Clip(error),
        NextOrder = tx.Now + PauseMs(row.Attempts, Step.RetryAfterMs),
    });

    JsonObject Renew() => Find(input.Required("Host")) is { } row && !row.IsOrdering(tx.Now)
        ? Save(row with { NextOrder = tx.Now }) : [];

    Revocation BeginRevocation()
    {
        var leased = _revocations.Begin();
        Announce();
        return leased;
    }

    JsonObject EndRevocation()
    {
        _revocations.End(CertificateJson.Default.Decode<RevocationOutcome>(input));
        Announce();
        return [];
    }

    /// <summary>Wakes the watchers with a new revision, and returns it.</summary>
    long Announce()
    {
        var revision = tx.NextNumber();
        tx.Put(RevisionKey, revision);
        tx.Wake(Topic);
        return revision;
    }

    CertificateRow? Find(string host) => tx.Get<CertificateRow>(Prefix + host);

    CertificateRow Leased() => Find(Step.Host) is { } row && row.Order == Step.Order ? row
        : throw new Refusal(CertificateCalls.NotDue, $"this order for {Step.Host} has ended");

    JsonObject Save(CertificateRow row)
    {
        Remove(tx, row.Host);
        row = row with { Revision = Announce() };
        tx.Put(Prefix + row.Host, row);
        tx.Put(IndexPrefix + TableTransaction.Sorted(row.Revision), row.Host);
        tx.SetAlarm(row.DeleteAt, Alarm, row.Host);
        return [];
    }
}
