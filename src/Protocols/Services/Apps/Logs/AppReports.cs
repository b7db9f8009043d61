namespace QuilActors.Protocols.Services.Apps;

/// <summary>Selects lines of an app's log.</summary>
sealed record AppLogQuery(string App)
{
    public const int LimitMax = 5_000;

    /// <summary>The greatest age of a line.</summary>
    public TimeSpan? Since { get; init; }

    /// <summary>The latest time of a line, in milliseconds since 1970.</summary>
    public long? Until { get; init; }

    /// <summary>Text that a line contains, in any case.</summary>
    public string? Grep { get; init; }

    public string? CallId { get; init; }

    /// <summary>A service, a process type or an instance.</summary>
    public string? Service { get; init; }

    /// <summary>From the previous page, to get the lines that follow it. Without it, the page has the newest lines,
    /// or the oldest ones that match <see cref="Since"/>, <see cref="Grep"/> or <see cref="CallId"/>.</summary>
    public string? Cursor { get; init; }

    /// <summary>A page ends with the call that reaches this number of lines.</summary>
    public int Limit { get; init; } = 1_000;

    public bool WantsNewest => Cursor is null && Since is null && CallId is null && Grep is null;

    public double OldestAt(long now) => now - Since?.TotalMilliseconds ?? double.MinValue;

    public bool Matches(AppLogEntry entry, long now) => entry.Time >= OldestAt(now) && !(entry.Time > Until)
        && (CallId ?? entry.CallId) == entry.CallId && IsOfService(entry.Text)
        && (Grep is null || entry.Lines("").Any(Shows));

    /// <summary>Filters the lines of an entry, which can have several.</summary>
    public bool Shows(AppLogLine line)
        => !(line.Time > Until) && (Grep is null || line.Text.Contains(Grep, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a line, such as <c>[web.1] ready</c>, passes the filter <see cref="Service"/>.</summary>
    bool IsOfService(string text)
    {
        if (Service is null)
            return true;
        var source = text is ['[', ..] && text.AsSpan().IndexOf(']') is > 0 and var end ? text.AsSpan(1..end) : [];
        return source.Equals(Service, StringComparison.OrdinalIgnoreCase)
            || source.TrimEnd("0123456789").Equals(Service + ".", StringComparison.OrdinalIgnoreCase);
    }
}

/// <param name="Time">When the call ended, in milliseconds since 1970.</param>
/// <param name="Node">The member's name.</param>
/// <param name="CallId">Empty for a message that belongs to no call.</param>
/// <param name="Text">One line, with control characters escaped.</param>
/// <param name="Outcome">Set only in the closing line of a call.</param>
sealed record AppLogLine(long Time, string Node, string CallId, int Version, string Text, string? Outcome)
{
    public LogPart Part { get; init; }
}

/// <param name="Lines">Oldest first.</param>
/// <param name="HasMore">Whether more lines follow the cursor already.</param>
/// <param name="Unreachable">The names of the members that did not answer.</param>
sealed record AppLogPage(
    IReadOnlyList<AppLogLine> Lines, string Cursor, bool HasMore, IReadOnlyList<string> Unreachable);

/// <summary>An HTTP response for which none of the app's code ran: a static file, or a refusal.</summary>
/// <param name="Error">The code of a refusal.</param>
sealed record DirectResponse(DeployedApp App, string Label, int Status, string? Error)
{
    /// <summary>What the client was not told.</summary>
    public string? Cause { get; init; }

    /// <summary>Whether it counts as a failed call, because neither the client nor the operator caused it.</summary>
    public bool IsFailure => Status is 429 or >= 500 && App.TakesVisitors;
}

/// <summary>The version of an app that a node serves, and its calls since the node started.</summary>
/// <param name="Outcomes">The number of calls by <see cref="CallSummary.OutcomeName"/>.</param>
/// <param name="Seconds">The total duration of the calls.</param>
sealed record AppUsage(
    string App, long Serial, int Version, long Revision, int Running, IReadOnlyDictionary<string, long> Outcomes,
    long Fuel, double Seconds)
{
    /// <summary>Null unless it is a process app.</summary>
    public IReadOnlyList<TcpPortStatus>? Tcp { get; init; }

    public long Calls => Outcomes.Values.Sum();

    public long Failures => Calls - Outcomes.GetValueOrDefault(nameof(CallOutcome.Ok));
}

/// <param name="Node">The member's name.</param>
/// <param name="Apps">Null if it did not answer.</param>
sealed record MemberApps(string Node, IReadOnlyList<AppUsage>? Apps);

/// <summary>The names of the members that have applied a change of an app, and of those that have not.</summary>
sealed record AppRollout(IReadOnlyList<string> Serving, IReadOnlyList<string> Pending);
