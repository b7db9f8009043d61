using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Shell;

/// <summary>An error to show to the user: a one-line cause, a one-line remedy and an exit code.</summary>
/// <param name="exitCode">One of <see cref="Shell.ExitCode"/>.</param>
/// <param name="code">A stable word for scripts, e.g. <c>NoNode</c>.</param>
class CliException(int exitCode, string code, string message, string? hint = null, string? traceId = null)
    : Exception(message)
{
    public int ExitCode { get; } = exitCode;

    public string Code { get; } = code;

    public string? Hint { get; } = hint;

    public string? TraceId { get; } = traceId;

    /// <summary>For a refusal that has not come through the admin API.</summary>
    public static CliException From(Refusal refusal)
    {
        var exitCode = refusal.Code switch
        {
            Refusal.Denied => Shell.ExitCode.Denied,
            Refusal.Unavailable => Shell.ExitCode.Unavailable,
            _ => Shell.ExitCode.Conflict,
        };
        var (cause, remedy) = ErrorText.Split(refusal.Message);
        return new CliException(exitCode, refusal.Code, cause, remedy);
    }
}
