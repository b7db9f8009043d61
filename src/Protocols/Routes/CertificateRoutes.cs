using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for ACME certificates.</summary>
static class CertificateRoutes
{
    public static readonly RouteParameter Host = new("host", "The host name.");

    public static readonly AdminRoute<ItemList<CertificateView>> List = new(
        "GET certificates", "List the ACME certificates that this node keeps current", CertificateViewJson.Default)
    { Commands = "quil cert ls", Right = AdminRight.Read };

    public static readonly AdminRoute<CertificateView> Renew = new(
        "POST certificates/{host}/renew", "Order a certificate now, and wait for it", CertificateViewJson.Default)
    { Commands = "quil cert renew", Parameters = [Host], IsLongRunning = true };
}
