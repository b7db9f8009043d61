using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services.Certificates;

/// <summary>Builds the calls of <see cref="CertificateService"/>, which only nodes can reach.</summary>
static class CertificateCalls
{
    public const string Service = "certificates";

    /// <summary>Error code: the host has another order, or none is due.</summary>
    public const string NotDue = "NotDue";

    /// <summary>Returns the <see cref="CertificateChanges"/> after a revision, and waits up to 20 s for some.</summary>
    /// <param name="revision">Null asks for all rows, without waiting.</param>
    public static Call Watch(long? revision) => Call.Of(Service, nameof(Watch), new() { ["Revision"] = revision });

    /// <summary>Leases the host for one order, and returns an <see cref="OrderLease"/>.</summary>
    /// <param name="account">Becomes the network's account if it has none.</param>
    public static Call Begin(OrderStep order, AcmeAccount account)
        => Of(nameof(Begin), order with { Account = account });

    public static Call Publish(OrderStep order, string keyAuthorization)
        => Of(nameof(Publish), order with { KeyAuthorization = keyAuthorization });

    public static Call Publish(OrderStep order, PlacedOrder placed)
        => Of(nameof(Publish), order with { Placed = placed });

    public static Call Complete(OrderStep order, IssuedCertificate certificate)
        => Of(nameof(Complete), order with { Certificate = certificate });

    /// <param name="retryAfter">The pause that the CA has asked for.</param>
    public static Call Fail(OrderStep order, string error, TimeSpan retryAfter = default)
        => Of(nameof(Fail), order with { Error = error, RetryAfterMs = (long)retryAfter.TotalMilliseconds });

    /// <summary>Makes an order due now, unless one is running.</summary>
    public static Call Renew(string host) => Call.Of(Service, nameof(Renew), new() { ["Host"] = host });

    /// <summary>Does nothing if the row has changed since the CA was asked.</summary>
    public static Call Advise(RenewalAdvice advice)
        => new Call(Service, nameof(Advise), Call.Root, "", CertificateJson.Default.Encode(advice)).Idempotent();

    /// <summary>Leases the next <see cref="Revocation"/> that is due, and returns it.</summary>
    public static Call BeginRevocation() => Call.Of(Service, nameof(BeginRevocation), []);

    public static Call EndRevocation(RevocationOutcome outcome)
        => new Call(Service, nameof(EndRevocation), Call.Root, "", CertificateJson.Default.Encode(outcome))
            .Idempotent();

    /// <exception cref="Refusal">The call was refused.</exception>
    public static T Read<T>(Answer answer) => CertificateJson.Default.Decode<T>(answer);

    static Call Of(string action, OrderStep step)
        => new Call(Service, action, Call.Root, "", CertificateJson.Default.Encode(step)).Idempotent();
}

/// <param name="Order">A random id that the ordering node chooses.</param>
sealed record OrderStep(string Host, string Order)
{
    public AcmeAccount? Account { get; init; }

    public string? KeyAuthorization { get; init; }

    public IssuedCertificate? Certificate { get; init; }

    public string? Error { get; init; }

    public long RetryAfterMs { get; init; }

    public PlacedOrder? Placed { get; init; }

    /// <summary>The ACME directory of the node's CA.</summary>
    public string? Directory { get; init; }

    /// <summary>The order is due if the last one went to another CA.</summary>
    public bool ChangesAuthority { get; init; }

    /// <summary>The CA offers <see cref="RenewalAdvice"/>.</summary>
    public bool HasAdvice { get; init; }
}

/// <param name="Key">That of the network's <see cref="AcmeAccount"/>.</param>
/// <param name="Placed">The order to resume; null if there is none.</param>
sealed record OrderLease(byte[] Key, PlacedOrder? Placed);

/// <param name="Key">A P-256 private key in PKCS #8.</param>
sealed record AcmeAccount(byte[] Key);

/// <param name="Revision">The argument for the next <see cref="CertificateCalls.Watch"/>.</param>
/// <param name="Now">The table's time, by which a node drops the rows that the table has deleted.</param>
sealed record CertificateChanges(long Revision, IReadOnlyList<CertificateRow> Changed, bool HasMore, long Now)
{
    /// <summary>Null if none is left.</summary>
    public RevocationStatus? Revocations { get; init; }
}

/// <summary>Property names are a stored format.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(OrderStep))]
[JsonSerializable(typeof(OrderLease))]
[JsonSerializable(typeof(RenewalAdvice))]
[JsonSerializable(typeof(Revocation))]
[JsonSerializable(typeof(RevocationOutcome))]
[JsonSerializable(typeof(CertificateChanges))]
sealed partial class CertificateJson : JsonSerializerContext;
