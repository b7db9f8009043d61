namespace QuilActors.Protocols.Services.Certificates;

/// <summary>The certificate of one host name, and the state of its next order. Times are milliseconds since 1970.
/// </summary>
sealed record CertificateRow(string Host)
{
    const long KeptMs = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary>Rises with every change, and is unique among all hosts.</summary>
    public long Revision { get; init; }

    public IssuedCertificate? Certificate { get; init; }

    /// <summary>When a node may begin the next order.</summary>
    public long NextOrder { get; init; }

    /// <summary>Identifies the order that has begun and not ended; null if there is none.</summary>
    public string? Order { get; init; }

    /// <summary>That order's response to its HTTP-01 challenge: the token, a dot and the account's thumbprint.
    /// </summary>
    public string? KeyAuthorization { get; init; }

    /// <summary>What the CA has of an unfinished order. It outlasts the lease, so any node can resume it.</summary>
    public PlacedOrder? Placed { get; init; }

    /// <summary>The orders that have begun since the last success.</summary>
    public int Attempts { get; init; }

    /// <summary>Why the last order failed; null after a success.</summary>
    public string? Error { get; init; }

    /// <summary>The ACME directory of the CA that got the last order; null if that is unknown.</summary>
    public string? Directory { get; init; }

    /// <summary>When a node next asks the CA for its <see cref="RenewalAdvice"/>.</summary>
    public long NextAdvice { get; init; }

    /// <summary>No advice makes an order due before this time, so that a CA cannot cause endless orders.</summary>
    public long AdvisableFrom { get; init; }

    /// <summary>By then the certificate has long expired, and no node has asked for another.</summary>
    public long DeleteAt => Math.Max(NextOrder, Certificate?.NotAfter ?? 0) + KeptMs;

    public bool IsOrdering(long now) => Order is not null && now < NextOrder;

    /// <summary>Advice must not move a lease, the pause after a failure, or an order that is due.</summary>
    public bool TakesAdvice(long now) => now < Certificate?.NotAfter && Attempts == 0 && now < NextOrder;

    public bool IsOfOtherAuthority(string? directory) => (Directory ?? directory) != directory;
}

/// <param name="Account">The URL of the account that placed it, which also identifies the CA.</param>
/// <param name="Key">The certificate's private key in PKCS #8.</param>
/// <param name="Resumptions">How often a node has continued it.</param>
sealed record PlacedOrder(string Account, string Url, byte[] Key, int Resumptions = 0);

/// <param name="Chain">PEM, beginning with the host's certificate.</param>
/// <param name="Key">The private key in PKCS #8.</param>
sealed record IssuedCertificate(string Chain, byte[] Key, string Issuer, long NotBefore, long NotAfter)
{
    const long ShortLifeMs = 10 * TimeSpan.MillisecondsPerDay;

    /// <summary>When it is renewed without advice from the CA.</summary>
    public long UsualRenewal => NotAfter - (Life / (Life < ShortLifeMs ? 2 : 3));

    /// <summary>No advice postpones the renewal further, since the health warns with a quarter left.</summary>
    public long LatestRenewal => NotAfter - (Life * 3 / 10);

    long Life => NotAfter - NotBefore;
}

/// <summary>What a CA has answered about the time to renew a certificate (ARI, RFC 9773).</summary>
/// <param name="Revision">That of the row whose certificate it is about.</param>
/// <param name="RenewAt">Null if the CA has named no time.</param>
/// <param name="RetryAfterMs">When to ask again; 0 for the usual interval.</param>
sealed record RenewalAdvice(string Host, long Revision, string Directory, long? RenewAt = null, long RetryAfterMs = 0);
