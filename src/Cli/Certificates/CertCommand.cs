using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Certificates;

/// <summary><c>quil cert</c>: lists and renews ACME certificates.</summary>
static class CertCommand
{
    public static Command Build(CliContext context)
        => Verb.Group("cert", "List and renew ACME certificates", List(context), Renew(context));

    static Command List(CliContext context)
        => Verb.Ask(context, "ls", "List the certificates and failed orders", async (parsed, admin, print, cancel) =>
        {
            var certificates = (await admin.CallAsync(CertificateRoutes.List, cancel)).Items;
            print.List(certificates, CertificateViewJson.Default.CertificateView,
                new("HOST", static one => one.Host), new("STATE", static one => one.State),
                new("EXPIRES", one => Time(print, one.Expires)), new("NEXT ORDER", one => Time(print, one.NextOrder)),
                new("ISSUER", static one => one.Issuer ?? "-"), new("LAST ERROR", static one => one.Error ?? "-"));
            if (certificates.Count == 0)
                context.Say(parsed, "with quil.acme.directory set, each name in an app's http.hosts gets one");
        });

    static Command Renew(CliContext context)
    {
        var host = new Argument<string>("host") { Description = "a host name from `quil cert ls`" };
        return Verb.Ask(context, "renew", "Order a certificate now", async (parsed, admin, print, cancel) =>
        {
            var view = await admin.CallAsync(
                CertificateRoutes.Renew.With(CertificateRoutes.Host, parsed.GetValue(host)), cancel);
            if (view.Error is { } error)
            {
                throw new CliException(ExitCode.Failed, "OrderFailed", error,
                    $"the nodes must reach the CA, and port 80 of {view.Host} must lead to quil.apps.listen");
            }
            print.One(view, CertificateViewJson.Default.CertificateView,
                ("host", view.Host), ("issuer", view.Issuer ?? "-"), ("expires", Time(print, view.Expires)));
        }, host);
    }

    static string Time(Printer print, Instant? time) => time is { } known ? print.Time(known) : "-";
}
