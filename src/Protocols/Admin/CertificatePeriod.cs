using System.Globalization;

namespace QuilActors.Protocols.Admin;

/// <summary>The validity period of a certificate that the node uses.</summary>
/// <param name="Name">Its subject and where it is, for messages.</param>
/// <param name="Fix">How to replace it.</param>
sealed record CertificatePeriod(string Name, DateTimeOffset NotBefore, DateTimeOffset NotAfter, string Fix)
{
    static readonly TimeSpan NoticeMax = TimeSpan.FromDays(30);

    /// <summary>Automatic renewal usually starts with a third of the period left, so it comes before this.</summary>
    public bool IsDue(DateTimeOffset now)
        => NotAfter - now < NoticeMax && NotAfter - now < (NotAfter - NotBefore) / 4;

    /// <summary>It is never a fault: nodes often share a certificate, and their other ports still serve.</summary>
    public HealthIssue? IssueAt(DateTimeOffset now)
        => now < NotBefore ? Issue("is not valid before", NotBefore, "check this machine's clock, or " + Fix)
            : now > NotAfter ? Issue("expired on", NotAfter, Fix)
            : IsDue(now) ? Issue("expires on", NotAfter, Fix) : null;

    HealthIssue Issue(string state, DateTimeOffset time, string fix) => new(HealthModel.Certificate, false,
        string.Create(CultureInfo.InvariantCulture, $"the certificate {Name} {state} {time.UtcDateTime:u}"), fix);
}
