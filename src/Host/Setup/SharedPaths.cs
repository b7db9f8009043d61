using System.Collections.Frozen;

namespace QuilActors.Host.Setup;

/// <summary>Lists the settings that servers take from their network. Any administrator can change those, so none may
/// name a program, a path or the sandbox, or widen an administrator's rights on a machine.</summary>
static class SharedPaths
{
    /// <summary>The options of <c>quil server init</c>, which checks the DNS records and shows the CA's terms.
    /// </summary>
    public const string Domain = "quil.apps.domain", Email = "quil.acme.email", Directory = "quil.acme.directory",
        Roots = "acme-roots";

    public static readonly IReadOnlyList<string> Options = [Domain, Email, Directory, Roots];

    public static readonly FrozenSet<string> Settable = new (string Section, string Keys)[]
    {
        ("acme", "names"),
        ("apps", "outbound tcp-ports redirect-to-https calls calls-per-app memory disk"),
        ("builds", "memory disk time cache outbound registry-mirror"),
        ("comms", "sessions-max groups-max outbox-max idle"),
        ("files", "gc.grace scrub.enabled scrub.rate scrub.interval quota.bytes quota.objects"),
        ("gateway", "region signature-v2 domain trusted-proxies"),
        ("hg.query", "time rows result-rows memory text regex at-once"),
        ("journal", "keep"),
        ("logs", "requests endpoint protocol"),
        ("mix", "run awake link-rate round timeout slots layers dealers redundancy low-redundancy"),
        ("mqtt", "origins subscriptions-max"),
        ("node", "log-level"),
        ("queues.quota", "total queue user"),
        ("storage", "rate stripe-after audit-interval lost-after delete-after recovery-interval"),
        ("tracing", "endpoint protocol sample-ratio"),
    }.SelectMany(static one => one.Keys.Split(' ').Select(key => $"quil.{one.Section}.{key}")).ToFrozenSet();

    public static bool Contains(string path) => Settable.Contains(path) || Options.Contains(path);

    /// <summary>A new server also begins with the member's ports and protections, which are its own from then on.
    /// </summary>
    public static bool IsCopiedAtJoin(string path) => Settable.Contains(path)
        || path.Split('.') is ["quil", .., "listen" or "tls-listen"] or ["quil", "audit" or "encryption", _]
        || path is "quil.apps.processes" or "quil.apps.tcp-address";
}
