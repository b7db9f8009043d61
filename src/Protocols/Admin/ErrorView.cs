namespace QuilActors.Protocols.Admin;

/// <summary>The body of every error response.</summary>
sealed record ErrorView(ErrorDetail Error);

/// <param name="Code">A machine-readable code from <see cref="AdminErrors"/>.</param>
/// <param name="Message">A one-line, human-readable cause.</param>
/// <param name="Hint">What to do; may be empty.</param>
/// <param name="TraceId">Also in the header x-quil-trace-id and in the log.</param>
sealed record ErrorDetail(string Code, string Message, string Hint, string TraceId)
{
    /// <summary>The budget that a query exceeded; omitted for other errors.</summary>
    public string? Budget { get; init; }
}

/// <summary>The error codes of the admin API and the exit codes that the command line gives them.</summary>
static class AdminErrors
{
    public const string BadRequest = "bad-request";
    public const string NotFound = "not-found";
    public const string Denied = "denied";
    public const string Conflict = "conflict";
    public const string Unavailable = "unavailable";
    public const string Timeout = "timeout";
    public const string Integrity = "integrity";
    public const string Internal = "internal";

    /// <summary>0 ok, 1 failed, 2 usage, 3 not found, 4 denied, 5 conflict, 6 unavailable, 7 timeout, 8 integrity.
    /// </summary>
    public static int ExitCode(string code) => code switch
    {
        BadRequest => 2,
        NotFound => 3,
        Denied => 4,
        Conflict => 5,
        Unavailable => 6,
        Timeout => 7,
        Integrity => 8,
        _ => 1,
    };
}
