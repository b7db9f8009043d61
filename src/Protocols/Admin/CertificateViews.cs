using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The ACME certificate of one host name.</summary>
/// <param name="State"><c>pending</c> before the first certificate, then <c>valid</c> or <c>expired</c>.</param>
/// <param name="NextOrder">When it is renewed, or a failed order is repeated; absent if an order is due or running.
/// </param>
/// <param name="Error">Why the last order failed.</param>
sealed record CertificateView(
    string Host, string State, string? Issuer, Instant? Expires, Instant? NextOrder, string? Error);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<CertificateView>))]
sealed partial class CertificateViewJson : JsonSerializerContext;
