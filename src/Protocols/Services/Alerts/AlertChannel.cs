using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Alerts;

/// <summary>Where notifications go.</summary>
/// <param name="Url">A secret.</param>
sealed record AlertChannel(string Name, string Kind, string Url)
{
    public const string Prefix = "alert-channel/";

    public const string Slack = "slack", Discord = "discord", Ntfy = "ntfy", Webhook = "webhook", Smtp = "smtp",
        Heartbeat = "heartbeat";

    public const int UrlCharsMax = 2_048;

    public static readonly string[] Kinds = [Slack, Discord, Ntfy, Webhook, Smtp, Heartbeat];

    const int NameCharsMax = 64, MailboxCharsMax = 254, RecipientsMax = 20;

    /// <summary>Signs a webhook's requests.</summary>
    public string? SigningKey { get; init; }

    public string? From { get; init; }

    public string[]? To { get; init; }

    public override string ToString() => Name;

    /// <summary>Percent-encodes a login as it was typed, such as a mail address. It ends at the last <c>@</c>, which
    /// only for HTTP must come before the path.</summary>
    public static string EncodeLogin(string kind, string url)
    {
        if (url.Split("://", 2) is not [var scheme, var rest])
            return url;
        var authority = kind != Smtp && rest.IndexOfAny(['/', '?', '#']) is >= 0 and var path ? rest[..path] : rest;
        var end = Math.Max(authority.LastIndexOf('@'), 0);
        var login = rest[..end].Select(static c => @"@/\?#[] ".Contains(c) ? $"%{(int)c:X2}" : $"{c}");
        return $"{scheme}://{string.Concat(login)}{rest[end..]}";
    }

    /// <summary>It never quotes the URL.</summary>
    public string? FindFault()
    {
        if (!Input.IsName(Name, NameCharsMax, "-_"))
            return $"a channel's name must have 1 to {NameCharsMax} letters, digits, - and _";
        if (!Kinds.Contains(Kind))
            return $"the kind must be one of {string.Join(", ", Kinds)}";
        var scheme = Kind == Smtp ? "smtp" : "http";
        if (Url.Length > UrlCharsMax || Url.Any(char.IsWhiteSpace) || !Uri.TryCreate(Url, UriKind.Absolute, out var url)
            || url.Host.Length == 0 || (url.Scheme != scheme && url.Scheme != scheme + "s"))
            return $"the URL must be like {scheme}s://HOST or {scheme}://HOST; percent-encode a login in it";
        if (Kind == Ntfy && url.AbsolutePath == "/")
            return "the URL must end with the topic";
        if (Kind != Smtp)
            return From is null && To is null or [] ? null : "only the kind smtp takes --from and --to";
        return To is { Length: > 0 and <= RecipientsMax } && To.Append(From).All(IsMailbox) ? null
            : $"mail needs --from and 1 to {RecipientsMax} times --to, each like ops@example.org";
    }

    static bool IsMailbox(string? text)
        => text?.Split('@') is [[_, ..], [_, ..]] && Input.IsName(text, MailboxCharsMax, "@.-_+='");
}

/// <summary>One message. A repeated one has the same id and events.</summary>
sealed record AlertMessage(string Id, NetworkEvent[] Events);

/// <summary>Why a request to an outside service has failed. It holds no secret.</summary>
/// <param name="RetryAfterMs">The pause that the service has asked for.</param>
sealed record SendFailure(string Error, long RetryAfterMs = 0);

/// <summary>Exponential backoff after failures in a row. Times are milliseconds since 1970.</summary>
/// <param name="AskedMs">The part of the pause that the service has asked for.</param>
sealed record RetryState(string Error, int Failures, long FailedAt, long PauseMs, long AskedMs)
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(5));

    public static RetryState After(RetryState? before, SendFailure failure, long now)
    {
        var earlier = before?.Failures ?? 0;
        var backoff = Pauses.MillisecondsAt(earlier);
        var asked = Math.Clamp(failure.RetryAfterMs, 0, TimeSpan.MillisecondsPerDay);
        return new(NetworkEvent.LineOf(failure.Error), earlier + 1, now, Math.Max(asked, backoff), asked);
    }

    /// <summary>A clock that goes back does not prolong the pause.</summary>
    public bool Waits(long now) => Math.Abs(now - FailedAt) < PauseMs;
}
