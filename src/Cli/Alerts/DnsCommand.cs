using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Cli.Alerts;

/// <summary><c>quil dns</c>: manages the hook that keeps the serving servers in DNS.</summary>
static class DnsCommand
{
    public static Command Build(CliContext context) => Verb.Group(
        "dns", "Keep the servers that serve in your DNS records", Enable(context),
        Verb.Ask(context, "status", "Show the hook, the servers' addresses, and the records that it leaves alone",
            async (_, admin, print, cancel) => Print(print, await admin.CallAsync(AlertRoutes.GetDns, cancel))),
        Verb.Ask(context, "disable", "Forget the hook and its credential, and leave the records as they are",
            async (_, admin, print, cancel) => Print(print, await admin.CallAsync(AlertRoutes.DisableDns, cancel))));

    static Command Enable(CliContext context)
    {
        var provider = new Argument<string>("provider") { Description = "the hook; program runs quil.dns.hook" };
        provider.AcceptOnlyFromAmong(DnsHook.Providers);
        var names = new Option<string[]>("--name")
        { Description = "a name to update; repeatable (default: the domain and its wildcard)" };
        var zone = new Option<string?>("--zone") { Description = "the zone, for rfc2136 (default: ask the server)" };
        var server = new Option<string?>("--server")
        { Description = "the primary name server for rfc2136, or another URL for Cloudflare's API" };
        var ttl = DurationOption.Create("--ttl", "how long resolvers keep a record (default: 30s; Cloudflare: 60s)",
            DurationOption.Second, TimeSpan.FromSeconds(DnsHook.TtlSecondsMax));
        const string What = "Test a hook and keep it; its credential is asked for or read from standard input";
        return Verb.Ask(context, "enable", What, async (parsed, admin, print, cancel) =>
        {
            var subject = parsed.GetValue(provider) switch
            {
                DnsHook.Cloudflare => "API token",
                DnsHook.Rfc2136 => "TSIG key (ALGORITHM:NAME:SECRET)",
                _ => "credential (may be empty)",
            };
            var credential = await HiddenInput.ReadSecretAsync(context, subject, DnsHook.CredentialCharsMax, cancel);
            var request = new EnableDnsRequest(parsed.GetValue(provider), credential, parsed.GetValue(names),
                parsed.GetValue(zone), parsed.GetValue(server), (int?)parsed.GetValue(ttl)?.TotalSeconds);
            Print(print, await admin.CallAsync(AlertRoutes.EnableDns, request, cancel));
        }, provider, names, zone, server, ttl);
    }

    static void Print(Printer print, DnsView dns) => print.One(dns, AlertViewJson.Default.DnsView, dns.Provider is null
        ? [("hook", "none")]
        : [
            ("hook", dns.Provider), ("names", $"{string.Join(", ", dns.Names)} (TTL {dns.TtlSeconds} s)"),
            ("state", dns.Error ?? (dns.Updated is { } time ? $"updated {print.Time(time)}" : "updating")),
            .. dns.Servers.Select(static one => (one.Name, StateOf(one))),
            .. UnmanagedOf(dns).Select(static line => ("not managed", line)),
        ]);

    static IEnumerable<string> UnmanagedOf(DnsView dns) => dns.Unmanaged is null
        ? ["unknown, because the records cannot be read"]
        : dns.Unmanaged.GroupBy(static one => one.Address, static (address, records)
            => $"{(address.Contains(':') ? "AAAA" : "A")} {address} of "
                + $"{string.Join(", ", records.Select(static one => one.Name))}; "
                + "remove it, or add it to quil.dns.addresses of its server");

    static string StateOf(DnsServerView server) => server.Addresses is []
        ? "no known address; start it, or see quil.dns.addresses"
        : $"{string.Join(", ", server.Addresses)} ({(server.IsServing ? "serving" : "not serving")})";
}
