namespace QuilActors.Protocols.Services.Certificates;

/// <summary>A stolen key that the CA still accepts. Times are milliseconds since 1970.</summary>
/// <param name="Subject">Names it in messages.</param>
/// <param name="Key">The private key in PKCS #8, which signs its own revocation.</param>
/// <param name="Chain">The certificate to revoke; null to deactivate the key's account.</param>
/// <param name="Until">When the attempts end.</param>
sealed record Revocation(long Id, string Subject, byte[] Key, string? Chain, long Until)
{
    public long Due { get; init; }

    public int Attempts { get; init; }

    public string? Error { get; init; }
}

/// <param name="Due">As it was leased.</param>
/// <param name="Error">Null if the CA has confirmed it.</param>
/// <param name="IsUnknown">The CA does not know the certificate or account.</param>
sealed record RevocationOutcome(long Id, long Due, string? Error = null, long RetryAfterMs = 0, bool IsUnknown = false);

/// <param name="Due">When a node may begin the next one.</param>
/// <param name="Problem">Describes a failed attempt; null if none is known.</param>
sealed record RevocationStatus(long Due, string? Problem);

/// <summary>The revocations that the CA has not confirmed, in the order in which they are due.</summary>
sealed class RevocationQueue(TableTransaction tx)
{
    const string Prefix = "acme-revocation/";
    const int InspectedMax = 32;

    /// <summary>Longer than public CAs let an account reuse an authorization.</summary>
    const long AccountKeptMs = 400 * TimeSpan.MillisecondsPerDay;

    /// <summary>The time for the operator to notice that another CA is in charge.</summary>
    const long UnknownKeptMs = 7 * TimeSpan.MillisecondsPerDay;

    public void Add(AcmeAccount account) => Add("ACME account", account.Key, null, tx.Now + AccountKeptMs);

    public void Add(string host, IssuedCertificate issued)
        => Add($"certificate of {host}", issued.Key, issued.Chain, issued.NotAfter);

    public RevocationStatus? Status()
    {
        var first = tx.All<Revocation>(Prefix).Take(InspectedMax).ToList();
        var problem = first.Find(static one => one.Error is not null) is { } failed
            ? $"the stolen {failed.Subject} is not revoked: {failed.Error}" : null;
        return first is [var next, ..] ? new(next.Due, problem) : null;
    }

    public Revocation Begin()
    {
        if (tx.All<Revocation>(Prefix).FirstOrDefault() is not { } next || next.Due > tx.Now)
            throw new Refusal(CertificateCalls.NotDue, "no revocation is due");
        tx.Remove(KeyOf(next.Id, next.Due));
        return Save(next with
        {
            Due = tx.Now + (long)CertificateService.Lease.TotalMilliseconds,
            Attempts = next.Attempts + 1,
        });
    }

    public void End(RevocationOutcome outcome)
    {
        if (tx.Get<Revocation>(KeyOf(outcome.Id, outcome.Due)) is not { } leased)
            return;
        tx.Remove(KeyOf(leased.Id, leased.Due));
        if (outcome.Error is null || tx.Now >= leased.Until)
            return;
        Save(leased with
        {
            Due = tx.Now + CertificateService.PauseMs(leased.Attempts, outcome.RetryAfterMs),
            Until = outcome.IsUnknown ? Math.Min(leased.Until, tx.Now + UnknownKeptMs) : leased.Until,
            Error = CertificateService.Clip(outcome.Error),
        });
    }

    static string KeyOf(long id, long due) => $"{Prefix}{TableTransaction.Sorted(due)}/{TableTransaction.Sorted(id)}";

    void Add(string subject, byte[] key, string? chain, long until)
        => Save(new(tx.NextNumber(), subject, key, chain, until) { Due = tx.Now });

    Revocation Save(Revocation row)
    {
        tx.Put(KeyOf(row.Id, row.Due), row);
        return row;
    }
}
