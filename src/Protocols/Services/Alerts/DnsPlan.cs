namespace QuilActors.Protocols.Services.Alerts;

/// <summary>What the operator has set with <c>quil dns enable</c>.</summary>
/// <param name="Names">The only names whose records may change.</param>
/// <param name="Credential">A secret: an API token, a TSIG key, or any text for a program.</param>
sealed record DnsHook(string Provider, string[] Names, int TtlSeconds, string Credential)
{
    public const string Cloudflare = "cloudflare", Rfc2136 = "rfc2136", Program = "program";
    public const int TtlSecondsMax = 3_600, CredentialCharsMax = 4_096;

    public static readonly string[] Providers = [Cloudflare, Rfc2136, Program];

    const int NamesMax = 16, NameCharsMax = 253, LabelCharsMax = 63;

    /// <summary>Only for RFC 2136.</summary>
    public string? Zone { get; init; }

    /// <summary>The primary name server as <c>host[:port]</c>, or another URL for Cloudflare's API.</summary>
    public string? Server { get; init; }

    public static bool IsName(string name) => name.Length <= NameCharsMax
        && name.Split('.').All(static label => Input.IsName(label, LabelCharsMax, "-_"));

    public override string ToString() => Provider;

    public string? FindFault() => this switch
    {
        _ when !Providers.Contains(Provider) => $"the provider must be one of {string.Join(", ", Providers)}",
        { Names.Length: 0 or > NamesMax } => $"give 1 to {NamesMax} names with --name",
        _ when Array.Find(Names, static name => !IsName(name is ['*', '.', .. var rest] ? rest : name)) is { } bad
            => $"'{bad}' is not a name like example.org or *.example.org",
        { TtlSeconds: < 1 or > TtlSecondsMax } => $"the TTL must be 1 to {TtlSecondsMax} seconds",
        { Credential.Length: > CredentialCharsMax } => $"the credential may have {CredentialCharsMax} characters",
        { Provider: not Rfc2136, Zone: not null } => "only rfc2136 takes --zone",
        { Provider: Program, Server: not null } => "a program takes no --server",
        { Provider: Rfc2136, Server: null } => "rfc2136 needs --server",
        { Zone: { } zone } when Array.Find(Names, name => !$".{name}".EndsWith($".{zone}", StringComparison.Ordinal))
            is { } outside => $"{outside} is not in the zone {zone}",
        _ => null,
    };
}

/// <param name="Addresses">Null if it has never reported one, although it should.</param>
sealed record DnsServer(string Name, string[]? Addresses, bool IsServing)
{
    public bool Matches(DnsServer other) => (Name, IsServing) == (other.Name, other.IsServing)
        && (Addresses is null ? other.Addresses is null : other.Addresses?.SequenceEqual(Addresses) == true);
}

/// <summary>An A or AAAA record that exists.</summary>
sealed record DnsRecord(string Name, string Address);

/// <summary>What a hook has to do for each name, in this order. Other addresses are not the network's, and stay.
/// </summary>
/// <param name="Add">Never empty, so a name keeps an address.</param>
sealed record DnsUpdate(DnsHook Hook, string[] Add, string[] Remove)
{
    /// <summary>The hook must prove that it may write, even if the records are right.</summary>
    public bool IsTrial { get; init; }
}

/// <summary>The records that there should be, and whether the hook has made them.</summary>
/// <param name="Revision">Rises with each change of the hook or the servers.</param>
/// <param name="Former">Addresses that no server has any more.</param>
sealed record DnsPlan(DnsHook Hook, long Revision, DnsServer[] Servers, string[] Former)
{
    public const string Key = AlertService.StatePrefix + "dns";

    public static readonly SendFailure NoAddress = new("no server that serves has a public address");

    const int FormerMax = 64;

    /// <summary>When the hook first succeeded for this revision; 0 until then.</summary>
    public long AppliedAt { get; init; }

    public RetryState? Retry { get; init; }

    /// <summary>The last addresses of a family stay too, since resolvers may cache their absence for hours.</summary>
    /// <returns>Null if no address would be left.</returns>
    public DnsUpdate? ToUpdate()
    {
        var serving = AddressesOf(Servers.Where(static one => one.IsServing));
        var replaced = AddressesOf(Servers).Where(one => serving.Any(other => IsIPv6(other) == IsIPv6(one)));
        return serving is [] ? null : new(Hook, serving, [.. replaced.Concat(Former).Except(serving)]);

        static bool IsIPv6(string address) => address.Contains(':');
    }

    /// <summary>The records that stay even if their server fails, because no server has reported their address.
    /// </summary>
    public IEnumerable<DnsRecord> Unmanaged(IEnumerable<DnsRecord> records)
        => records.Where(one => !AddressesOf(Servers).Contains(one.Address) && !Former.Contains(one.Address));

    public bool Has(DnsServer[] servers)
        => servers.Length == Servers.Length && servers.Zip(Servers).All(static two => two.First.Matches(two.Second));

    public DnsPlan With(DnsServer[] servers) => Has(servers) ? this : this with
    {
        Revision = Revision + 1,
        Servers = servers,
        Former = [.. Former.Concat(AddressesOf(Servers)).Except(AddressesOf(servers)).TakeLast(FormerMax)],
        AppliedAt = 0,
        Retry = Retry is null ? null : Retry with { PauseMs = Retry.AskedMs },
    };

    /// <summary>Runs are not fenced, so former addresses are forgotten only after a repetition.</summary>
    public DnsPlan After(SendFailure? failure, long now)
        => failure is not null ? this with { Retry = RetryState.After(Retry, failure, now) }
            : AppliedAt == 0 ? this with { AppliedAt = now, Retry = null }
            : this with { Former = Former is [] ? Former : [], Retry = null };

    /// <summary>Whether a resolver may still answer with the server's address.</summary>
    public bool MayLeadTo(string server, long now)
        => Array.Find(Servers, one => one.Name == server) is { Addresses: [_, ..] } known
            && (known.IsServing || AppliedAt == 0 || Math.Abs(now - AppliedAt) < Hook.TtlSeconds * 1_000L);

    static string[] AddressesOf(IEnumerable<DnsServer> servers)
        => [.. servers.SelectMany(static one => one.Addresses ?? []).Distinct()];
}
